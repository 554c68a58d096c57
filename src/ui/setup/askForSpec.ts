import * as vscode from 'vscode';
import type { ClusterSpec } from '../../core/model/cluster/cluster';
import { freePrefix } from '../../core/model/cluster/names';
import type { OwnKey } from '../../core/model/cluster/requests';
import { isBilled } from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { askForPlace, TITLE, type Site } from './askForPlace';
import { defaultSpec, hasSettings, preferencesFromSettings, takenNames } from './defaults';
import { ENTRIES, type Changes, type Draft, type Entry } from './entries';
import type { Hosting } from './places';
import { pick, type Outcome } from '../wizard';

export interface Answers {
  readonly spec: ClusterSpec;
  readonly ownKey?: OwnKey | undefined;
}

export interface Start {
  /** Absent: the user is asked. */
  readonly place?: Hosting;
  /** Preselected in the questions. Its platform is preselected for every provider that offers it. */
  readonly preferred?: Hosting;
  /** Takes the defaults of `place` without showing them as a list. The plan shows them. */
  readonly skipsList?: boolean;
  /** On Docker Swarm, the suggested size has at least this much memory. */
  readonly nodeMb?: number | undefined;
  /** The cluster's name. Absent: a free one is suggested. */
  readonly prefix?: string | undefined;
  /** The caller goes on to deploy an app, so Step by step is not offered. */
  readonly needsPlatform?: boolean | undefined;
}

/** Asks where, for the platform, and then shows the other answers as one list. Enter accepts the guide's answers. */
export async function askForSpec(
  operator: Operator,
  {
    place,
    preferred = { provider: 'practice' },
    skipsList = false,
    nodeMb = 0,
    needsPlatform = false,
    prefix,
  }: Start = {},
): Promise<Answers | undefined> {
  let site = await askForPlace(operator, place ?? preferred, preferred, place !== undefined);
  const state: ListState = {
    changes: { prefix },
    nodeMb,
    needsPlatform,
    isSkipped: skipsList && site?.place === place,
  };
  while (site !== undefined) {
    const answers = await askForEntries(operator, site, state);
    if (answers !== 'back') return answers?.value;
    const before = site.place;
    site = await askForPlace(operator, before, preferred);
    state.isSkipped = false;
    // Regions, sizes and domains differ between places.
    if (site?.place.provider !== before.provider || site.place.platform !== before.platform) {
      state.changes = { prefix: state.changes.prefix };
    }
  }
  return undefined;
}

/** Kept while the user goes back to the first question. */
interface ListState {
  changes: Changes;
  isSkipped: boolean;
  readonly nodeMb: number;
  readonly needsPlatform: boolean;
}

async function askForEntries(operator: Operator, site: Site, state: ListState): Promise<Outcome<Answers>> {
  const entries = ENTRIES.filter((entry) => entry.isFor(site.place));
  const defaults = entries.reduce<Changes>((all, entry) => ({ ...all, ...entry.defaults }), {});
  for (;;) {
    const draft = toDraft(operator, site, { ...defaults, ...state.changes }, state.nodeMb);
    const missing = entries.find((entry) => entry.isMissing?.(draft) === true);
    const chosen =
      missing !== undefined || state.isSkipped
        ? { value: missing }
        : await pickEntry(entries, draft, !state.needsPlatform && hasSettings(site.place));
    if (typeof chosen !== 'object') return chosen;
    const entry = chosen.value;
    if (entry === undefined) return { value: { spec: draft.spec, ownKey: draft.ownKey } };
    if (entry === 'stepByStep') return { value: { spec: { ...draft.spec, stepByStep: true }, ownKey: draft.ownKey } };
    const answer = await entry.ask(draft, { title: `${TITLE}: ${entry.label}`, isFollowUp: true });
    if (answer === undefined || (answer === 'back' && entry === missing)) return answer;
    if (answer !== 'back') state.changes = { ...state.changes, ...answer.value };
  }
}

/** Fills in what the user has not changed: the guide's answer, or the closest one that is available today. */
function toDraft(
  operator: Operator,
  { place, choices }: Site,
  { ownKey, ...changes }: Changes,
  nodeMb: number,
): Draft & { baseTitle: string } {
  const given: Partial<ClusterSpec> = Object.fromEntries(
    Object.entries(changes).filter(([, value]) => value !== undefined),
  );
  const wanted = { ...preferencesFromSettings(place), ...given };
  const isOpen = place.platform === 'swarm' && given.sizeSlug === undefined;
  const sizes = choices.sizes.filter(({ memoryMb }) => !isOpen || memoryMb >= nodeMb);
  const { chosen, baseTitle } = operator.clusters.suggest(
    place.provider,
    { ...choices, sizes },
    wanted,
    place.platform,
  );
  const spec = { ...defaultSpec(given.instances, place), ...chosen, ...given, ...place };
  const prefix = given.prefix ?? freePrefix(spec.prefix, takenNames(operator.snapshots(), choices));
  return { operator, choices, spec: { ...spec, prefix }, ownKey, baseTitle };
}

const STEP_BY_STEP = {
  label: '$(list-ordered) Step by step',
  description: "creates only the nodes; you take the guide's other steps",
  value: 'stepByStep',
} as const;

/** The value is undefined for Continue. */
const pickEntry = (
  entries: readonly Entry[],
  draft: Draft & { baseTitle: string },
  offersSteps: boolean,
): Promise<Outcome<Entry | 'stepByStep' | undefined>> =>
  pick<Entry | 'stepByStep' | undefined>({
    title: `${TITLE} "${draft.spec.prefix}" on ${draft.baseTitle}`,
    isFollowUp: true,
    placeholder: 'Press Enter to continue, or choose an answer to change it',
    items: [
      {
        label: '$(arrow-right) Continue',
        description: `shows the plan${isBilled(draft.spec) ? ' and its price' : ''}; nothing is created yet`,
        value: undefined,
      },
      ...(offersSteps ? [STEP_BY_STEP] : []),
      { label: '', kind: vscode.QuickPickItemKind.Separator },
      ...entries.map((entry) => ({
        label: `$(${entry.icon}) ${entry.label}`,
        description: entry.describe(draft),
        value: entry,
      })),
    ],
    active: (entry) => entry === undefined,
  });
