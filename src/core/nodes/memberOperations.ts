import { MAX_NODES, MIN_NODES } from '../defaults/nodes';
import { rememberOtherIps, findUnassigned } from '../reservedIp/deleteReservedIp';
import type { OperatorParts } from '../operations/operatorParts';
import { dnsChoiceOf } from '../dns/appNames';
import { findNamesakes } from '../provision/machines';
import { explained } from '../provision/explain';
import { refusePartlyDeleted } from '../provision/partlyDeleted';
import { describeBusyCluster } from '../model/cluster/access';
import { priceOf, type Price } from '../model/machines/cost';
import { describeUnfinished } from '../model/cluster/describeChange';
import { ClusterError, invalidInput, notFound } from '../model/errors';
import { capitalize } from '../model/format';
import type { Journal, NodeChange } from '../model/cluster/journal';
import { nodeName } from '../model/cluster/names';
import type { OperationContext, PlanPreview } from '../model/cluster/requests';
import { describeOtherIps } from '../model/cluster/reservedIp';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { nodeNamed } from '../ssh/nodes';
import { readDomain } from '../ssh/readDomain';
import type { WantedChange } from '../ports/nodes';
import type { Platform } from '../ports/platform';
import type { Run } from '../ports/step';
import { changePlan, hasLostNewMachine, undoEmptyAdd } from './changeSteps';
import { forecastVotes } from './forecastVotes';
import type { ServerLogin } from '../model/machines/serverLogin';
import { needsDns, machineWord } from '../model/machines/providers';
import { renderNewServerPlan } from '../preflight/serversPlan';
import { checkNewServer } from '../servers/checkServers';
import { duringMaintenance } from '../alerts/maintenance';

export type NodeVerb = NodeChange['verb'];

/** The effects of a node change, shown before it begins. */
export interface NodeChangeForecast {
  /** For Add Node: the name of the new node. */
  readonly node: string;
  /** Why the change is not possible, although the cluster has quorum. */
  readonly refusal?: string;
  /** "4 … members need 3 for a majority, so 1 may fail." */
  readonly sentence: string;
  /** The price of one machine; absent if its size is no longer sold. */
  readonly price?: Price;
  readonly routersLost: number;
  /** Machines that were made by hand with the node's name and the cluster's tag. The change deletes them. */
  readonly namesakeIds?: readonly number[];
}

export interface NodeChangeResult {
  readonly cluster: ClusterSnapshot;
  readonly node: string;
  /** What the user has to do, because DNS names still point to the old address. */
  readonly advice?: MovedNode;
  /** What the change has left, on the user's server or in the account, with what to do. */
  readonly notes?: readonly string[];
}

/** Changes the nodes of a running cluster. An interrupted change is continued by the same call or by `Operator.resume`. */
export type MemberOperations = ReturnType<typeof createMemberOperations>;

