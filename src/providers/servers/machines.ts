import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Machine, MachineActionType } from '../../core/model/machines/cloud';
import { clusterTag } from '../../core/model/cluster/cluster';
import { ClusterError, invalidInput, notFound } from '../../core/model/errors';
import { DRILL_TIMER_MINUTES, SERVER_TOOL } from '../../core/model/machines/servers';
import type { Machines } from '../../core/ports/cloud';
import type { ServerLogins } from '../../core/ports/servers';
import type { KnownServer, KnownServers } from './knownServers';
import { runAsRoot } from './tool';
import { removeFile } from '../../core/steps/atomicFile';

const TIMER_MS = DRILL_TIMER_MINUTES * 60_000;
/** Docker may need that long to start. */
const COMMAND_MS = 3 * 60_000;

/**
 * Presents servers as machines. "Off" is a server whose services a drill has stopped. All windows know that by a file in `folder`,
 * because a question to a dead server would take long.
 */
export function createMachines(known: KnownServers, logins: Pick<ServerLogins, 'connect'>, folder: string): Machines {
  const fileOf = (id: number): string => path.join(folder, `stopped-${id}`);
  const find = async (id: number): Promise<KnownServer | undefined> => (await known()).find((each) => each.id === id);

  async function show({
    id,
    name,
    clusterId,
    createdAt,
    publicAddress,
    privateAddress,
  }: KnownServer): Promise<Machine> {
    const stoppedAt = Number(await readFile(fileOf(id), 'utf8').catch(() => '0'));
    return {
      id,
      name,
      publicAddress,
      privateAddress,
      tags: [clusterTag(clusterId)],
      status: Date.now() - stoppedAt < TIMER_MS ? 'off' : 'active',
      createdAt: new Date(createdAt).toISOString(),
      isLocked: false,
    };
  }

  async function act(
    { id, login, clusterId }: KnownServer,
    type: MachineActionType,
    signal: AbortSignal,
  ): Promise<void> {
    const node = await logins.connect(login, signal);
    const run = (...command: string[]): Promise<unknown> =>
      runAsRoot(node, login, command, { signal, timeoutMs: COMMAND_MS });
    try {
      if (type === 'power_off') {
        // First, so that the services are started again even if the reply is lost.
        await mkdir(folder, { recursive: true });
        await writeFile(fileOf(id), String(Date.now()));
        await run(SERVER_TOOL, 'pause', clusterId, String(TIMER_MS / 1000)).catch((error: unknown) => {
          // A second attempt would find the node "off".
          if (!ClusterError.is(error)) throw error;
          throw new ClusterError(error.message, { code: 'commandFailed', remedy: 'refresh', cause: error });
        });
        return;
      }
      // The delay lets the command answer before sshd stops.
      await (type === 'power_on'
        ? run(SERVER_TOOL, 'resume')
        : run('systemd-run', '--on-active=1', '--timer-property=AccuracySec=100ms', 'systemctl', 'reboot'));
      await removeFile(fileOf(id));
    } finally {
      node.dispose();
    }
  }

  return {
    listMachinesByTag: async (tag) =>
      await Promise.all((await known()).filter(({ clusterId }) => clusterTag(clusterId) === tag).map(show)),
    async getMachine(id) {
      const server = await find(id);
      return server && (await show(server));
    },

    async actOnMachine(id, type, signal = new AbortController().signal) {
      const server = await find(id);
      if (server === undefined) throw notFound('The server has left its cluster.');
      if (type === 'shutdown') throw invalidInput('A server of your own is never shut down.');
      await act(server, type, signal);
      const now = Date.now();
      return { id: now, type, status: 'completed', completedAt: now, instanceId: id };
    },
  };
}
