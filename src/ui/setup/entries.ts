import { MAX_NODES, MIN_NODES } from '../../core/defaults/nodes';
import { sizesIn } from '../../core/model/machines/cloud';
import type { ClusterSpec } from '../../core/model/cluster/cluster';
import { formatMoney } from '../../core/model/machines/cost';
import { freePrefix } from '../../core/model/cluster/names';
import { failureTolerance } from '../../core/model/quorum';
import { WITHOUT_RESERVED_IP, unassignedCost } from '../../core/model/cluster/reservedIp';
import type { Choices, OwnKey } from '../../core/model/cluster/requests';
import {
  isBilled,
  isOnComputer,
  isOnServers,
  machineWord,
  vendorWord,
  hasAccount,
} from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { checkPrefix } from '../../core/preflight/specRules';
import { askForServers } from '../servers/askForServers';
import { askForDomain } from './askForDomain';
import { askForKey } from './askForKeyFile';
import { takenNames } from './defaults';
import { databaseNote, describeSize, instanceItems, regionItems, sizeItems } from './items';
import type { Hosting } from './places';
import { ask, pick, type Outcome, type StepInfo } from '../wizard';

/** What the user has changed. Undefined: back to the default. */
export type Changes = { readonly [K in keyof ClusterSpec]?: ClusterSpec[K] | undefined } & {
  readonly ownKey?: OwnKey | undefined;
};

export interface Draft {
  readonly operator: Operator;
  readonly choices: Choices;
  /** The defaults with the changes so far. */
  readonly spec: ClusterSpec;
  readonly ownKey?: OwnKey | undefined;
}

/** One line in the list of answers. */
export interface Entry {
  readonly label: string;
  readonly icon: string;
  isFor(place: Hosting): boolean;
  /** The wizard's defaults, where they differ from the defaults for API callers. */
  readonly defaults?: Changes;
  /** True while an answer without a default is missing, or the given one is taken. It is then asked for before the list is shown. */
  isMissing?(draft: Draft): boolean;
  describe(draft: Draft): string;
  ask(draft: Draft, info: StepInfo): Promise<Outcome<Changes>>;
}

/** Turns an answer into changes. Back and cancel stay what they are. */
export const toChanges = <T>(outcome: Outcome<T>, change: (value: T) => Changes): Outcome<Changes> =>
  typeof outcome === 'object' ? { value: change(outcome.value) } : outcome;

const sizeOf = ({ choices, spec }: Draft) => choices.sizes.find(({ slug }) => slug === spec.sizeSlug);

function nameProblem({ operator, choices }: Draft, prefix: string): string | undefined {
  const [invalid] = checkPrefix({ prefix });
  if (invalid !== undefined) return invalid.message;
  const free = freePrefix(prefix, takenNames(operator.snapshots(), choices));
  return free === prefix ? undefined : `Nodes named ${prefix}-… already exist. "${free}" is available.`;
}

const NAME: Entry = {
  label: 'Name',
  icon: 'edit',
  isFor: () => true,
  isMissing: (draft) => nameProblem(draft, draft.spec.prefix) !== undefined,
  describe: ({ spec }) => spec.prefix,
  ask: (draft, info) =>
    ask<Changes>({
      ...info,
      value: draft.spec.prefix,
      problem: nameProblem(draft, draft.spec.prefix),
      prompt: 'Nodes are named after the cluster: deis-1 to deis-5, for example.',
      placeholder: 'deis',
      read: (text) => {
        const prefix = text.trim();
        const problem = nameProblem(draft, prefix);
        return problem === undefined ? { value: { prefix } } : { problem };
      },
    }),
};

const NODES: Entry = {
  label: 'Nodes',
  icon: 'server',
  isFor: (place) => hasAccount(place) || isOnComputer(place),
  describe: ({ spec: { instances } }) => `${instances} · ${failureTolerance(instances)} may fail`,
  async ask({ choices, spec }, info) {
    const outcome = await pick<number>({
      ...info,
      placeholder: 'How many nodes do you want?',
      items: instanceItems(choices, spec.sizeSlug, spec),
      active: (instances) => instances === spec.instances,
    });
    return toChanges(outcome, (instances) => ({ instances }));
  },
};

