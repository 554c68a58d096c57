import * as v from 'valibot';
import type { UnitsSeen } from '../ports/units';
import type { Role } from '../ports/platformTraits';
import type { CpuCounters } from '../parse/proc';

const number = v.number();
const text = v.string();
const someNumber = v.exactOptional(number);
const someText = v.exactOptional(text);
const list = <Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.readonly());

const machine = v.object({
  id: number,
  name: text,
  status: v.picklist(['new', 'active', 'off', 'archive', 'gone']),
  hasTag: v.boolean(),
  tags: v.exactOptional(list(text)),
  createdOn: number,
  /** When the provider last listed it. A deleted machine costs nothing after that. */
  listedOn: number,
  /** When it was first found deleted. */
  goneOn: someNumber,
  /** Since when it has been active. A booting machine gets some minutes to answer. */
  activeOn: someNumber,
  priceHourly: number,
  priceMonthly: number,
  pastPrices: v.exactOptional(
    list(v.object({ hourly: number, monthly: number, until: number, isGuess: v.exactOptional(v.literal(true)) })),
  ),
  publicAddress: someText,
  privateAddress: someText,
});
export type MachineSeen = v.InferOutput<typeof machine>;

const vote = v.object({
  /** True if the member answers. */
  isUp: v.boolean(),
  memberId: someText,
  leaderId: someText,
  /** The number of consecutive checks in which the member had no quorum. It stays at 1 for as long as an election may take. The cache stores this name. */
  unhealthyLooks: number,
});

export interface VoteSeen extends v.InferOutput<typeof vote>, Pick<Role, 'isCutOff'> {
  /** The time of the first check without quorum, in the provider's time. */
  readonly unhealthySince?: number;
  /** The time of the first answer after the member last gained or lost quorum. */
  readonly sinceAt?: number;
  /** When it was last asked. */
  readonly askedAt?: number;
}

const node = v.object({
  isAnswering: v.boolean(),
  seenAt: someNumber,
  seenOn: someNumber,
  /** Why it does not answer, in one sentence. Absent: the request timed out. */
  failure: someText,
  /** It answers with another host key, as a rebuilt machine does. */
  hasOtherHostKey: v.exactOptional(v.boolean()),
  machineId: someText,
  vote: v.exactOptional(vote),
  vitals: v.exactOptional(
    v.object({
      memoryTotalMb: number,
      memoryAvailableMb: number,
      swapTotalMb: number,
      swapUsedMb: number,
      diskTotalMb: number,
      diskFreeMb: number,
      load: someNumber,
    }),
  ),
  vitalsAt: someNumber,
});

export interface NodeSeen extends v.InferOutput<typeof node> {
  readonly vote?: VoteSeen;
  /** Read together with the vitals. */
  readonly cpu?: CpuCounters & { readonly isThrottled?: boolean };
}

const service = v.object({ program: text, ports: list(number), isPlatform: v.boolean() });
const exposure = v.object({
  bare: list(text),
  opened: list(v.object({ firewall: text, services: list(service) })),
  sshFrom: v.exactOptional(list(text)),
  publicPorts: v.exactOptional(list(number)),
});

/** The part of an observation that the next window gets. */
export const cachedObservation = v.object({
  machines: list(machine),
  reservedIp: v.exactOptional(
    v.object({
      address: text,
      instanceId: someNumber,
      isLocked: v.exactOptional(v.boolean()),
      isDeleted: v.exactOptional(v.boolean()),
    }),
  ),
  cloudSeenAt: someNumber,
  cloudProblem: someText,
  /** Absent until the firewalls have been read. */
  exposure: v.exactOptional(exposure),
  /** The cluster's firewall lacks the rules by which the nodes reach each other. */
  areNodesSeparated: v.exactOptional(v.boolean()),
  denyingFirewall: v.optional(v.string()),
  nodes: v.record(text, node),
  /** The configured members, as last read. */
  members: list(v.object({ id: text, addresses: list(text), machineId: someText, hasStarted: v.boolean() })),
  units: v.exactOptional(v.unknown()),
  /** When the units of the whole cluster were last read. */
  unitsAt: someNumber,
});

/**
 * The observed state of one cluster, as plain JSON. Times called `…At` are this computer's, times called `…On` the provider's,
 * which may run faster.
 */
export interface Observation extends Readonly<v.InferOutput<typeof cachedObservation>> {
  /** By instance id. */
  readonly nodes: Readonly<Record<string, NodeSeen>>;
  readonly units?: UnitsSeen;
  /** Number of checks since `unitsAt` in which the units could not be read. */
  readonly missedLooks?: number;
  /** Names of deleted nodes that a machine without the tag has, and when they were read. */
  readonly untaggedNamesakes?: readonly string[];
  readonly namesakesAt?: number;
  /** The load average per processor of this computer, if the nodes run on it. */
  readonly computerLoad?: number;
  /** The platform's domain. Without an answer, the journal's counts. */
  readonly domain?: string;
  /** True for a state from the cache or from an unfinished first check. It is shown as last known. */
  readonly isRemembered: boolean;
}

export const NOTHING_SEEN: Observation = { machines: [], nodes: {}, members: [], isRemembered: true };

/** Undefined while the provider does not answer: the machine may have been powered on or off. Only a deletion is final. */
export function currentStatus(
  { machines, cloudProblem }: Observation,
  instanceId: number,
): MachineSeen['status'] | undefined {
  const status = machines.find(({ id }) => id === instanceId)?.status;
  return cloudProblem === undefined || status === 'gone' ? status : undefined;
}

export function without<T extends object, K extends keyof T>(value: T, key: K): Omit<T, K> {
  const copy = { ...value };
  Reflect.deleteProperty(copy, key);
  return copy;
}

/** Merges new data about a node into the state. An earlier failure is removed. */
export function withNode(seen: Observation, node: { readonly instanceId: number }, news: NodeSeen): Observation {
  const known: NodeSeen = seen.nodes[node.instanceId] ?? { isAnswering: false };
  const before = without(without(known, 'failure'), 'hasOtherHostKey');
  return { ...seen, nodes: { ...seen.nodes, [node.instanceId]: { ...before, ...news } } };
}
