import type { OperatorParts } from '../operations/operatorParts';
import { readMemberStatus } from '../provision/memberStatus';
import { refusePartlyDeleted } from '../provision/partlyDeleted';
import { powerPlan } from '../provision/powerSteps';
import { ignoring, invalidInput } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import { describeMisfits, type Misfit } from '../model/apps/misfits';
import { describeProgress, type OperationContext } from '../model/cluster/requests';
import type { ClusterSnapshot, NodeUpkeep } from '../model/cluster/snapshot';
import { hasHostFirewall } from '../model/machines/providers';
import { nodeNamed } from '../ssh/nodes';
import { waitFor } from '../steps/poll';
import { runPlan, type PlanOptions } from '../steps/runPlan';
import { UPDATE_COMMAND } from '../steps/tryAgain';
import type { NodeUpdates } from '../ports/nodes';
import type { Platform } from '../ports/platform';
import { record, unverified, type Run, type Step } from '../ports/step';
import { hostFirewallStep } from '../servers/hostFirewall';
import { moveAway } from '../reservedIp/moveReservedIp';
import { checkUpdate, orderNodes, ensureSpare } from '../nodes/rollingChange';

/** An update that was interrupted longer ago begins anew. */
const RESUME_MS = 24 * 3_600_000;
const RETURN_MS = 3 * 60_000;

export interface UpdateResult {
  readonly cluster: ClusterSnapshot;
  /** Includes the nodes that an interrupted run has updated. */
  readonly updated: readonly string[];
  /** Nodes that were down. */
  readonly skipped: readonly string[];
}

export interface UpdateContext extends OperationContext {
  /** Is asked before anything is installed, if running apps would not fit afterwards. False cancels. Absent: the update is refused. */
  readonly confirmMisfits?: ((misfits: readonly Misfit[]) => Promise<boolean>) | undefined;
}

export type UpdateOperations = ReturnType<typeof createUpdateOperations>;

interface Outcome {
  readonly updated: string[];
  readonly skipped: string[];
}

const isDue = ({ isRebootDue, isAgentOld, areSettingsDue }: NodeUpkeep = {}): boolean =>
  isRebootDue ?? isAgentOld ?? areSettingsDue ?? false;

export function createUpdateOperations(parts: OperatorParts) {
  const { runner, deps } = parts;
  return {
    /** Drains, updates and reboots one node at a time: all, or only `nodeName`. The same call continues an interrupted one. */
    async update(clusterId: string, context: UpdateContext, nodeName?: string): Promise<UpdateResult> {
      await deps.observer.refresh(clusterId);
      const { nodes } = parts.snapshotOf(clusterId);
      const leader = nodes.find((node) => node.vote === 'leader')?.name;
      const mayBeDone = (name: string): boolean =>
        nodeName === undefined && !nodes.some((node) => node.name === name && isDue(node.upkeep));
      const outcome: Outcome = { updated: [], skipped: [] };
      try {
        await runner.run({
          clusterId,
          context,
          activity: 'working',
          command: UPDATE_COMMAND,
          needsQuorum: true,
          changesNodes: true,
          before: refusePartlyDeleted,
          steps(journal, platform) {
            const updates = checkUpdate(journal.data, platform);
            const all = orderNodes(journal.data, leader);
            const names = nodeName === undefined ? all : [nodeNamed({ clusterId, journal }, nodeName).name];
            const steps = names.map((name) => nodeStep(name, { platform, updates, outcome }, mayBeDone(name)));
            return [
              beginStep(updates, context),
              ...(hasHostFirewall(journal.data.spec) ? [hostFirewallStep] : []),
              ...steps,
              finishStep(nodeName),
            ];
          },
        });
      } finally {
        await deps.observer.refresh(clusterId);
      }
      return { cluster: parts.snapshotOf(clusterId), updated: outcome.updated.sort(), skipped: outcome.skipped.sort() };
    },
  };
}

const isUp = async (run: Run, name: string): Promise<boolean> => (await readMemberStatus(run)).inQuorum.includes(name);

async function ensureConsent(misfits: readonly Misfit[], { confirmMisfits }: UpdateContext): Promise<void> {
  if (misfits.length === 0) return;
  if (confirmMisfits === undefined)
    throw invalidInput(`${describeMisfits(misfits)} To update anyway, pass "acceptMemoryLimits": true.`);
  if (!(await confirmMisfits(misfits))) throw new DOMException('The update was cancelled.', 'AbortError');
}

const beginStep = (updates: NodeUpdates, context: UpdateContext): Step => ({
  id: 'update.begin',
  title: 'Check the nodes',
  observe: () => Promise.resolve(false),
  async apply(run) {
    const now = run.provider.clock.now();
    const { startedAt = -Infinity, current } = run.journal.data.nodeUpdate ?? {};
    if (now - startedAt > RESUME_MS) {
      await record(run, { nodeUpdate: { startedAt: now, done: [] } });
    } else if (current !== undefined) {
      run.report(`Waiting for ${current}`);
      await waitFor(run, () => isUp(run, current), { timeoutMs: RETURN_MS, message: '' }).catch(ignoring('timedOut'));
    }
    const status = await readMemberStatus(run);
    ensureSpare(status, status.inQuorum[0] ?? '');
    const onVoters = { ...run, scope: status.inQuorum };
    await ensureConsent(await updates.findMisfits(onVoters), context);
    await updates.prepare(onVoters);
  },
  verify: unverified, // It only checks and prepares.
});

const note = (run: Run, edit: (update: NonNullable<Journal['nodeUpdate']>) => void): Promise<void> =>
  run.journal.change(({ nodeUpdate }) => nodeUpdate && edit(nodeUpdate));

const nodeStep = (
  name: string,
  { platform, updates, outcome }: { platform: Platform; updates: NodeUpdates; outcome: Outcome },
  mayBeDone: boolean,
): Step => ({
  id: `update.${name}`,
  title: `Update ${name}`,
  observe(run) {
    const isDone = mayBeDone && run.journal.data.nodeUpdate?.done.includes(name) === true;
    if (isDone) outcome.updated.push(name);
    return Promise.resolve(isDone);
  },
  async apply(run) {
    const status = await readMemberStatus(run);
    if (status.inQuorum.length > 0 && !status.inQuorum.includes(name)) {
      outcome.skipped.push(name);
      return;
    }
    ensureSpare(status, name);
    await note(run, (update) => (update.current = name));
    await updates.whileDrained(run, name, async (ensureDrained) => {
      await moveAway(run, name);
      await updates.install(run, name);
      const guard = async (): Promise<void> => {
        await ensureDrained();
        ensureSpare(await readMemberStatus(run), name);
      };
      const onProgress: PlanOptions['onProgress'] = (step, _, progress) => run.report(describeProgress(step, progress));
      await runPlan(powerPlan(name, 'reboot', guard, platform.setup), run, { ownsSteps: false, onProgress });
      await updates.waitUntilServing(run, name);
    });
    await note(run, (update) => {
      update.done.push(name);
      delete update.current;
    });
    outcome.updated.push(name);
  },
  verify: unverified, // `apply` has waited for the node's return.
});

/** The update of one node leaves an interrupted update of all as it is. */
const finishStep = (nodeName: string | undefined): Step => ({
  id: 'update.finish',
  title: 'Update the records',
  observe: ({ journal: { data } }) =>
    Promise.resolve(data.nodeUpdate?.done.some((name) => nodeName !== undefined && name !== nodeName) ?? true),
  apply: (run) => run.journal.change((journal) => delete journal.nodeUpdate),
});
