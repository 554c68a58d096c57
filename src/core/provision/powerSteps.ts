import type { Machine, MachineActionType } from '../model/machines/cloud';
import { ClusterError, messageOf, notFound } from '../model/errors';
import { quorumSize } from '../model/quorum';
import type { PowerVerb } from '../model/cluster/requests';
import { hasOwnKernel, machineWord, vendorWord } from '../model/machines/providers';
import { ensureSameEngine } from './owner';
import { runCommand } from '../ssh/command';
import { nodeNamed, withNode } from '../ssh/nodes';
import { waitFor, waitForValue } from '../steps/poll';
import { Stopwatch } from '../steps/stopwatch';
import { offers } from '../ports/cloud';
import type { NodeConnection } from '../ports/nodeConnection';
import type { PlatformSetup } from '../ports/platform';
import { unverified, type Run, type Step } from '../ports/step';
import { effect } from './account';
import { readMemberStatus } from './memberStatus';
import { noticeLostQuorum } from './explain';

const ACTION_MS = 5 * 60_000;
/** Includes booting, sshd, the vote, and a scheduler that may need another minute after that. */
const RETURN_MS = 10 * 60_000;
/** A node that still answers after this time has not got the request to reboot. Stopping its containers takes a minute or two. */
const LOST_REQUEST_MS = 4 * 60_000;

/** Called right before a node is powered off or rebooted. Rejects to prevent it. */
export type Guard = (run: Run) => Promise<void>;

/**
 * Powers a node on or off, or reboots it. After power on and reboot, waits until the node is a healthy member again, or until
 * only other nodes are missing.
 */
export function powerPlan(nodeName: string, verb: PowerVerb, guard: Guard, { afterBoot }: PlatformSetup): Step[] {
  switch (verb) {
    case 'power_off':
      return [actionStep(nodeName, 'power_off', guard)];
    case 'power_on':
      return [actionStep(nodeName, 'power_on'), ...returnSteps(nodeName, afterBoot)];
    case 'reboot':
      return [rebootStep(nodeName, guard), ...returnSteps(nodeName, afterBoot)];
  }
}

function instanceIdOf(run: Run, nodeName: string): number {
  const { instanceId } = nodeNamed(run, nodeName);
  if (instanceId === undefined) {
    throw notFound(`${nodeName} has no ${machineWord(run.journal.data.spec)} yet.`, 'tryAgain');
  }
  return instanceId;
}

export async function machineOf(run: Run, nodeName: string): Promise<Machine> {
  const machine = await run.provider.cloud.getMachine(instanceIdOf(run, nodeName), run.signal);
  if (machine === undefined) {
    await ensureSameEngine(run.provider, run.journal.data, run.signal);
    throw deleted(run, nodeName);
  }
  return machine;
}

const statusOf = async (run: Run, nodeName: string): Promise<string> => (await machineOf(run, nodeName)).status;

const deleted = (run: Run, nodeName: string, cause?: unknown): ClusterError =>
  new ClusterError(`The ${machineWord(run.journal.data.spec)} of ${nodeName} no longer exists. Run Replace Node.`, {
    code: 'notFound',
    remedy: 'replaceNode',
    cause,
  });

/** `power_off` becomes `power off`. */
const verbOf = (type: MachineActionType): string => type.replaceAll('_', ' ');

/** Requests the action, waits until the API reports it as completed, and drops the connection to the node. */
async function performAction(run: Run, nodeName: string, type: MachineActionType): Promise<void> {
  const { cloud, nodes } = run.provider;
  const instanceId = instanceIdOf(run, nodeName);
  const begun = await effect(run, (signal) => cloud.actOnMachine(instanceId, type, signal)).catch((error: unknown) => {
    throw ClusterError.is(error, 'notFound') ? deleted(run, nodeName, error) : error;
  });
  const isCompleted = async (): Promise<boolean> => {
    const action = offers(cloud, 'actions') ? await cloud.getAction(begun.id, run.signal) : begun;
    if (action?.status === 'errored') {
      throw new ClusterError(
        `${vendorWord(run.journal.data.spec)} could not ${verbOf(type)} ${nodeName}. Refresh, then try again.`,
        {
          code: 'cloudRefused',
          remedy: 'refresh',
        },
      );
    }
    return action?.status === 'completed';
  };
  await waitFor(run, isCompleted, {
    timeoutMs: ACTION_MS,
    message: `${vendorWord(run.journal.data.spec)} did not ${verbOf(type)} ${nodeName} within 5 minutes. Refresh, then try again.`,
    remedy: 'refresh',
  });
  nodes.forget(run.clusterId, nodeName);
}

