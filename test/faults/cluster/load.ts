import { readNodePage } from '../../cluster/rig/visitRouter';
import { messageOf } from '../../../src/core/model/errors';

const EVERY_MS = 100;

/** The page of each app begins with the app's name and a space. */
interface Sites {
  readonly apps: readonly string[];
  readonly hostsOf: (app: string) => string[];
  readonly pathOf?: (app: string) => string;
}

export interface Failure {
  readonly app: string;
  readonly sentAt: number;
  readonly failedAt: number;
  readonly text: string;
}

/** Ten requests a second to each router, whether or not they are answered. */
export class Load {
  /** Their failed requests are not counted. A wrong answer counts at every router. */
  readonly broken = new Set<string>();
  readonly wrong: string[] = [];
  /** The failed requests to the other routers. */
  readonly failures: Failure[] = [];
  #sent = 0;
  readonly #open = new Set<Promise<void>>();
  readonly #timer: NodeJS.Timeout;

  constructor(routers: readonly string[], { apps, hostsOf, pathOf }: Sites) {
    let turn = 0;
    this.#timer = setInterval(() => {
      const app = apps[++turn % apps.length] ?? '';
      const hosts = hostsOf(app);
      const host = hosts[Math.floor(turn / apps.length) % hosts.length] ?? '';
      for (const router of routers) {
        const request = this.#ask(router, host, app, pathOf?.(app)).finally(() => this.#open.delete(request));
        this.#open.add(request);
      }
    }, EVERY_MS);
  }

  /** At the routers that are not broken. */
  get counts(): { sent: number; failed: number } {
    return { sent: this.#sent, failed: this.failures.length };
  }

  async #ask(router: string, host: string, app: string, path = '/'): Promise<void> {
    const wasBroken = this.broken.has(router);
    const sentAt = Date.now();
    let cause: string | undefined;
    try {
      const page = await readNodePage(router, host, path);
      if (!page.startsWith(`${app} `)) this.wrong.push(`${host} at ${router} gave "${page}"`);
    } catch (error) {
      cause = messageOf(error);
    }
    if (wasBroken || this.broken.has(router)) return;
    this.#sent += 1;
    if (cause === undefined) return;
    const failedAt = Date.now();
    const text = `${new Date(sentAt).toISOString()} ${host} at ${router} failed after ${failedAt - sentAt} ms: ${cause}`;
    this.failures.push({ app, sentAt, failedAt, text });
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#open);
  }
}
