import { setMaxListeners } from 'node:events';
import type { Duplex } from 'node:stream';
import { TUNNEL_PORT } from '../defaults/database';
import type { UserTools } from '../ports/programs';
import { invalidInput, messageOf } from '../model/errors';

export const TUNNEL_HOST = '127.0.0.1';

type Serve = (clusterId: string, client: Duplex, closed: AbortSignal) => Promise<void>;

/** The ports of this computer that lead to databases. */
export class Tunnels {
  readonly #open = new Set<{ clusterId: string; app: string; port: number; end: AbortController }>();

  constructor(
    private readonly tools: Pick<UserTools, 'listen'>,
    private readonly serve: Serve,
  ) {}

  portOf(clusterId: string, app: string): number | undefined {
    return [...this.#open].find((each) => each.clusterId === clusterId && each.app === app)?.port;
  }

  /** Resolves with the port. */
  async open(clusterId: string, app: string, wanted?: number): Promise<number> {
    const known = this.portOf(clusterId, app);
    if (known !== undefined && (wanted ?? known) === known) return known;
    const end = new AbortController();
    setMaxListeners(0, end.signal);
    const listen = (port: number) =>
      this.tools.listen(port, end.signal, (client) => this.serve(clusterId, client, end.signal));
    const port = await listen(wanted ?? TUNNEL_PORT).catch((error: unknown) => {
      if (wanted === undefined) return listen(0);
      throw invalidInput(`Port ${wanted} of this computer can't be used (${messageOf(error)}). Choose another port.`);
    });
    this.close((each) => each.clusterId === clusterId && each.app === app);
    this.#open.add({ clusterId, app, port, end });
    return port;
  }

  close(matches: (tunnel: { clusterId: string; app: string }) => boolean): void {
    for (const tunnel of [...this.#open].filter(matches)) {
      tunnel.end.abort();
      this.#open.delete(tunnel);
    }
  }
}
