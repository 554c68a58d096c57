import { DATABASE_NODE_MB } from '../defaults/database';
import type { OperatorParts } from '../operations/operatorParts';
import { redisNodeMb } from '../model/data/redis';
import { sizesIn, type Size } from '../model/machines/cloud';
import { invalidInput } from '../model/errors';
import { formatMb, joinNames } from '../model/format';
import { machineWord } from '../model/machines/providers';
import type { OperationContext } from '../model/cluster/requests';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { runPlan } from '../steps/runPlan';
import { RESIZE_COMMAND } from '../steps/tryAgain';
import { untilDestroyed } from '../steps/runningOperations';
import type { NodeUpdates } from '../ports/nodes';
import type { Platform, PlatformRun } from '../ports/platform';
import { record, unverified, type Run, type Step } from '../ports/step';
import { readMemberStatus } from '../provision/memberStatus';
import { machineOf, powerPlan } from '../provision/powerSteps';
import { refusePartlyDeleted } from '../provision/partlyDeleted';
import { moveAway } from '../reservedIp/moveReservedIp';
import { resizeMachine, shutDown, waitUntilUnlocked } from './resizeMachine';
import { checkUpdate, ensureSpare, orderNodes } from './rollingChange';

export interface SizeOffer {
  readonly size: Size;
  /** The nodes that have another size, or whose resize was interrupted. */
  readonly nodes: readonly string[];
  /** Why the cluster can't have this size. */
  readonly refusal: string | undefined;
}

export type ResizeOperations = ReturnType<typeof createResizeOperations>;

export function createResizeOperations(parts: OperatorParts) {
  const { runner, deps } = parts;

  async function listSizes(run: PlatformRun): Promise<SizeOffer[]> {
    const { cloud } = run.provider;
    const { spec, nodes, resizingNode } = run.journal.data;
    if (cloud.resizeMachine === undefined) throw invalidInput(`The extension can't resize ${machineWord(spec)}s.`);
    checkUpdate(run.journal.data, run.platform);
    const machines = await Promise.all(nodes.map(async ({ name }) => ({ ...(await machineOf(run, name)), name })));
    const diskGb = Math.max(run.platform.planning.minDiskGb, ...machines.map((machine) => machine.diskGb ?? 0));
    const nodeMb = parts.snapshotOf(run.clusterId).database === undefined ? 0 : DATABASE_NODE_MB;
    const findRefusal = (size: Size): string | undefined => {
      if (size.memoryMb < nodeMb)
        return `${size.slug} is too small: the cluster's databases need nodes with ${formatMb(nodeMb)} of memory.`;
      const neededMb = redisNodeMb(parts.snapshotOf(run.clusterId));
      if (size.memoryMb < neededMb)
        return `${size.slug} is too small: the Redis of the apps needs nodes with ${formatMb(neededMb)} of memory.`;
      if (size.diskGb < diskGb)
        return `${size.slug} has a disk of ${size.diskGb} GB, and a node's disk of ${diskGb} GB can't shrink.`;
      return run.platform.planning.checkSize(size, spec).find(({ isWarning }) => !isWarning)?.message;
    };
    return sizesIn((await cloud.listSizes?.(run.signal)) ?? [], spec.regionSlug)
      .filter(({ isAvailable }) => isAvailable)
      .sort((a, b) => a.priceMonthly - b.priceMonthly)
      .map((size) => ({
        size,
        nodes: machines.flatMap(({ name, sizeSlug }) => (sizeSlug !== size.slug || name === resizingNode ? name : [])),
        refusal: findRefusal(size),
      }));
  }

  async function ensureOffered(run: PlatformRun, sizeSlug: string): Promise<void> {
    const offers = await listSizes(run);
    const chosen = offers.find(({ size }) => size.slug === sizeSlug);
    const problem =
      chosen === undefined
        ? `The cluster's region has no size ${JSON.stringify(sizeSlug.slice(0, 60))}.`
        : chosen.refusal;
    const possible = offers.flatMap(({ size, refusal }) => (refusal === undefined ? size.slug : []));
    if (problem !== undefined) throw invalidInput(`${problem} Choose one of: ${joinNames(possible)}.`);
  }

  return {
    /** The sizes of the cluster's region, cheapest first. */
    listSizes: async (clusterId: string, signal: AbortSignal) => await listSizes(await runner.open(clusterId, signal)),
    /** Drains and resizes one node at a time. The disks keep their size. The same call continues an interrupted one. */
    async resize(clusterId: string, sizeSlug: string, context: OperationContext): Promise<ClusterSnapshot> {
      await deps.observer.refresh(clusterId);
      const leader = parts.snapshotOf(clusterId).nodes.find((node) => node.vote === 'leader')?.name;
      await runner
        .run({
          clusterId,
          context,
          activity: 'working',
          command: RESIZE_COMMAND,
          needsQuorum: true,
          changesNodes: true,
          async before(run) {
            await refusePartlyDeleted(run);
            await ensureOffered(run, sizeSlug);
          },
          steps({ data }, platform) {
            const resize = { sizeSlug, platform, updates: checkUpdate(data, platform) };
            return [beginStep(resize), ...orderNodes(data, leader).map((name) => nodeStep(name, resize))];
          },
        })
        .finally(() => deps.observer.refresh(clusterId));
      return parts.snapshotOf(clusterId);
    },
  };
}

