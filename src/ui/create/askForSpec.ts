import * as vscode from 'vscode';
import { isOnComputer, type ClusterSpec } from '../../core/model/cluster';
import { ClusterError, isCancelled } from '../../core/model/errors';
import { freePrefix } from '../../core/model/names';
import type { Choices, OwnKey, Preferences, Suggestion } from '../../core/model/requests';
import type { Operator } from '../../core/operator';
import { checkPrefix } from '../../core/preflight/specRules';
import { withProgress } from '../progress';
import { readSetting } from '../settings';
import { askForDomain, type DomainAnswer } from './askForDomain';
import { askForKey } from './askForKeyFile';
import { defaultSpec, preferencesFromSettings, takenNames } from './defaults';
import { instanceItems, placeItems, regionItems, sizeItems, type Place } from './items';
import { ask, pick, runSteps, type Outcome, type StepInfo } from './wizard';

export interface Answers {
  readonly spec: ClusterSpec;
  readonly ownKey?: OwnKey;
}

interface State {
  readonly place: Place;
  readonly instances: number;
  readonly choices?: Choices;
  /** The answers so far. The rest is chosen from what the provider offers. */
  readonly preferences: Preferences;
  /** Absent: the name in the settings, with a number if it is taken. */
  readonly prefix?: string;
  /** Of the chosen provider. */
  readonly name?: DomainAnswer;
  readonly ownKey?: OwnKey | undefined;
}

/** Nodes on this computer have no region, size or domain, and need no key of the user. */
const countSteps = ({ place }: State): number => (isOnComputer(place) ? 2 : 6);

/** Asks up to six questions. The guide's answer is preselected, or the closest one that is available today. */
export async function askForSpec(
  operator: Operator,
  place: Place = { provider: 'practice' },
): Promise<Answers | undefined> {
  const defaults = defaultSpec();
  const taken = ({ choices }: State): string[] => takenNames(operator.snapshots(), choices);
  const prefixOf = (state: State): string => freePrefix(state.prefix ?? defaults.prefix, taken(state));
  const suggest = ({ place, choices, preferences }: State): Suggestion | undefined =>
    choices &&
    operator.clusters.suggest(
      place.provider,
      choices,
      { ...preferencesFromSettings(place), ...preferences },
      place.platform,
    );
  const stepInfo = (step: number, state: State): StepInfo => {
    const base = suggest(state)?.baseTitle;
    const totalSteps = countSteps(state);
    if (base === undefined || step === 1) return { title: 'Create Cheap Cluster', step, totalSteps };
    const prefix = prefixOf(state);
    return {
      title: `Create Cheap Cluster "${prefix}" on ${base}`,
      step,
      totalSteps,
      extraButton: renameButton(prefix),
    };
  };
  const rename = async (state: State): Promise<State> => {
    const info = { title: 'Name of the New Cluster', step: 1, totalSteps: 1 };
    const answer = await askForPrefix(prefixOf(state), taken(state), info);
    return typeof answer === 'object' ? { ...state, prefix: answer.value } : state;
  };
  const start: State = { place, instances: defaults.instances, preferences: {} };
  const steps: ((state: State) => Promise<Outcome<State>>)[] = [
    async (state) => await askForPlace(operator, state, stepInfo(1, state)),
    async (state) =>
      await (isOnComputer(state.place) ? askForInstances : askForRegion)(state, suggest(state), stepInfo(2, state)),
    ...[
      async (state: State) => await askForSize(state, suggest(state), stepInfo(3, state)),
      async (state: State) => await askForInstances(state, suggest(state), stepInfo(4, state)),
      async (state: State) => {
        const question = { provider: state.place.provider, dns: operator.dns, before: state.name ?? {} };
        return withAnswer(state, await askForDomain(question, stepInfo(5, state)), (name) => ({ name }));
      },
      async (state: State) =>
        withAnswer(state, await askForKey(operator, stepInfo(6, state)), (ownKey) => ({ ownKey })),
    ].map((ask) => async (state: State) => (isOnComputer(state.place) ? { value: state } : await ask(state))),
  ];
  const state = await runSteps(start, steps, rename);
  const suggestion = state && suggest(state);
  if (state === undefined || suggestion === undefined) return undefined;
  const { instances, name, ownKey } = state;
  return {
    spec: {
      ...defaultSpec(instances, state.place),
      ...suggestion.chosen,
      ...state.place,
      prefix: prefixOf(state),
      ...name,
    },
    ...(ownKey === undefined ? {} : { ownKey }),
  };
}

