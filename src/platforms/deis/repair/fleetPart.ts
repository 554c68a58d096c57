import { waitFor } from '../../../core/steps/poll';
import type { Part } from '../../../core/ports/nodes';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { runCommand } from '../../../core/ssh/command';
import { onAllNodes, onEachNode } from '../../../core/ssh/nodes';
import { activeState, systemctl } from '../../../core/ssh/systemctl';
import { listMachines } from '../clients/anyNode';
import { clientsOf } from '../clients/clients';

const SOCKET = 'fleet.socket';
const SERVICE = 'fleet.service';
const TIMEOUT_MS = 3 * 60_000;

/** Restarts fleet on the nodes that have left it although their etcd member works. */
export const fleetPart: Part = {
  id: 'fleet',
  title: 'Bring nodes back into fleet',
  needsQuorum: true,

  find: async (run) => ({ missing: (await findAbsent(run)).map((name) => `fleet on ${name}`), left: [] }),

  async restore(run) {
    const { signal } = run;
    const scope = await findAbsent(run);
    await onAllNodes({ ...run, scope }, async (node) => {
      // systemd refuses to start a unit that has failed too often.
      for (const unit of [SOCKET, SERVICE]) await node.exec(systemctl.resetFailed(unit), { signal });
      await runCommand(node, systemctl.restart(SERVICE), { signal }); // This also starts the socket.
    });
    await waitFor(run, async () => !(await findUnlisted(run)).some((name) => scope.includes(name)), {
      timeoutMs: TIMEOUT_MS,
      message: `${scope.join(', ')} did not rejoin fleet within 3 minutes. Run "journalctl -u fleet" there to see why.`,
      remedy: 'showLog',
    });
  },
};

async function findUnlisted(run: Run): Promise<string[]> {
  const machines = await listMachines(run);
  return run.journal.data.nodes
    .filter(({ privateAddress }) => !machines.some(({ primaryIp }) => primaryIp === privateAddress))
    .map(({ name }) => name);
}

async function findAbsent(run: Run): Promise<string[]> {
  // An unfinished Remove Node or Replace Node may have stopped fleet on purpose.
  if (run.journal.data.nodeChange !== undefined) return [];
  const scope = await findUnlisted(run).catch(async (error: unknown) => {
    // If fleet was stopped on every node, none of them can list the machines.
    const stopped = await nodesWhere(run, async (node) =>
      ['inactive', 'failed'].includes(await activeState(node, SERVICE, run.signal)),
    );
    if (stopped.length === 0) throw error;
    return stopped;
  });
  return await nodesWhere({ ...run, scope }, (node) => clientsOf(run).etcd.isHealthy(node, run.signal));
}

const nodesWhere = async (run: Run, holds: (node: NodeConnection) => Promise<boolean>): Promise<string[]> =>
  (await onEachNode(run, holds)).flatMap((outcome) => ('value' in outcome && outcome.value ? outcome.name : []));