interface Resize {
  readonly sizeSlug: string;
  readonly platform: Platform;
  readonly updates: NodeUpdates;
}

/** Powers on the node that was shut down for a resize, whatever size it has now. */
async function bringBack(run: Run, { platform, updates }: Resize): Promise<void> {
  const name = run.journal.data.resizingNode;
  if (name === undefined) return;
  if (run.journal.data.nodes.some((node) => node.name === name)) {
    await waitUntilUnlocked(run, name);
    const steps = powerPlan(name, 'power_on', () => Promise.resolve(), platform.setup);
    await runPlan(steps, run, { ownsSteps: false, onProgress: (step) => run.report(step) });
    await updates.waitUntilServing(run, name);
  }
  await run.journal.change((journal) => delete journal.resizingNode);
}

const beginStep = (resize: Resize): Step => ({
  id: 'resize.begin',
  title: 'Check the nodes',
  observe: () => Promise.resolve(false),
  async apply(run) {
    await bringBack(run, resize);
    const { inQuorum } = await readMemberStatus(run);
    const down = run.journal.data.nodes.flatMap(({ name }) => (inQuorum.includes(name) ? [] : name));
    if (down.length > 0)
      throw invalidInput(`All nodes must be up for a resize. Power on or replace ${joinNames(down)} first.`, 'refresh');
    await resize.updates.prepare(run);
  },
  verify: unverified, // It only checks and prepares.
});

async function resizeNode(run: Run, name: string, resize: Resize): Promise<void> {
  ensureSpare(await readMemberStatus(run), name);
  await resize.updates.whileDrained(run, name, async (ensureDrained) => {
    await moveAway(run, name);
    await ensureDrained();
    ensureSpare(await readMemberStatus(run), name);
    run.signal.throwIfAborted();
    // Neither a cancel nor a refusal may leave the node powered off.
    const toEnd = untilDestroyed(run);
    await record(run, { resizingNode: name });
    try {
      run.report('Shutting down');
      await shutDown(toEnd, name);
      run.report(`Changing the size to ${resize.sizeSlug}`);
      await resizeMachine(toEnd, name, resize.sizeSlug);
    } finally {
      await bringBack(toEnd, resize);
    }
  });
}

const nodeStep = (name: string, resize: Resize): Step => ({
  id: `resize.${name}`,
  title: `Resize ${name}`,
  observe: () => Promise.resolve(false),
  async apply(run) {
    const { sizeSlug } = resize;
    await bringBack(run, resize);
    if ((await machineOf(run, name)).sizeSlug !== sizeSlug) await resizeNode(run, name, resize);
    // New nodes get the size as soon as the provider has granted it once.
    await record(run, { spec: { ...run.journal.data.spec, sizeSlug } });
  },
  verify: unverified, // `apply` has waited for the size and for the node's return.
});