/** Does nothing if the machine is off or deleted. */
export async function ensurePoweredOff(run: Run, nodeName: string): Promise<void> {
  const machine = await run.provider.cloud.getMachine(instanceIdOf(run, nodeName), run.signal);
  if (machine !== undefined && machine.status !== 'off') await setPower(run, nodeName, 'power_off');
}

/** Quotes what the API said to a request whose outcome was unknown, and which has had no effect. */
export function describeCause(unknown: ClusterError | undefined): string {
  if (unknown === undefined) return '';
  return unknown.cause === undefined ? ` (${unknown.message})` : `, because ${messageOf(unknown.cause)}`;
}

const hadNoEffect = (run: Run, verb: string, nodeName: string, unknown: ClusterError): ClusterError =>
  new ClusterError(
    `${vendorWord(run.journal.data.spec)} did not ${verb} ${nodeName}${describeCause(unknown)}. Try again later.`,
    { code: 'outcomeUnknown', remedy: 'refresh', cause: unknown },
  );

const STATUS = { power_off: 'off', power_on: 'active' } as const;

/**
 * Powers the node on or off, and waits for its status. When the reply was lost, the request may have had no effect. It is sent again
 * only after a minute, because the vendor refuses a second one while the first takes effect.
 */
async function setPower(run: Run, nodeName: string, type: keyof typeof STATUS): Promise<void> {
  let unknown: ClusterError | undefined;
  await performAction(run, nodeName, type).catch((error: unknown) => {
    if (!ClusterError.is(error, 'outcomeUnknown')) throw error;
    unknown = error;
    run.log.warn(`${run.clusterId}: ${error.message}`);
    run.provider.nodes.forget(run.clusterId, nodeName);
  });
  await waitFor(run, async () => (await statusOf(run, nodeName)) === STATUS[type], {
    timeoutMs: 60_000,
    message: async () =>
      `${vendorWord(run.journal.data.spec)} was asked to ${verbOf(type)} ${nodeName}, but a minute later its status is still "${await statusOf(run, nodeName)}". Refresh, then try again.`,
    remedy: 'refresh',
  }).catch((error: unknown) => {
    // Temporary, so the step looks at the status and sends the request again.
    throw unknown !== undefined && ClusterError.is(error, 'timedOut')
      ? hadNoEffect(run, verbOf(type), nodeName, unknown)
      : error;
  });
}

export const actionStep = (nodeName: string, type: keyof typeof STATUS, guard?: Guard): Step => ({
  id: type,
  title: `${type === 'power_off' ? 'Power off' : 'Power on'} ${nodeName}`,
  observe: async (run) => (await statusOf(run, nodeName)) === STATUS[type],
  async apply(run) {
    await run.notePower?.(nodeName, type === 'power_on', run.signal);
    run.signal.throwIfAborted();
    await guard?.(run);
    await setPower(run, nodeName, type);
  },
  verify: unverified, // `setPower` has waited for the status, which another window may change at once.
});

const readBootId = async (run: Run, node: NodeConnection): Promise<string> =>
  (await runCommand(node, ['cat', '/proc/sys/kernel/random/boot_id'], { signal: run.signal })).trim();

