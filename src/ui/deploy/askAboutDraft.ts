/** Confirms the draft of a deis.jsonc with the dialog of a file, which also says what won't work. */
import path from 'node:path';
import type { DraftAnswer, ProposedDraft } from '../../core/deploy/flow/shared/deployment';
import { APP_FILE } from '../../core/model/apps/appFile';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { askForAppName } from '../apps/askForAppName';
import { findLastDeploy, plannedNames } from '../apps/lastDeploys';
import type { Services } from '../calls/services';
import { ASK_AGENT, askAgent } from '../calls/stuck';
import { showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { count } from '../words';
import { fitIntoDialog } from './askAboutEdits';
import { askToApply } from './askAboutFile';
import { askForApp } from './askForSource';
import { describePlan } from './describePlan';
import { listChanges } from './listChanges';

const EDIT = 'Edit as File';
const RENAME = 'Change Name…';
/** The rest of the dialog is for what becomes public and what runs. */
const MAX_PROBLEMS = 3;

/** Undefined: the app keeps its name. */
async function askForName(services: Services, { app, folder }: ProposedDraft, cluster: ClusterSnapshot | undefined) {
  const core = await services.operator.get();
  const { rules } = core.plans;
  if (cluster === undefined)
    return await askForAppName({ rules, title: `Name of the App in ${path.basename(folder)}`, value: app });
  const all = await withProgress(`Reading the apps of ${cluster.name}`, ({ signal }) =>
    core.apps.list(cluster.id, signal),
  );
  return await askForApp({ rules, cluster, apps: all.map(({ id }) => id), suggested: app, gone: undefined });
}

function listProblems({ refusals, warnings }: ProposedDraft): string[] {
  const all = [...refusals.map(({ text }) => `Won't work: ${text}`), ...warnings.map(({ text }) => `Warning: ${text}`)];
  const more = all.length - MAX_PROBLEMS;
  return [...all.slice(0, MAX_PROBLEMS), ...(more > 0 ? [`The editor shows ${count(more, 'more problem')}.`] : [])];
}

function describeSaving({ maySave, mayEdit, firstCopy }: ProposedDraft): string {
  if (maySave) return `The plan will be saved as ${APP_FILE}. To change something first, choose "${EDIT}".`;
  const unsaved = `The plan will not be saved, because ${APP_FILE} would also apply to`;
  if (firstCopy === undefined) return `${unsaved} another app from this folder.`;
  const anyway = mayEdit ? ` If that app is not from this folder, or no longer matters, choose "${EDIT}".` : '';
  return `${unsaved} ${firstCopy}. To change something, run "Write ${APP_FILE}" on that app, and edit its file.${anyway}`;
}

/** Undefined: cancelled. */
export async function askAboutDraft(
  services: Services,
  proposed: ProposedDraft,
  cluster: ClusterSnapshot | undefined,
  canRename: boolean,
): Promise<DraftAnswer | undefined> {
  const { app, folder, subfolders, proposal, refusals, maySave, mayEdit } = proposed;
  const { rules } = (await services.operator.get()).plans;
  const changes = proposal === undefined ? [] : listChanges(proposal, proposed.fromProcfile);
  const problems = listProblems(proposed);
  const others = [...(mayEdit ? [EDIT] : []), ...(canRename && proposal ? [RENAME] : []), ASK_AGENT];
  const lines = [
    ...problems.flatMap((text) => [text, '']),
    ...fitIntoDialog(changes),
    ...(changes.length > 0 ? [''] : []),
    describeSaving(proposed),
  ];
  const ask = () =>
    proposal === undefined
      ? showWarning(`${app} can't be deployed with this plan.`, { modal: true, detail: lines.join('\n') }, ...others)
      : askToApply(rules, proposal, {
          question: `Deploy ${app} to ${cluster?.name ?? 'a new cluster'} with this plan?`,
          apply: refusals.length === 0 ? 'Deploy' : 'Deploy Anyway',
          others,
          safest: refusals.length === 0 ? undefined : ASK_AGENT,
          prefersOwn: true,
          show: (open) => open(lines),
        });
  const document = describePlan(
    proposed,
    changes.map(({ text }) => text),
    cluster?.name,
  );
  const answer = await services.documents.showWhile<Awaited<ReturnType<typeof ask>>>(
    `Plan for ${app}`,
    document,
    ask,
    0,
  );
  if (answer === EDIT) {
    if (app !== findLastDeploy(services, { kind: 'docker', folder })?.app) plannedNames.set(folder, app);
    return { choice: 'edit' };
  }
  if (answer === RENAME) return { choice: 'rename', app: (await askForName(services, proposed, cluster)) ?? app };
  if (answer === ASK_AGENT) await askAgent({ folder, clusterId: cluster?.id, app, subfolders });
  return typeof answer === 'object' ? { ...answer, isSaved: maySave } : undefined;
}
