/** The inner half of the relay to this computer's package registries (scripts/cluster/relay.mjs). */
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { readKernel } from '../../../src/agent/limits/groups';
import { run } from '../../base/program';
import { stage } from './stage';

const HOSTS = '/run/rig/hosts';

/** BuildKit runs each step in a control group below one of its own name, on a node as on the rig's computer. */
const isBuildRunning = (): boolean =>
  readdirSync('/proc').some((id) => /^\d+$/.test(id) && readKernel(`/proc/${id}/cgroup`).includes('/buildkit/'));

/**
 * Gives the registries their names in the rig. The relay resets every connection unless a step of a build is running. So as long as
 * deploys take turns, no process, release command or job can download a package. Gives a function that cuts builds off too.
 */
export async function openRegistries(): Promise<() => Promise<void>> {
  const hosts = [...new Set(stage.registries.map(({ host }) => host))];
  const addressOf = (host: string): string => `203.0.113.${200 + hosts.indexOf(host)}`;
  const changeAddresses = (verb: string) =>
    Promise.all(hosts.map((host) => run('ip', 'address', verb, `${addressOf(host)}/32`, 'dev', 'internet')));
  const lines = hosts.map((host) => `${addressOf(host)} ${host}\n`).join('');
  const clients = new Set<Socket>();

  function forward(client: Socket, socket: string): void {
    if (!isBuildRunning()) return void client.on('error', () => undefined).resetAndDestroy();
    const registry = connect({ path: socket, allowHalfOpen: true });
    clients.add(client);
    client.on('close', () => {
      clients.delete(client);
      registry.destroy();
    });
    client.on('error', () => undefined).pipe(registry);
    registry.on('error', () => client.destroy()).pipe(client);
  }

  await changeAddresses('replace');
  const servers = stage.registries.map(({ host, port, socket }) =>
    createServer({ allowHalfOpen: true, noDelay: true }, (client) => forward(client, socket)).listen(
      port,
      addressOf(host),
    ),
  );
  await Promise.all(servers.map((server) => once(server, 'listening')));
  writeFileSync(HOSTS, lines, { flag: 'a' });
  return async () => {
    writeFileSync(HOSTS, readFileSync(HOSTS, 'utf8').replace(lines, ''));
    for (const server of servers) server.close();
    for (const client of clients) client.destroy();
    await changeAddresses('delete');
  };
}
