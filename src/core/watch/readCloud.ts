import { withOwnAddress } from '../provision/readMachines';
import { compareOwner, ensureSameEngine, wrongOwner } from '../provision/owner';
import type { Machine } from '../model/machines/cloud';
import { clusterTag } from '../model/cluster/cluster';
import { extendHistory, priceOf, type Price, type PriceHistory } from '../model/machines/cost';
import type { ClusterError } from '../model/errors';
import { isBilled, machineWord } from '../model/machines/providers';
import type { Provider } from '../ports/provider';
import type { MachineSeen } from './observation';
import type { TrackedCluster } from './tracked';

/** Reads all machines with one list call. A machine that is missing in the list is read by id before it counts as deleted. */
export async function readCloud(
  provider: Provider,
  cluster: TrackedCluster,
  before: readonly MachineSeen[],
  signal: AbortSignal,
): Promise<MachineSeen[]> {
  const now = provider.clock.now();
  const tag = clusterTag(cluster.id);
  const listed = await provider.cloud.listMachinesByTag(tag, signal);
  const known = new Map(before.map((machine) => [machine.id, machine]));
  const see = async (machine: Machine, hasTag: boolean): Promise<MachineSeen> => {
    const last = known.get(machine.id);
    const history = await readPriceHistory(provider, { machine, last, spec: cluster.spec }, signal);
    return { ...toMachineSeen(withOwnAddress(machine, cluster.nodes), hasTag, last, now), ...history };
  };
  const tagged = await Promise.all(listed.map((machine) => see(machine, true)));
  const found = new Map(tagged.map((machine) => [machine.id, machine]));

  const absent = absentIds(cluster, before).filter((id) => !found.has(id));
  const ownerProblem = absent.length > 0 ? await checkOwner(provider, cluster, signal) : undefined;
  for (const id of absent) {
    const machine = await provider.cloud.getMachine(id, signal);
    const last = known.get(id);
    if (machine !== undefined) {
      // The list may be incomplete, so the tags are read from the machine itself.
      found.set(id, await see(machine, machine.tags.includes(tag)));
    } else if (last !== undefined) {
      found.set(id, { goneOn: now, ...last, status: 'gone' });
    } else {
      found.set(id, neverSeen(cluster, id, now));
    }
  }
  // The journal names no team. One visible machine proves that the token is right; if there is none, this is an error.
  if (ownerProblem !== undefined && [...found.values()].every(({ status }) => status === 'gone')) {
    throw ownerProblem;
  }
  const settled = before.filter(({ id, status }) => status === 'gone' && !found.has(id));
  return [...found.values(), ...settled];
}

/** The ids that should be listed. A 404 is final, except while the cluster is being created, where it can mean "not yet". */
function absentIds(cluster: TrackedCluster, before: readonly MachineSeen[]): number[] {
  const ids = new Set([...cluster.nodes.map((node) => node.instanceId), ...before.map((machine) => machine.id)]);
  if (cluster.activity !== 'creating') {
    before.filter(({ status }) => status === 'gone').forEach(({ id }) => ids.delete(id));
  }
  return [...ids];
}

/**
 * Throws if the token belongs to another team, with which every machine would look deleted. If the journal names no team,
 * returns the error for the case that no machine is found.
 */
async function checkOwner(
  provider: Provider,
  cluster: TrackedCluster,
  signal: AbortSignal,
): Promise<ClusterError | undefined> {
  if (cluster.owner === undefined) {
    return undefined;
  }
  await ensureSameEngine(provider, { id: cluster.id, accountUuid: cluster.owner.accountUuid }, signal);
  const account = await provider.cloud.getAccount?.(signal);
  if (account === undefined) return undefined;
  const outcome = compareOwner(cluster.owner, account);
  if (outcome === 'same') {
    return undefined;
  }
  const { name, spec } = cluster;
  const isCertain = outcome === 'another';
  const error = wrongOwner(name, account, {
    ...(isCertain
      ? {}
      : { cause: `The account shows no ${machineWord(spec)} of ${name}, which may belong to another team.` }),
    ...(isBilled(spec) && {
      consequence: `Its ${machineWord(spec)}s ${isCertain ? 'are still' : 'may still be'} billed there.`,
    }),
  });
  if (isCertain) {
    throw error;
  }
  return error;
}

function toMachineSeen(machine: Machine, hasTag: boolean, last: MachineSeen | undefined, now: number): MachineSeen {
  const createdOn = Date.parse(machine.createdAt);
  const activeOn = machine.status !== 'active' ? undefined : last?.status === 'active' ? (last.activeOn ?? now) : now;
  return {
    id: machine.id,
    name: machine.name,
    status: machine.status,
    hasTag,
    tags: machine.tags,
    createdOn: Number.isNaN(createdOn) ? now : createdOn,
    listedOn: now,
    priceHourly: machine.priceHourly ?? 0,
    priceMonthly: machine.priceMonthly ?? 0,
    ...(activeOn === undefined ? {} : { activeOn }),
    ...(machine.publicAddress === undefined ? {} : { publicAddress: machine.publicAddress }),
    ...(machine.privateAddress === undefined ? {} : { privateAddress: machine.privateAddress }),
  };
}

/** A machine in the journal that was deleted before it was ever observed. Its price is unknown. */
function neverSeen(cluster: TrackedCluster, id: number, now: number): MachineSeen {
  const name = cluster.nodes.find((node) => node.instanceId === id)?.name ?? String(id);
  return { id, name, status: 'gone', hasTag: false, createdOn: now, listedOn: now, priceHourly: 0, priceMonthly: 0 };
}

/** After a longer pause, a machine with its last price may have had another size meanwhile. */
const MAX_PAUSE_MS = 3_600_000;

/**
 * The prices that a machine had before its present one. Its actions tell when it was resized, but not to which size. A machine that
 * was never listed began with the size in `spec`.
 */
async function readPriceHistory(
  { cloud, clock }: Provider,
  { machine, last, spec }: { machine: Machine; last: MachineSeen | undefined; spec: TrackedCluster['spec'] },
  signal: AbortSignal,
): Promise<PriceHistory> {
  const { priceHourly, priceMonthly = 0 } = machine;
  if (priceHourly === undefined) return {};
  const from = last?.listedOn ?? Date.parse(machine.createdAt);
  const to = clock.now();
  const isSame = last === undefined ? machine.sizeSlug === spec.sizeSlug : last.priceHourly === machine.priceHourly;
  const history = last?.pastPrices === undefined ? {} : { pastPrices: last.pastPrices };
  if (Number.isNaN(from) || (isSame && to - from < MAX_PAUSE_MS)) return history;
  const orUnknown = (): undefined => {
    signal.throwIfAborted();
    return undefined;
  };
  const resizes = (await cloud.listMachineActions?.(machine.id, signal).catch(orUnknown))
    ?.filter(({ type, status }) => type === 'resize' && status !== 'errored')
    .map(({ completedAt = to }) => Math.min(completedAt, to))
    .filter((at) => at > from);
  // Without a resize, a machine that is listed for the first time was created with its size.
  if (last === undefined && resizes?.length === 0) return history;
  const price = priceOf({ priceHourly, priceMonthly }, 1, spec);
  let before: Price | undefined = last === undefined ? price : priceOf(last, 1, spec);
  if (last === undefined && !isSame) {
    const size = (await cloud.listSizes?.(signal).catch(orUnknown))?.find(({ slug }) => slug === spec.sizeSlug);
    before = size === undefined ? undefined : priceOf(size, 1, spec);
  }
  return extendHistory(history, { from, to, before, after: price, resizes: resizes ?? [] });
}
