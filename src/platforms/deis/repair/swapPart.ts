import { onEachNode } from '../../../core/ssh/nodes';
import { activeState, systemctl } from '../../../core/ssh/systemctl';
import { waitFor } from '../../../core/steps/poll';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Part } from '../../../core/ports/nodes';
import { verifyStep, type Run } from '../../../core/ports/step';
import { hasSwapUnit } from '../bases/shared/swapUnit';
import { SWAP_UNIT } from '../model/platformUnits';
import { hasSwap, isSwapLaunched, swapStep } from '../setup/swapStep';

/** Without fallocate, creating the swap file takes a minute or two. */
const TIMEOUT_MS = 5 * 60_000;

/** Checks swapon.service in fleet, and the swap on each node that answers. */
export const swapPart: Part = {
  id: 'swap',
  title: 'Restore swap',
  needsQuorum: true,

  async find(run) {
    if (!hasSwapUnit(run.journal.data.spec)) {
      return { missing: [], left: [] };
    }
    const isLaunched = await isSwapLaunched(run);
    // The user has yet to take this step.
    if (!isLaunched && run.journal.data.spec.stepByStep === true) return { missing: [], left: [] };
    const { problems, unreachable } = await checkNodes(run);
    return {
      missing: [
        ...(isLaunched ? [] : [`${SWAP_UNIT} in fleet`]),
        // If the unit is missing in fleet, it runs on no node: that is reported once.
        ...problems.flatMap(({ node, kind }) =>
          kind === 'swap'
            ? [`swap on ${node}`]
            : isLaunched
              ? [`${SWAP_UNIT} on ${node}, which was stopped there`]
              : [],
        ),
      ],
      left: unreachable.map((node) => `Can't check swap on ${node}: it does not answer.`),
    };
  },

  async restore(run) {
    if (!(await swapStep.observe(run))) {
      await swapStep.apply(run);
      await verifyStep(swapStep, run);
    }
    let missing: readonly string[] = [];
    const isRestored = async (): Promise<boolean> => {
      missing = (await checkNodes(run)).problems.map(({ node }) => node);
      if (missing.length === 0) return true;
      run.report(`no swap on ${missing.join(', ')}`);
      await onEachNode({ ...run, scope: missing }, (node) => restartSwapUnit(run, node));
      return false;
    };
    const message = (): string =>
      `${SWAP_UNIT} did not activate swap on ${missing.join(', ')}. Check its journal there: the disk may be full.`;
    await waitFor(run, isRestored, { timeoutMs: TIMEOUT_MS, firstWaitMs: 2_000, message, remedy: 'showLog' });
  },
};

interface MissingSwap {
  readonly node: string;
  /** `swap`: the kernel has no swap. `unit`: it has, but the unit that activates swap at boot is stopped. */
  readonly kind: 'swap' | 'unit';
}

async function checkNodes(
  run: Run,
): Promise<{ readonly problems: readonly MissingSwap[]; readonly unreachable: readonly string[] }> {
  const outcomes = await onEachNode(run, async (node): Promise<MissingSwap['kind'] | undefined> => {
    if (!(await hasSwap(run, node))) return 'swap';
    return (await activeState(node, SWAP_UNIT, run.signal)) === 'active' ? undefined : 'unit';
  });
  return {
    problems: outcomes.flatMap((outcome) =>
      'value' in outcome && outcome.value !== undefined ? [{ node: outcome.name, kind: outcome.value }] : [],
    ),
    unreachable: outcomes.flatMap((outcome) => ('error' in outcome ? [outcome.name] : [])),
  };
}

/** Restarts the unit, which stays `active` after `swapoff`. A unit that is just starting is left alone. */
async function restartSwapUnit(run: Run, node: NodeConnection): Promise<void> {
  if ((await activeState(node, SWAP_UNIT, run.signal)) !== 'activating') {
    await node.exec(systemctl.restart(SWAP_UNIT), { signal: run.signal });
  }
}
