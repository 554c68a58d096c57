import * as vscode from 'vscode';
import { ClusterError } from '../../core/model/errors';
import { freePrefix } from '../../core/model/names';
import type { ClusterSpec, ProviderName } from '../../core/model/cluster';
import type { Operator } from '../../core/operator';
import type { Choices, OwnKey, Suggestion, Preferences } from '../../core/model/requests';
import { withProgress } from '../progress';
import { readSetting } from '../settings';
import { askForDomain, type DomainAnswer } from './askForDomain';
import { askForKey } from './askForKey';
import { askForPrefix, renameButton } from './askForPrefix';
import { defaultSpec, takenNames, preferencesFromSettings } from './defaults';
import { instanceItems, providerItems, regionItems, sizeItems } from './items';
import { pick, runSteps, type Outcome, type StepInfo } from './wizard';

export interface Answers {
  readonly spec: ClusterSpec;
  readonly ownKey?: OwnKey;
}

interface State {
  readonly provider: ProviderName;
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

const TOTAL_STEPS = 6;

/** Asks up to six questions. The guide's answer is preselected, or the closest one that is available today. */
export async function askForSpec(operator: Operator): Promise<Answers | undefined> {
  const defaults = defaultSpec();
  const taken = ({ choices }: State): string[] => takenNames(operator.snapshots(), choices);
  const prefixOf = (state: State): string => freePrefix(state.prefix ?? defaults.prefix, taken(state));
  const suggest = ({ provider, choices, preferences }: State): Suggestion | undefined =>
    choices && operator.clusters.suggest(provider, choices, { ...preferencesFromSettings(provider), ...preferences });
  const stepInfo = (step: number, state: State): StepInfo => {
    const base = suggest(state)?.baseTitle;
    if (base === undefined || step === 1) return { title: 'Create Cheap Cluster', step, totalSteps: TOTAL_STEPS };
    const prefix = prefixOf(state);
    const title = `Create Cheap Cluster "${prefix}" on ${base}`;
    return { title, step, totalSteps: TOTAL_STEPS, extraButton: renameButton(prefix) };
  };
  const rename = async (state: State): Promise<State> => {
    const info = { title: 'Name of the New Cluster', step: 1, totalSteps: 1 };
    const answer = await askForPrefix(prefixOf(state), taken(state), info);
    return typeof answer === 'object' ? { ...state, prefix: answer.value } : state;
  };
  const start: State = { provider: 'practice', instances: defaults.instances, preferences: {} };
  const steps: ((state: State) => Promise<Outcome<State>>)[] = [
    async (state) => await askForProvider(operator, state, stepInfo(1, state)),
    async (state) => await askForRegion(state, suggest(state), stepInfo(2, state)),
    async (state) => await askForSize(state, suggest(state), stepInfo(3, state)),
    async (state) => await askForInstances(state, suggest(state), stepInfo(4, state)),
    async (state) => {
      const question = { provider: state.provider, dns: operator.dns, before: state.name ?? {} };
      return withAnswer(state, await askForDomain(question, stepInfo(5, state)), (name) => ({ name }));
    },
    async (state) => withAnswer(state, await askForKey(operator, stepInfo(6, state)), (ownKey) => ({ ownKey })),
  ];
  const state = await runSteps(start, steps, rename);
  const suggestion = state && suggest(state);
  if (state === undefined || suggestion === undefined) return undefined;
  const { provider, instances, name, ownKey } = state;
  return {
    spec: {
      ...defaultSpec(instances),
      ...suggestion.chosen,
      provider,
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

async function askForProvider(operator: Operator, state: State, info: StepInfo): Promise<Outcome<State>> {
  const outcome = await pick<ProviderName>({
    ...info,
    placeholder: 'Where do you want to create the cluster?',
    items: providerItems(readSetting('practice.catalogue')),
    active: (provider) => provider === state.provider,
  });
  if (typeof outcome !== 'object') {
    return outcome;
  }
  const provider = outcome.value;
  const choices = await findChoices(operator, provider);
  // Regions, sizes and domains differ between providers.
  const { preferences, name } = provider === state.provider ? state : { preferences: {}, name: {} };
  return choices && { value: { ...state, provider, choices, preferences, name: name ?? {} } };
}

/** Loads the available regions and sizes. Asks for the token if it is missing; undefined if the user enters none. */
async function findChoices(operator: Operator, provider: ProviderName): Promise<Choices | undefined> {
  const read = (): Promise<Choices> =>
    withProgress('Loading regions and sizes', ({ signal }) => operator.clusters.choices(provider, signal));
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
    items: instanceItems(state.choices, suggestion?.chosen.sizeSlug),
    active: (instances) => instances === state.instances,
  });
  return withAnswer(state, outcome, (instances) => ({ instances }));
}
