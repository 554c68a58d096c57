import { connect } from 'node:net';
import { UNITS } from '../protocol';
import { replaceFile } from '../system/files';
import { readAll } from '../system/http';
import { mustRun } from '../system/program';
import { SECOND } from '../system/timing';
import {
  backendName,
  CERTIFICATE_LIST,
  certificateList,
  HAPROXY_CONFIG,
  haproxyConfig,
  MASTER_SOCKET,
  serverSettings,
  WORKER_SOCKET,
} from './haproxyConfig';
import type { Routing } from './routes';

async function command(socketPath: string, text: string): Promise<string> {
  const socket = connect(socketPath).setTimeout(20 * SECOND, () => socket.destroy(new Error('HAProxy is silent.')));
  socket.end(`${text}\n`);
  return (await readAll(socket)).toString().trim();
}

const hostsOf = ({ domain, routes, tls }: Routing): string =>
  JSON.stringify([domain, routes.map(({ app, hosts }) => [app, hosts]), tls]);

/** The settings of each server, by the name that HAProxy's commands take. */
const serversOf = ({ routes }: Routing): Map<string, string> =>
  new Map(
    routes.flatMap(({ app, servers }) =>
      servers.map((server) => [`${backendName(app)}/${server.id}`, serverSettings(server)] as const),
    ),
  );

/** This node's HAProxy. */
export class Router {
  /** What the running HAProxy has accepted. */
  served: Routing | undefined;
  readonly #address: string;
  /** Servers that get no more requests, but can't be deleted until their last one has ended. */
  readonly #retired = new Set<string>();

  constructor(address: string) {
    this.#address = address;
  }

  async serve(routing: Routing): Promise<void> {
    const old = this.served;
    if (JSON.stringify(routing) === JSON.stringify(old)) return;
    try {
      await replaceFile(CERTIFICATE_LIST, certificateList(routing), 0o600);
      await replaceFile(HAPROXY_CONFIG, haproxyConfig(this.#address, routing), 0o600);
      // A reload forgets which servers are down and leaves a process behind, so only a change of hosts or certificates causes one.
      const isDone =
        old !== undefined && hostsOf(old) === hostsOf(routing) && (await this.#swap(old, routing).catch(() => false));
      if (!isDone) await this.#reload();
      this.served = routing;
    } catch (error) {
      this.served = undefined;
      throw error;
    }
  }

  /** False if HAProxy refuses a command. */
  async #swap(old: Routing, routing: Routing): Promise<boolean> {
    const [before, after] = [serversOf(old), serversOf(routing)];
    const says = async (text: string, expected: string) => (await command(WORKER_SOCKET, text)) === expected;
    for (const [name, settings] of after) {
      if (before.get(name) === settings) continue;
      const isKnown = this.#retired.delete(name);
      if (!isKnown && !(await says(`add server ${name} ${settings}`, 'New server registered.'))) return false;
      if (!(await says(`enable health ${name}; enable server ${name}`, ''))) return false;
    }
    for (const name of before.keys()) {
      if (after.has(name)) continue;
      if (!(await says(`disable server ${name}`, ''))) return false;
      this.#retired.add(name);
    }
    for (const name of this.#retired)
      if (await says(`del server ${name}`, 'Server deleted.')) this.#retired.delete(name);
    return true;
  }

  async #reload(): Promise<void> {
    // Unlike `systemctl reload`, this answers when the new process serves.
    const answer = await command(MASTER_SOCKET, 'reload').catch(() => undefined);
    if (answer === undefined) await mustRun(['systemctl', 'restart', UNITS.router]);
    else if (!answer.startsWith('Success=1')) throw new Error(`HAProxy refused its configuration: ${answer}`);
    this.#retired.clear();
  }
}