export function createMemberOperations(parts: OperatorParts) {
  const { deps, clusterStore, runner } = parts;

  async function change(
    clusterId: string,
    { title, choose }: { title: string; choose: (journal: Journal, platform: Platform) => WantedChange },
    context: OperationContext,
    server?: ServerLogin,
  ): Promise<NodeChangeResult> {
    const notes: string[] = [];
    let wanted: WantedChange | undefined;
    let oldAddress: string | undefined;
    const isLost = await hasLostNewMachine(await runner.open(clusterId, context.signal));
    await runner.run({
      clusterId,
      title,
      activity: 'working',
      context,
      needsQuorum: true,
      changesNodes: true,
      steps: ({ data }, platform) => {
        const { verb, node } = choose(data, platform);
        wanted = { verb: verb === 'add' && isLost ? 'replace' : verb, node };
        oldAddress =
          data.nodeChange?.leaving?.publicAddress ?? data.nodes.find(({ name }) => name === node)?.publicAddress;
        return changePlan(wanted, data.spec, platform, { server, onLeft: (note) => notes.push(note) });
      },
      async before(run) {
        await refusePartlyDeleted(run);
        if (wanted?.verb !== 'add') await rememberOtherIps(run);
      },
      // A new node has no copy of the database at first.
      around: (run, work) => duringMaintenance(parts, run, [], work),
      correctRecords: async (run) => (await run.platform.members.correctRecords?.(run)) === true,
      async onFailure({ journal }, error) {
        // The account does not allow the machine, so Resume Setup could not finish the change.
        const isRefused = ClusterError.is(error, 'cloudRefused') && journal.data.machinesRequestedAt === undefined;
        if (isRefused) await journal.change(undoEmptyAdd);
      },
    });
    await deps.observer.refresh(clusterId);
    const node = wanted?.node ?? '';
    const run = await runner.open(clusterId, context.signal);
    const advice = oldAddress === undefined ? undefined : await adviseOnAddress(run, node, oldAddress);
    const ips = await findUnassigned(run.provider.cloud, run.journal.data.otherReservedIps ?? [], run.signal);
    if (ips.length > 0) notes.push(describeOtherIps(ips, run.journal.data.spec));
    return {
      cluster: parts.snapshotOf(clusterId),
      node,
      ...(advice && { advice }),
      ...(notes.length > 0 && { notes }),
    };
  }

  return {
    async forecast(
      clusterId: string,
      verb: NodeVerb,
      nodeName?: string,
      signal: AbortSignal = new AbortController().signal,
    ): Promise<NodeChangeForecast> {
      const work = await runner.catchUp(clusterId, signal);
      if (work !== undefined) throw new ClusterError(describeBusyCluster(work), { code: 'locked', remedy: 'refresh' });
      await deps.observer.refresh(clusterId);
      const run = await runner.open(clusterId, signal);
      const { members, consensus } = run.platform;
      const data = withoutEmptyAdd(run.journal.data, nodeName);
      const wanted = checkChange(data, run.platform, verb, nodeName);
      const { node } = wanted;
      const recorded = verb === 'add' ? undefined : data.nodes.find(({ name }) => name === node);
      const { votes, routersLost } = await explained(
        run,
        members.forecast?.(run, wanted, parts.snapshotOf(clusterId)) ??
          members.countVotes(run, recorded ?? { name: node }).then((counted) => ({ votes: counted, routersLost: 0 })),
      );
      const { refusal, sentence } = forecastVotes(consensus, verb, votes);
      const size = (await run.provider.cloud.listSizes?.(signal))?.find(({ slug }) => slug === data.spec.sizeSlug);
      const namesakeIds = recorded === undefined ? [] : await findNamesakes(run, recorded);
      const loss = recorded && (await members.warnOfLoss?.(run, node));
      return {
        node,
        sentence: loss === undefined ? sentence : `${sentence} ${loss}`,
        ...(namesakeIds.length === 0 ? {} : { namesakeIds }),
        routersLost,
        // An interrupted change was checked when it began.
        ...(refusal === undefined || data.nodeChange?.verb === verb ? {} : { refusal }),
        ...(size === undefined ? {} : { price: priceOf(size, 1, run.journal.data.spec) }),
      };
    },

    /** Replaces a deleted, rebuilt or unreachable node by a new machine with the same name. The rest of the old one is deleted. */
    replace: (clusterId: string, nodeName: string, context: OperationContext, server?: ServerLogin) =>
      change(clusterId, requestOf('replace', nodeName), context, server),
    /** On servers of the user, `replace` and `add` need a `server`, unless they continue an interrupted change. */
    add: (clusterId: string, context: OperationContext, server?: ServerLogin) =>
      change(clusterId, requestOf('add'), context, server),
    remove: (clusterId: string, nodeName: string, context: OperationContext) =>
      change(clusterId, requestOf('remove', nodeName), context),

    /** Checks such a server, and lists what would be changed on it. */
    async previewServer(
      clusterId: string,
      server: ServerLogin,
      replacedNode: string | undefined,
      { signal }: OperationContext,
    ): Promise<Pick<PlanPreview, 'obstacles' | 'markdown'>> {
      const checked = await checkNewServer(await runner.open(clusterId, signal), server, replacedNode);
      return { obstacles: checked.obstacles, markdown: renderNewServerPlan(checked) };
    },

    /** Finishes an interrupted change. Resolves with false if there was none. */
    async finish(clusterId: string, context: OperationContext): Promise<boolean> {
      const { nodeChange } = (await clusterStore.open(clusterId)).data;
      if (nodeChange === undefined) return false;
      const choose = ({ nodeChange: current }: Journal): WantedChange => {
        if (current === undefined)
          throw invalidInput(`The change of ${nodeChange.node} has just been finished elsewhere.`);
        return { verb: current.verb, node: current.node };
      };
      const { title } = requestOf(nodeChange.verb, nodeChange.node);
      for (const note of (await change(clusterId, { title, choose }, context)).notes ?? []) context.onLeft?.(note);
      return true;
    },
  };
}

