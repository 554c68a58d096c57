import { hasWholeSwap } from '../../../core/model/cluster/cluster';
import { ClusterError } from '../../../core/model/errors';
import { isRunning } from '../../../core/model/cluster/units';
import { runCommand } from '../../../core/ssh/command';
import { freeDiskMb } from '../../../core/ssh/freeDisk';
import { lastJournalLines } from '../../../core/ssh/journalctl';
import { nodesInScope, onAnyNode, onEachNode, throwPermanentError, withNode } from '../../../core/ssh/nodes';
import { parseSwaps } from '../../../core/parse/proc';
import { waitForNone } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run, Step } from '../../../core/ports/step';
import { swapUnitOptions } from '../bases/shared/swapUnit';
import { getUnit } from '../clients/anyNode';
import { clientsOf } from '../clients/clients';
import { SWAP_UNIT } from '../model/platformUnits';
import { MIN_DISK_GB } from './diskSize';

/** Creating the file with dd, where fallocate is not supported, takes a minute or two. */
const TIMEOUT_MS = 5 * 60_000;

/** Submits and launches the swap unit. The guide calls this `fleetctl register`, a command that does not exist. */
export const swapStep: Step = {
  id: 'swap',
  title: 'Register swapon.service',

  observe: isSwapLaunched,

  async apply(run) {
    await refuseSmallDisk(run);
    await launch(run);
  },

  noEffect: (run) =>
    new ClusterError(`fleet accepted ${SWAP_UNIT} but did not start it. ${tryAgain(run)}`, {
      code: 'unitFailed',
      remedy: 'tryAgain',
    }),
};

/**
 * Checks swap on every node, in fleet and in the kernel, because fleet reports a global unit as launched even when it
 * fails on a node. The platform needs the swap to start.
 */
export const verifySwapStep: Step = {
  id: 'swapProof',
  title: 'Verify swap on every node',

  observe: async (run) => (await findNodesWithoutSwap(run)).length === 0,

  apply: (run) =>
    waitForNone(run, () => findNodesWithoutSwap(run), {
      timeoutMs: TIMEOUT_MS,
      onTimeout: async ([first]) => ({ message: await describe(run, first) }),
    }),
};

export async function isSwapLaunched(run: Run): Promise<boolean> {
  const unit = await getUnit(run, SWAP_UNIT);
  return unit?.desiredState === 'launched';
}

async function refuseSmallDisk(run: Run): Promise<void> {
  const { sizeSlug, swapSizeMb } = run.journal.data.spec;
  const size = (await run.provider.cloud.listSizes?.(run.signal))?.find(({ slug }) => slug === sizeSlug);
  if (size !== undefined && size.diskGb < MIN_DISK_GB) {
    throw new ClusterError(
      `The disk of ${sizeSlug} is too small: ${size.diskGb} GB, at least ${MIN_DISK_GB} GB needed for ${swapSizeMb} MB of swap, ` +
        `Ceph's journal and the images. Create a cluster with a larger size.`,
      { code: 'diskTooSmall', remedy: 'destroyCluster' },
    );
  }
}

async function launch(run: Run): Promise<void> {
  await onAnyNode(run, async (node) => {
    const { fleet } = clientsOf(run);
    const unit = await fleet.getUnit(node, SWAP_UNIT, run.signal);
    if (unit === undefined) {
      const options = swapUnitOptions(run.journal.data.spec.swapSizeMb);
      await fleet.putUnit(node, { name: SWAP_UNIT, desiredState: 'inactive', options }, run.signal);
    }
    if (unit?.desiredState !== 'launched') {
      await fleet.putUnit(node, { name: SWAP_UNIT, desiredState: 'launched' }, run.signal);
    }
  });
}

interface Missing {
  readonly name: string;
  /** Why the node could not be checked. */
  readonly error?: unknown;
}

/** Nodes on which the unit has not finished or the kernel has less swap than wanted. */
async function findNodesWithoutSwap(run: Run): Promise<Missing[]> {
  const [rows, machines] = await onAnyNode(run, (node) =>
    Promise.all([
      clientsOf(run).fleet.listInstances(node, run.signal),
      clientsOf(run).fleet.listMachines(node, run.signal),
    ]),
  );
  const done = rows.filter((row) => row.name === SWAP_UNIT && isRunning(row));
  const addresses = new Set(
    machines.filter(({ id }) => done.some(({ machineId }) => machineId === id)).map(({ primaryIp }) => primaryIp),
  );
  const swaps = await onEachNode(run, async (node) => await hasSwap(run, node));
  throwPermanentError(swaps);
  const nodes = nodesInScope(run);
  const missing = nodes.flatMap(({ name, privateAddress }): Missing[] => {
    const outcome = swaps.find((candidate) => candidate.name === name);
    if (outcome !== undefined && 'error' in outcome) return [{ name, error: outcome.error }];
    return outcome?.value === true && addresses.has(privateAddress ?? '') ? [] : [{ name }];
  });
  run.report(`Swap is active on ${nodes.length - missing.length} of ${nodes.length} nodes`);
  return missing;
}

const KB_PER_MB = 1_024;

export async function hasSwap(run: Run, node: NodeConnection): Promise<boolean> {
  const swaps = parseSwaps(await runCommand(node, ['cat', '/proc/swaps'], { signal: run.signal, timeoutMs: 15_000 }));
  const totalKb = swaps.reduce((sum, { sizeKb }) => sum + sizeKb, 0);
  return hasWholeSwap(run.journal.data.spec, totalKb / KB_PER_MB);
}

async function describe(run: Run, missing: Missing | undefined): Promise<string> {
  if (missing === undefined) {
    return `Swap could not be verified on every node. ${tryAgain(run)}`;
  }
  const { name, error } = missing;
  if (error instanceof Error) {
    return `Could not check swap on ${name}: ${error.message} ${tryAgain(run)}`;
  }
  const reasons = await withNode(run, name, async (node) => [
    ...(await describeMissingSpace(run, node)),
    ...(await lastJournalLines(node, SWAP_UNIT)),
  ]).catch(() => [`${name} does not answer on SSH.`]);
  const why = reasons.length > 0 ? `: ${reasons.join(' | ')}` : '.';
  return `${SWAP_UNIT} did not activate swap on ${name}${why} ${tryAgain(run)}`;
}

/** Checked separately: on a full disk etcd can't write, so fleet does not start the unit and there is no log. */
async function describeMissingSpace(run: Run, node: NodeConnection): Promise<string[]> {
  const { swapSizeMb } = run.journal.data.spec;
  const freeMb = (await freeDiskMb(node, run.signal)) ?? swapSizeMb;
  return freeMb < swapSizeMb
    ? [`not enough disk space, ${freeMb} MB free, ${swapSizeMb} MB needed for the swap file.`]
    : [];
}