/** Applies an answer to the state. Other outcomes (back, cancelled) are returned unchanged. */
function withAnswer<T>(state: State, outcome: Outcome<T>, change: (value: T) => Partial<State>): Outcome<State> {
  return typeof outcome === 'object' ? { value: { ...state, ...change(outcome.value) } } : outcome;
}

async function askForPlace(
  operator: Operator,
  state: State,
  info: StepInfo,
  problem?: string,
): Promise<Outcome<State>> {
  const isSame = ({ provider, platform }: Place): boolean =>
    provider === state.place.provider && platform === state.place.platform;
  const outcome = await pick<Place>({
    ...info,
    placeholder: 'Where do you want to create the cluster?',
    items: placeItems(readSetting('practice.catalogue'), problem),
    active: isSame,
  });
  if (typeof outcome !== 'object') {
    return outcome;
  }
  const place = outcome.value;
  // Regions, sizes and domains differ between providers.
  const next = isSame(place) ? state : { ...state, place, preferences: {}, name: {} };
  try {
    const choices = await findChoices(operator, place);
    return choices && { value: { ...next, choices } };
  } catch (error) {
    if (!isOnComputer(place) || !ClusterError.is(error) || isCancelled(error)) throw error;
    // The list cuts off a long text. The user may start Docker and choose it again.
    await vscode.window.showWarningMessage("Can't create a cluster on this computer", {
      modal: true,
      detail: error.message,
    });
    return await askForPlace(operator, next, info, error.message);
  }
}

/** Loads the available regions and sizes. Asks for the token if it is missing; undefined if the user enters none. */
async function findChoices(operator: Operator, place: Place): Promise<Choices | undefined> {
  const title = isOnComputer(place) ? 'Checking Docker' : 'Loading regions and sizes';
  const read = (): Promise<Choices> =>
    withProgress(title, ({ signal }) => operator.clusters.choices(place.provider, signal, place.platform));
  try {
    return await read();
  } catch (error) {
    if (!ClusterError.is(error, 'tokenMissing')) {
      throw error;
    }
  }
  await vscode.commands.executeCommand('deis.token.set');
  try {
    return await read();
  } catch (error) {
    if (ClusterError.is(error, 'tokenMissing')) {
      return undefined; // The user entered no token.
    }
    throw error;
  }
}

async function askForRegion(state: State, suggestion: Suggestion | undefined, info: StepInfo): Promise<Outcome<State>> {
  const outcome = await pick<string>({
    ...info,
    placeholder: 'Which region do you want to use? All nodes share its private network.',
    items: regionItems(state.choices),
    active: (slug) => slug === suggestion?.chosen.regionSlug,
  });
  return withAnswer(state, outcome, (regionSlug) => ({ preferences: { ...state.preferences, regionSlug } }));
}

async function askForSize(state: State, suggestion: Suggestion | undefined, info: StepInfo): Promise<Outcome<State>> {
  const { items, preferred } = sizeItems(state.choices, suggestion?.chosen);
  const outcome = await pick<string>({
    ...info,
    placeholder: 'Which droplet size do you want to use for each node?',
    items,
    active: (slug) => slug === preferred,
  });
  return withAnswer(state, outcome, (sizeSlug) => ({ preferences: { ...state.preferences, sizeSlug } }));
}

async function askForInstances(
  state: State,
  suggestion: Suggestion | undefined,
  info: StepInfo,
): Promise<Outcome<State>> {
  const outcome = await pick<number>({
    ...info,
    placeholder: 'How many nodes do you want?',
    items: instanceItems(state.choices, suggestion?.chosen.sizeSlug, state.place),
    active: (instances) => instances === state.instances,
  });
  return withAnswer(state, outcome, (instances) => ({ instances }));
}

/** The button that changes the name. It is in the title of each question, because most users keep the default name. */
const renameButton = (prefix: string): vscode.QuickInputButton => ({
  iconPath: new vscode.ThemeIcon('edit'),
  tooltip: `Change the Name "${prefix}"`,
});

/** Asks for the name of the cluster. `taken`: names of existing droplets. */
async function askForPrefix(prefix: string, taken: readonly string[], info: StepInfo): Promise<Outcome<string>> {
  return await ask({
    title: info.title,
    step: info.step,
    totalSteps: info.totalSteps,
    value: prefix,
    prompt: 'Nodes are named after the cluster: deis-1 to deis-5, for example.',
    placeholder: 'deis',
    read: (text) => {
      const value = text.trim();
      const [invalid] = checkPrefix({ prefix: value });
      if (invalid !== undefined) return { problem: invalid.message };
      const free = freePrefix(value, taken);
      return free === value ? { value } : { problem: `Nodes named ${value}-… already exist. "${free}" is available.` };
    },
  });
}