const requestOf = (verb: NodeVerb, nodeName?: string) => ({
  title: `${capitalize(verb)} Node${nodeName === undefined ? '' : ` for ${nodeName.slice(0, 100)}`}`,
  choose: (journal: Journal, platform: Platform) => checkChange(journal, platform, verb, nodeName),
});

/** An Add Node that has created no machine does not count, unless the change is for its node. */
function withoutEmptyAdd(journal: Readonly<Journal>, nodeName?: string): Journal {
  const copy = structuredClone(journal);
  if (journal.nodeChange?.node !== nodeName) undoEmptyAdd(copy);
  return copy;
}

/** Determines the node of the change. @throws ClusterError if the cluster does not allow the change */
function checkChange(saved: Journal, platform: Platform, verb: NodeVerb, nodeName?: string): WantedChange {
  const journal = withoutEmptyAdd(saved, nodeName);
  const { nodes, nodeChange, isFormed } = journal;
  if (isFormed !== true) {
    throw invalidInput(
      `The setup of the cluster is not finished. Run Resume Setup, which creates missing ${machineWord(journal.spec)}s.`,
      'resumeSetup',
    );
  }
  const isAdding = verb === 'add' && nodeChange?.verb === 'add';
  const node = isAdding ? nodeChange.node : (nodeName ?? nextName(journal));
  if (nodeChange !== undefined && nodeChange.node !== node) {
    throw invalidInput(describeUnfinished(nodeChange), 'resumeSetup');
  }
  if (verb !== 'add' && !nodes.some(({ name }) => name === node)) {
    throw notFound(`The cluster has no node ${node}.`, 'refresh');
  }
  const isUnderWay = nodeChange?.verb === verb;
  if (!isUnderWay && verb === 'add' && nodes.length >= MAX_NODES) {
    throw invalidInput(
      `The cluster already has ${nodes.length} nodes. More than ${MAX_NODES} would slow down ${platform.consensus}.`,
    );
  }
  if (!isUnderWay && verb === 'remove' && nodes.length <= MIN_NODES) {
    throw invalidInput(
      `${platform.members.minimumRule}, and this cluster has ${nodes.length}. Replace the node, or add another one first.`,
      'replaceNode',
    );
  }
  return { verb, node };
}

/** `<prefix>-N` with the smallest free N. */
function nextName({ spec, nodes }: Journal): string {
  const taken = new Set(nodes.map(({ name }) => name));
  let number = 1;
  while (taken.has(nodeName(spec.prefix, number))) number += 1;
  return nodeName(spec.prefix, number);
}

/** A node that has a new public address, or that was removed. */
interface MovedNode {
  readonly oldAddress: string;
  /** Absent if the node was removed. */
  readonly newAddress?: string;
  /** True if the platform's domain points to the old address, so that apps can't be reached by name. */
  readonly isDomainDead: boolean;
  readonly sentence: string;
}

/** Undefined if there is no platform, or if no DNS name points to the old address. */
async function adviseOnAddress(run: Run, name: string, oldAddress: string): Promise<MovedNode | undefined> {
  if (!needsDns(run.journal.data.spec)) return undefined;
  const exists = run.journal.data.nodes.some((node) => node.name === name);
  const newAddress = exists ? nodeNamed(run, name).publicAddress : undefined;
  const domain = (await readDomain(run).catch(() => undefined)) ?? run.journal.data.domain;
  if (domain === undefined || newAddress === oldAddress) {
    return undefined;
  }
  // Whole numbers only: a reserved IP that ends in 25 is not the node's that ends in 2.
  const isDomainDead = `-${domain}-`.replaceAll('.', '-').includes(`-${oldAddress.replaceAll('.', '-')}-`);
  const moved = { oldAddress, isDomainDead, ...(newAddress === undefined ? {} : { newAddress }) };
  if (isDomainDead) {
    return {
      ...moved,
      sentence: `Apps can't be reached by name: the platform's domain ${domain} points to the old address of ${name}. Run Configure Platform and choose another domain.`,
    };
  }
  if (dnsChoiceOf(run.journal.data, domain).kind !== 'own') {
    return undefined; // The domain points to another node, or its records have been updated.
  }
  const change = newAddress === undefined ? `remove ${oldAddress}` : `replace ${oldAddress} with ${newAddress}`;
  return { ...moved, sentence: `If ${domain} has DNS records for ${name}, ${change} there.` };
}
