/** Writes the deis.jsonc for a plan that the user has agreed to. */
import { APP_FILE, FILE_LIMITS } from '../../../model/appFile';
import { cancelled, invalidInput } from '../../../model/errors';
import type { ClusterSnapshot } from '../../../model/snapshot';
import { chosenLines } from '../../guess/plan/plan';
import { writeNewFile } from '../../source/writeNewFile';
import { followFile } from '../file/followFile';
import { compareFile } from '../file/proposeFile';
import { completeIfOpen } from '../shared/completeSources';
import type { Deployment, FolderRequest, PlanDecision } from '../shared/deployment';
import { writeMissing } from '../shared/dockerfiles';
import type { Flow } from '../shared/flow';
import { sourcesOf } from './appsOfPlan';
import { draftsOfPlan } from './createApps';
import { draftOfPlan, givenBy } from './draftFile';

export const CANT_WRITE = `No ${APP_FILE} was written, because the plan has something that must not be committed or that the file can't say. Examples are a command or an image from .env or from a file that git ignores, an app whose service is called database or redis, and more than ${FILE_LIMITS.apps} apps.`;

/** Writes the plan as a file, with the Dockerfiles that it lacks, and rejects as a cancel. */
export async function editAsFile(flow: Flow, decision: PlanDecision): Promise<never> {
  const { folder } = decision.source;
  const file = await draftOfPlan(flow, decision);
  if (file === undefined) throw invalidInput(CANT_WRITE);
  await writeMissing(flow, undefined, draftsOfPlan(decision.plan));
  await writeNewFile(folder, APP_FILE, file.text);
  await flow.display.wroteFile?.(folder, APP_FILE);
  throw cancelled();
}

/** Writes the file for a plan that the user has agreed to, and deploys that file. Undefined if there can be none. */
export async function fromWrittenFile(
  flow: Flow,
  request: FolderRequest & { readonly cluster: ClusterSnapshot },
  decision: PlanDecision,
): Promise<Deployment | undefined> {
  const { cluster } = request;
  const {
    plan,
    source: { folder },
  } = decision;
  const ports = new Map<string, number>();
  for (const { app, source } of sourcesOf(decision)) {
    const completed = await completeIfOpen(flow, cluster, source, request.asksForContext);
    if (completed.kind === 'docker' && completed.port !== undefined) ports.set(app, completed.port);
  }
  const file = await draftOfPlan(flow, decision, ports);
  if (file === undefined) return undefined;
  const compared = await compareFile(flow, request, { app: plan.app, folder, file });
  await writeNewFile(folder, APP_FILE, file.text);
  await flow.display.wroteFile?.(folder, APP_FILE);
  const deployment = await followFile(flow, { ...request, asksForContext: false }, compared, {
    choice: 'accepted',
    values: givenBy(plan, file),
    hasReferences: true,
    guessedWorkers: new Map(
      chosenLines(plan, 'process').flatMap(({ app, command, isGuess }) =>
        isGuess === true ? [[app, command] as const] : [],
      ),
    ),
  });
  return { ...deployment, written: draftsOfPlan(plan) };
}
