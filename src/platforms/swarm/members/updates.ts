import { UPDATE_UNIT } from '../../../agent/upkeepProtocol';
import { ClusterError } from '../../../core/model/errors';
import { commandFailed } from '../../../core/nodes/command';
import { nodesLacking, withNode } from '../../../core/nodes/nodes';
import { waitFor } from '../../../core/plan/poll';
import { tryAgain } from '../../../core/plan/tryAgain';
import type { NodeUpdates } from '../../../core/ports/nodeUpdates';
import type { Run } from '../../../core/ports/step';
import { readStatus } from '../client';
import { installAgent } from '../setup/agentStep';
import { readNodeStatus } from './rejoin';
import { inTurn } from './turn';

const INSTALL_MS = 60 * 60_000;
const SERVING_MS = 15 * 60_000;

export const swarmUpdates: NodeUpdates = {
  async prepare(run) {
    for (const name of await nodesLacking(
      run,
      async (node) => (await readStatus(node, run.signal)).upkeep !== undefined,
    )) {
      run.report(`Updating the agent on ${name}`);
      await installAgent(run, name);
      await waitUntilServing(run, name);
    }
  },

  whileDrained: (run, name, work) => inTurn(run, name, 'reboot', (drain) => drain().then(() => work(drain))),

  async install(run, name) {
    run.report('Updating the agent');
    await installAgent(run, name, { willReboot: true });
    run.report('Installing updates');
    // A cancel ends only the wait. The unit goes on, and keeps the turn until it has ended.
    const command = ['sudo', 'systemctl', 'start', UPDATE_UNIT];
    await withNode(run, name, async (node) => {
      const result = await node.exec(command, { signal: run.signal, timeoutMs: INSTALL_MS });
      if (result.exitCode === 0) return;
      const failure = (await readStatus(node, run.signal)).upkeep?.updateFailure;
      if (failure === undefined) throw commandFailed(node, command, result);
      throw new ClusterError(
        `The update of ${name} failed. ${failure.reason}. See journalctl -u ${UPDATE_UNIT} there. ${tryAgain(run)}`,
        { code: 'commandFailed', remedy: 'resumeSetup' },
      );
    });
  },

  waitUntilServing,
};

function waitUntilServing(run: Run, name: string): Promise<void> {
  const isServing = async (): Promise<boolean> => {
    const { members, nodeId, parts, missingImages } = await readNodeStatus(run, name);
    const own = members.find(({ id }) => id === nodeId);
    return own?.isReachable === true && own.state === 'ready' && parts.router && missingImages === 0;
  };
  return waitFor(run, isServing, {
    timeoutMs: SERVING_MS,
    maxWaitMs: 1_000,
    message: `${name} did not return to the swarm within 15 minutes. Check the journal of deis-agent there. ${tryAgain(run)}`,
  });
}