const SERVERS: Entry = {
  label: 'Servers',
  icon: 'server',
  isFor: isOnServers,
  isMissing: ({ spec }) => spec.servers === undefined,
  describe: ({ spec: { servers = [] } }) =>
    `${servers.map(({ name }) => name).join(', ')} · ${failureTolerance(servers.length)} may fail`,
  async ask({ operator, spec }, info) {
    const question = { operator, purpose: spec, min: MIN_NODES, max: MAX_NODES, before: spec.servers };
    return toChanges(await askForServers(question, info), (servers) => ({ servers, instances: servers.length }));
  },
};

const REGION: Entry = {
  label: 'Region',
  icon: 'location',
  isFor: hasAccount,
  describe: ({ choices, spec }) =>
    choices.regions.find(({ slug }) => slug === spec.regionSlug)?.name ?? spec.regionSlug,
  async ask(draft, info) {
    const outcome = await pick<string>({
      ...info,
      placeholder: 'Which region do you want to use? All nodes share its private network.',
      items: regionItems(draft.choices, draft.spec),
      active: (slug) => slug === draft.spec.regionSlug,
    });
    const size = sizeOf(draft);
    return toChanges(outcome, (regionSlug) =>
      size !== undefined && sizesIn(draft.choices.sizes, regionSlug).includes(size)
        ? { regionSlug }
        : { regionSlug, sizeSlug: undefined },
    );
  },
};

const SIZE: Entry = {
  label: 'Size',
  icon: 'chip',
  isFor: hasAccount,
  describe(draft) {
    const size = sizeOf(draft);
    if (size === undefined) return draft.spec.sizeSlug;
    return `${isBilled(draft.spec) ? `${formatMoney(size.priceMonthly, draft.spec)} a month each` : size.slug} · ${describeSize(size)}${databaseNote(size, draft.spec)}`;
  },
  async ask({ choices, spec }, info) {
    const { items, preferred } = sizeItems(choices, spec);
    const outcome = await pick<string>({
      ...info,
      placeholder: `Which ${machineWord(spec)} size do you want to use for each node?`,
      items,
      active: (slug) => slug === preferred,
    });
    return toChanges(outcome, (sizeSlug) => ({ sizeSlug, regionSlug: spec.regionSlug }));
  },
};

const DOMAIN: Entry = {
  label: 'Domain',
  icon: 'globe',
  isFor: (place) => !isOnComputer(place),
  describe: ({ spec: { provider, domain, dnsZone } }) =>
    domain === undefined
      ? 'automatic (sslip.io)'
      : `${domain} · ${dnsZone === undefined ? 'you create the DNS records' : `DNS records at ${vendorWord({ provider })}`}`,
  async ask({ operator, spec }, info) {
    const question = { provider: spec.provider, dns: operator.dns, before: spec };
    const outcome = await askForDomain({ ...question, ...(spec.reservedIp === true && { hasReservedIp: true }) }, info);
    return toChanges(outcome, ({ domain, dnsZone }) => ({ domain, dnsZone }));
  },
};

const RESERVED_IP: Entry = {
  label: 'Reserved IP',
  icon: 'pin',
  isFor: hasAccount,
  defaults: { reservedIp: true },
  describe: ({ spec }) => (spec.reservedIp === true ? 'yes · free while assigned' : 'no'),
  async ask({ spec }, info) {
    const outcome = await pick<boolean>({
      ...info,
      placeholder: 'Do you want one address that moves to a surviving node?',
      items: [
        {
          label: 'With a reserved IP',
          detail: `Free while a ${machineWord(spec)} has it, otherwise ${unassignedCost(spec)}. Destroy Cluster deletes it.`,
          value: true,
        },
        { label: 'Without', detail: WITHOUT_RESERVED_IP, value: false },
      ],
      active: (value) => value === (spec.reservedIp === true),
    });
    return toChanges(outcome, (reservedIp) => ({ reservedIp }));
  },
};

const KEY: Entry = {
  label: 'SSH key',
  icon: 'key',
  isFor: hasAccount,
  describe: ({ ownKey }) => (ownKey === undefined ? 'a new key' : 'your key file'),
  ask: async ({ operator, ownKey: before }, info) =>
    toChanges(await askForKey(operator, info, before !== undefined), (ownKey) => ({ ownKey })),
};

/** In the order of the list. */
export const ENTRIES: readonly Entry[] = [NAME, NODES, SERVERS, REGION, SIZE, DOMAIN, RESERVED_IP, KEY];
