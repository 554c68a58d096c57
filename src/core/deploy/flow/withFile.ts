/** The ways in which a deis.jsonc takes part in a deploy: it is there, the plan writes it, or it has gone. */
import path from 'node:path';
import { APP_FILE, FILE_LIMITS } from '../../model/appFile';
import { cancelled, invalidInput } from '../../model/errors';
import { plannedApp } from '../../model/keptPlan';
import type { ClusterSnapshot } from '../../model/snapshot';
import type { AppToDeploy } from '../../ports/apps';
import { buildOf } from '../file/appFile';
import { describeMissingFile } from '../file/describe';
import { readAppFile } from '../file/parse';
import { findBuild } from '../release/appDeploy';
import { folderAbove } from '../source/origin';
import { writeNewFile } from '../source/writeNewFile';
import { sourcesOf } from './plan/appsOfPlan';
import { completeIfOpen } from './shared/completeSources';
import type { Deployment, FolderRequest, PlanDecision } from './shared/deployment';
import { draftOfPlan, givenBy } from './plan/draftFile';
import { writeMissing } from './shared/dockerfiles';
import type { Flow } from './shared/flow';
import { followFile } from './file/followFile';
import { recallPlan } from './shared/keptPlans';
import { compareFile, type DeclaredFolder } from './file/proposeFile';
import { readRunning } from './file/readDeclared';
import { findSource } from './plan/readPlan';
import { draftsOfPlan } from './plan/setUpPlan';
import { hasConflicts } from '../file/proposal';

export const CANT_WRITE = `No ${APP_FILE} was written, because the plan has something that must not be committed or that the file can't say. Examples are a command or an image from .env or from a file that git ignores, an app whose service is called database or redis, and more than ${FILE_LIMITS.apps} apps.`;

/** For the subfolder from which a running app of a file is built. */
async function findFileAbove(
  flow: Flow,
  { cluster, source }: FolderRequest,
  app: string,
): Promise<DeclaredFolder | undefined> {
  const kept = cluster && (await recallPlan(flow, cluster.id, app));
  const { place = '', dockerfile } = plannedApp(kept, app)?.build ?? {};
  const folder = folderAbove(source.folder, place);
  if (kept?.isFromFile !== true || folder === undefined || (source.dockerfile ?? dockerfile) !== dockerfile)
    return undefined;
  const file = await readAppFile(flow.parts.deps.deployTools.folders, folder);
  return file && { app, folder, file, isOfSubfolder: true };
}

/** Undefined if the folder has no file, or if the caller means a Dockerfile that the file does not build. */
export async function findFile(flow: Flow, request: FolderRequest, app: string): Promise<DeclaredFolder | undefined> {
  const { folder, dockerfile } = await findSource(flow, request, app);
  const file = await readAppFile(flow.parts.deps.deployTools.folders, folder);
  if (file === undefined && flow.questions.hasUser) return await findFileAbove(flow, request, app);
  const isMeant =
    dockerfile === undefined ||
    file?.apps.map(buildOf).some((each) => each?.place === '' && each.dockerfile === dockerfile);
  return file !== undefined && isMeant === true ? { app, folder, file } : undefined;
}

async function fromFile(flow: Flow, request: FolderRequest, declared: DeclaredFolder): Promise<Deployment> {
  const compared = await compareFile(flow, request, declared);
  const { proposal } = compared;
  const isConfirmed =
    proposal.secrets.length === 0 &&
    !hasConflicts(proposal) &&
    proposal.changes.every(({ app, text }) => request.confirmed?.includes(`${app}: ${text}`));
  const answer = isConfirmed
    ? ({ choice: 'accepted', values: new Map() } as const)
    : await flow.questions.confirmFile(proposal, request.cluster);
  return await followFile(flow, request, compared, answer);
}

/** Undefined unless the app runs, and was last deployed with a file. */
async function withoutLostFile(flow: Flow, request: FolderRequest, app: string): Promise<Deployment | undefined> {
  const { cluster, source, isFile } = request;
  const kept = cluster && (await recallPlan(flow, cluster.id, app));
  if (cluster === undefined || (isFile === true && source.dockerfile !== undefined)) return undefined;
  const others =
    kept?.app === app
      ? Object.keys(kept.apps).filter(
          (name) => name !== app && !kept.shown.includes(name) && plannedApp(kept, name)?.build,
        )
      : [];
  const { apps: running } = await readRunning(flow, cluster, kept?.isFromFile === true ? [...others, app] : [app]);
  const own = running.get(app);
  if (own?.isReleased !== true || (kept?.isFromFile !== true && own.record === undefined)) return undefined;

  const apps: AppToDeploy[] = [];
  for (const [name, { isReleased, port }] of running) {
    const found = await flow.display.step(`Reading the plan of ${name}`, async ({ signal }) =>
      findBuild(await flow.parts.runner.open(cluster.id, signal), flow.parts.deps.deployTools.folders, name, source),
    );
    if (isReleased && (name === app || found.change === undefined))
      apps.push({ app: name, source: { ...found.source, port } });
  }
  return { request: { usesPlan: true, cluster, app, source }, apps, notices: [describeMissingFile(app)] };
}

export const hasAppFile = async (
  { parts }: Pick<Flow, 'parts'>,
  { folder }: { readonly folder: string },
): Promise<boolean> => (await parts.deps.deployTools.folders.list(folder, '.')).includes(APP_FILE);

/** For a deploy that follows no file. It names one that is in the folder, or one further up that builds an app from this folder. */
export async function describeUnappliedFile({ parts }: Flow, folder: string): Promise<string[]> {
  for (let top = path.resolve(folder); top !== path.dirname(top); top = path.dirname(top)) {
    const place = path.relative(top, folder);
    // A file with a mistake must not stop a deploy that does not use it.
    const file = await readAppFile(parts.deps.deployTools.folders, top).catch(() => undefined);
    const buildsFolder = file?.apps.some((app) => path.relative(place, buildOf(app)?.place ?? '') === '');
    if (place === '' ? await hasAppFile({ parts }, { folder }) : buildsFolder === true)
      return [
        `${path.join(top, APP_FILE)} was not applied. To apply it, deploy its folder without "way", "changes", "port", "context" and "dockerfile".`,
      ];
  }
  return [];
}

/** Undefined if no file has a say, so that the plan has to guess. */
export async function declaredDeployment(
  flow: Flow,
  request: FolderRequest,
  app: string,
): Promise<Deployment | undefined> {
  const declared = await findFile(flow, request, app);
  return declared === undefined ? await withoutLostFile(flow, request, app) : await fromFile(flow, request, declared);
}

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
  });
  return { ...deployment, written: draftsOfPlan(plan) };
}