/** Done when the boot ID of the node has changed. The reboot is requested only once, even when its reply was lost. */
function rebootStep(nodeName: string, guard: Guard): Step {
  let before: string | undefined;
  let isRequested = false;
  let unknown: ClusterError | undefined;
  return {
    id: 'reboot',
    title: `Reboot ${nodeName}`,
    async observe(run) {
      const now = await withNode(run, nodeName, (node) => readBootId(run, node)).catch((error: unknown) => {
        run.signal.throwIfAborted();
        run.log.debug(`Can't read the boot ID of ${nodeName}: ${String(error)}`);
        return undefined;
      });
      // A container has the boot ID of the computer. Its restart is over when the request ends.
      if (hasOwnKernel(run.journal.data.spec)) before ??= now;
      return isRequested && now !== undefined && now !== before;
    },
    async apply(run) {
      if (!isRequested) {
        await guard(run);
        isRequested = true;
        await performAction(run, nodeName, 'reboot').catch((error: unknown) => {
          // The API did not take the request, so it has to be sent again.
          if (ClusterError.is(error, 'cloudUnavailable', 'rateLimited')) isRequested = false;
          unknown = ClusterError.is(error, 'outcomeUnknown') ? error : undefined;
          throw error;
        });
      }
    },
    async verify(run) {
      run.provider.nodes.forget(run.clusterId, nodeName);
      const stopwatch = new Stopwatch(run.provider.clock);
      const probe = async (): Promise<boolean | undefined> => {
        const now = await withNode(run, nodeName, (node) => readBootId(run, node));
        // Without an earlier boot ID, an answer is enough.
        if (before === undefined || now !== before) return true;
        return unknown !== undefined && stopwatch.elapsedMs >= LOST_REQUEST_MS ? false : undefined;
      };
      const hasRebooted = await waitForValue(run, probe, {
        timeoutMs: RETURN_MS,
        message: `${nodeName} did not reboot within 10 minutes. Refresh to see its status.`,
        remedy: 'refresh',
      });
      if (!hasRebooted && unknown !== undefined) {
        isRequested = false; // Temporary, so the request is sent again.
        throw hadNoEffect(run, 'reboot', nodeName, unknown);
      }
    },
  };
}

/**
 * Waits until a node is reachable, votes, and meets the platform's other conditions. If too many other nodes are down for a quorum,
 * it is enough that its member answers, so that the user can power on the next node.
 */
function returnSteps(nodeName: string, { votes, withQuorum }: PlatformSetup['afterBoot']): Step[] {
  let isQuorumPossible = true;
  const canHaveQuorum = (): boolean => isQuorumPossible;
  return [
    waitStep('ssh', `Wait for ${nodeName} on SSH`, (run) => withNode(run, nodeName, (node) => answers(node, run))),
    waitStep(votes.id, votes.title(nodeName), async (run) => {
      isQuorumPossible = true;
      if (await votes.holds(run, nodeName)) return true;
      const { answering, inQuorum, members } = await readMemberStatus(run);
      isQuorumPossible = inQuorum.length > 0 || answering.length >= quorumSize(members);
      return !isQuorumPossible && answering.includes(nodeName);
    }),
    ...withQuorum.map((each) =>
      waitStep(each.id, each.title(nodeName), (run) => each.holds(run, nodeName), canHaveQuorum),
    ),
  ];
}

const answers = async (node: NodeConnection, run: Run): Promise<boolean> =>
  (await node.exec(['true'], { signal: run.signal, timeoutMs: 10_000 })).exitCode === 0;

/**
 * Pass `canHaveQuorum` if the condition needs quorum. The step is then skipped while a quorum is impossible, and reports a loss of
 * quorum as such.
 */
const waitStep = (
  id: string,
  title: string,
  holds: (run: Run) => Promise<boolean>,
  canHaveQuorum?: () => boolean,
): Step => ({
  id: `return.${id}`,
  title,
  observe: () => Promise.resolve(canHaveQuorum?.() === false),
  async apply(run) {
    const probe = (): Promise<boolean> => holds(run);
    await waitFor(run, canHaveQuorum === undefined ? probe : noticeLostQuorum(run, probe), {
      timeoutMs: RETURN_MS,
      message: (error) =>
        `${title}: timed out after 10 minutes${error instanceof Error ? ` (${error.message})` : ''}. Refresh to see its status.`,
      remedy: 'refresh',
    });
  },
  verify: unverified, // `apply` has waited for the condition.
});
