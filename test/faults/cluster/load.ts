import { visitRouter } from '../../cluster/rig/visitRouter';
import { APPS, type Ledger } from './ledger';

const EVERY_MS = 100;

/** Ten requests a second to each router, whether or not they are answered. */
export class Load {
  /** Their failed requests are not counted. A wrong answer counts at every router. */
  readonly broken = new Set<string>();
  readonly wrong: string[] = [];
  /** At the other routers. */
  readonly counts = { sent: 0, failed: 0 };
  readonly #open = new Set<Promise<void>>();
  readonly #timer: NodeJS.Timeout;

  constructor(routers: readonly string[], ledger: Ledger) {
    let turn = 0;
    this.#timer = setInterval(() => {
      const app = APPS[++turn % APPS.length] ?? '';
      const hosts = ledger.hostsOf(app);
      const host = hosts[Math.floor(turn / APPS.length) % hosts.length] ?? '';
      for (const router of routers) {
        const request = this.#ask(router, host, app).finally(() => this.#open.delete(request));
        this.#open.add(request);
      }
    }, EVERY_MS);
  }

  async #ask(router: string, host: string, app: string): Promise<void> {
    const wasBroken = this.broken.has(router);
    const page = await visitRouter(router, host);
    if (page !== undefined && !page.startsWith(`${app} `)) this.wrong.push(`${host} at ${router} gave "${page}"`);
    if (wasBroken || this.broken.has(router)) return;
    this.counts.sent += 1;
    if (page === undefined) this.counts.failed += 1;
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#open);
  }
}
