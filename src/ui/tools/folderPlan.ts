/** What a model is told of a folder, by `deis_plan` and by the prompt alike: its plan, and the drafts of the files that it lacks. */
import { HIDDEN } from '../../core/hiding/mask';
import type { DraftedFiles } from '../../core/deploy/flow/draft/readDrafts';
import type { Note } from '../../core/deploy/project/frameworks/framework';
import type { EnvVariable } from '../../core/hiding/hideValues';
import { hideWholeValues } from '../../core/hiding/hideWholeValues';
import { APP_FILE } from '../../core/model/apps/appFile';
import { ClusterError } from '../../core/model/errors';
import { readArguments } from '../arguments';
import type { Services } from '../calls/services';
import { callerOf, planForApiCaller, readPlanRequest } from '../deploy/forApiCaller';
import { asData, MAX_DATA, type Hiding } from './toolCall';

export type Plan = Awaited<ReturnType<typeof planForApiCaller>>;

export interface FolderPlan {
  readonly plan: Plan;
  readonly drafts: DraftedFiles;
}

/** `where` has the arguments of `deis.planDeploy`. */
export async function readFolderPlan(services: Services, where: object): Promise<FolderPlan> {
  const core = await services.operator.get();
  const request = await readPlanRequest(services, { by: 'apiCaller', args: readArguments(where) });
  return {
    plan: await planForApiCaller(services, request),
    drafts: await core.deploys.readDrafts(request, callerOf(services, core)),
  };
}

/** The plan of a file or of a running app lacks these. A folder that the rules can't read has none. */
export async function describeDraftWarnings(services: Services, where: object): Promise<string> {
  const core = await services.operator.get();
  const request = await readPlanRequest(services, { by: 'apiCaller', args: readArguments(where) });
  const notes = await core.deploys.readDraftWarnings(request, callerOf(services, core)).catch((error: unknown) => {
    if (ClusterError.is(error, 'invalidInput')) return [];
    throw error;
  });
  return listed('Warning', notes).join('\n');
}

export const appsOf = (plan: Plan): string[] =>
  'apps' in plan ? [...plan.apps] : [...new Set(plan.lines.map(({ app }) => app))];

const listed = (label: string, notes: readonly Note[]): string[] =>
  notes.map(({ text, source }) => `${label}: ${text}${source === '' ? '' : ` (${source})`}`);

function listLines(plan: Plan, label: string, areChosen: boolean): string[] {
  const hasSeveral = appsOf(plan).length > 1;
  return [...plan.lines]
    .filter(({ isChosen }) => isChosen === areChosen)
    .flatMap((line) => listed(hasSeveral ? `${label} for ${line.app}` : label, [line]));
}

export const describeDropped = (plan: Plan): string[] => [
  ...listed('Left out', plan.leftOut),
  ...listLines(plan, 'Not chosen', false),
];

/** The most important lines come last, because a long result loses its start. */
const describePlan = (plan: Plan): string =>
  [
    ...describeDropped(plan),
    ...listLines(plan, 'Planned', true),
    ...plan.warnings.map((text) => `Warning: ${text}`),
    ...listed('Refused', plan.refusals),
  ].join('\n');

const KEYS_STAY =
  'Keep the keys in "apps" and their order, because another key would make a new app with an empty database.';
export const GET_KEYS = `ask the user to run Write ${APP_FILE}, and edit the file that it writes. ${KEYS_STAY}`;

/** Our own words about the folder's deis.jsonc. */
function describeFile({ plan, drafts }: FolderPlan): string {
  if ('file' in plan) return `The folder's ${APP_FILE} is valid. To correct the plan, edit it.`;
  const hasDraft = [...drafts].some(([name, text]) => name.endsWith(APP_FILE) && text.length <= MAX_DATA);
  if (!plan.isReleased) return `The folder has no ${APP_FILE}. To correct the plan, write one.`;
  const state = `${plan.app} runs without a ${APP_FILE}, so a deploy gives it only new code. To change more,`;
  return hasDraft
    ? `${state} start from the draft below, which says what runs now. ${KEYS_STAY}`
    : `${state} ${GET_KEYS}`;
}

/** A draft is never cut, because it would be written without its start. */
function describeDrafts(drafts: DraftedFiles, values: readonly EnvVariable[]): string {
  if (drafts.size === 0) return '';
  const blocks = [...drafts].map(([name, text]) => {
    const shown = text.length > MAX_DATA ? '(It is too long to be shown.)' : hideWholeValues(text, values);
    return asData(`${JSON.stringify(name)}\n${shown}`, Infinity);
  });
  return `\n\nDrafts of missing files follow, each after its path in the folder. A deploy writes a drafted Dockerfile by itself if you write none, and may rewrite it after a failed build. Never write ${HIDDEN} into a file: take a value that is no secret from the project, and write { "ask": true } for any other.${blocks.join('')}`;
}

/** `quote` marks the plan as data. */
export const describeFolderPlan = (found: FolderPlan, { hide, values }: Hiding, quote = asData): string =>
  describeFile(found) + quote(hide(describePlan(found.plan))) + describeDrafts(found.drafts, values);
