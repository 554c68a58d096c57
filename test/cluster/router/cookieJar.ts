import type { TestRouter } from './lab';

/** A visitor who keeps the cookies of one domain. */
export class CookieJar {
  /** The whole line of each cookie, by its name. */
  readonly #lines = new Map<string, string>();

  async visit(router: TestRouter, url: string, method = 'GET') {
    const cookie = [...this.#lines.values()].map((line) => line.split(';')[0]).join('; ');
    const page = await router.visit(url, { method, headers: { cookie } });
    for (const line of page.headers['set-cookie'] ?? []) this.#lines.set(line.split('=')[0] ?? '', line);
    return page;
  }

  restartBrowser(): void {
    for (const [name, line] of this.#lines) if (!line.includes('Max-Age=')) this.#lines.delete(name);
  }
}
