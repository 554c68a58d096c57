/**
 * Keeps visitors away from a new web process whose home page fails. Until it has first passed, its health check asks the agent of its node
 * whether it must wait. Only a process that is newer than the app's record ever has to, and no answer lets it pass. So this ends without
 * a change of the task template, and never holds up the successor of a lost process. `HomePageWatch` decides what becomes of the change.
 */
import { once } from 'node:events';
import { chmod, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { VISIT_SECONDS } from '../../../core/deploy/release/deployNotes';
import { PROBE_AGENT } from '../../../core/model/apps/traffic';
import { PORTS, type Container } from '../../../protocol';
import type { Agent } from '../agent';
import { LABEL, listContainers } from '../../docker/containers';
import { HOLD_PATH } from '../../../protocol/router';
import { HOLD_SOCKET } from '../../router/holdRules';
import { open } from '../../system/http';
import { mustRun } from '../../system/program';
import { Changes, now, SECOND } from '../../system/timing';
import { reportIfUnexpected } from '../../system/unexpected';

/** An app's own maintenance page has status 503. */
const BROKEN_STATUSES: readonly (number | undefined)[] = [500, 502, 504];
const MAX_REDIRECTS = 5;
/** Each request that fails may write a stack trace to the app's log. */
const PAUSE_MS = 2 * SECOND;
/** This is short, because it counts against the time limit of the health check. */
const REPLY_MS = SECOND / 2;

const UNANSWERED = 'GET / has not been answered yet.';
const describeStatus = (status: number): string => `GET / answered with status ${status}.`;

/** Reads the last line of a health check's output. Undefined unless the process had to wait. */
export function parseHold(line = ''): { readonly status?: number } | undefined {
  const status = BROKEN_STATUSES.find((each) => each !== undefined && line.endsWith(describeStatus(each)));
  return status !== undefined ? { status } : line.endsWith(UNANSWERED) ? {} : undefined;
}

/** The status of / at one process, after the redirects that stay at `host`. Undefined if there is no answer. */
export async function askHomePage(address: string, port: number, host: string): Promise<number | undefined> {
  // A domain that ends with a number is no host of a URL.
  if (!URL.canParse(`https://${host}`)) return undefined;
  // A page may fail without a header that browsers or the router always send.
  const headers = {
    host,
    'user-agent': PROBE_AGENT,
    accept: 'text/html,*/*',
    'accept-language': 'en-US,en;q=0.9',
    'x-forwarded-for': address,
    'x-forwarded-host': host,
    'x-forwarded-port': PORTS.https,
    'x-forwarded-proto': 'https',
  };
  const options = { headers, idleMs: VISIT_SECONDS * SECOND, signal: AbortSignal.timeout(VISIT_SECONDS * SECOND) };
  async function follow(url: URL, redirects: number): Promise<number> {
    const reply = await open({ host: address, port }, url.pathname + url.search, options);
    reply.destroy();
    const { statusCode = 0 } = reply;
    const { location } = reply.headers;
    const isRedirect = statusCode >= 300 && statusCode < 400 && redirects < MAX_REDIRECTS && location !== undefined;
    const next = isRedirect && URL.canParse(location, url.href) ? new URL(location, url) : undefined;
    return next?.hostname === url.hostname ? await follow(next, redirects + 1) : statusCode;
  }
  return await follow(new URL(`https://${host}`), 0).catch(reportIfUnexpected);
}

interface Hold {
  /** Undefined once the process has passed. */
  reason: string | undefined;
  /** When it may be asked again. */
  dueAt: number;
  readonly answers: Changes;
}

/** Answers the health checks of this node's processes. */
export class HomePageHolds {
  readonly #holds = new Map<string, Hold>();

  constructor(private readonly agent: Agent) {}

  /** Why the process must wait, or undefined if it may pass. `path` comes from a container, which can be any app's. */
  async answer(path: string): Promise<string | undefined> {
    const [, id, host] = new RegExp(`^${HOLD_PATH}(\\w+)/([\\w.-]+)$`).exec(path) ?? [];
    if (id === undefined || host === undefined) return undefined;
    const { containers, view } = this.agent;
    for (const known of this.#holds.keys())
      if (!containers.list.some((each) => each.id === known)) this.#holds.delete(known);
    const process = containers.list.find((each) => each.id === id);
    // The list follows Docker's events within a moment, and the routers know only what it has.
    if (process === undefined) return UNANSWERED;
    const app = view.known.state.apps.find(({ name }) => name === process.app);
    const isReleased = app === undefined || process.version <= (app.releases[0]?.version ?? 0);
    if (isReleased || process.state === 'up' || app.change?.skipsHomePage === true) return undefined;

    const hold = this.#holds.get(id) ?? { reason: UNANSWERED, dueAt: 0, answers: new Changes() };
    this.#holds.set(id, hold);
    if (hold.reason !== undefined && now() >= hold.dueAt) void this.#ask(process, host, hold);
    if (hold.dueAt === Infinity) await hold.answers.after(hold.answers.count, REPLY_MS);
    return hold.reason;
  }

  async #ask({ id, app }: Container, host: string, hold: Hold): Promise<void> {
    hold.dueAt = Infinity;
    try {
      const listed = (await listContainers([`${LABEL.app}=${app}`])).find(({ Id }) => Id.startsWith(id));
      const port = listed?.Ports.find(({ PublicPort }) => PublicPort !== undefined)?.PublicPort;
      const status = port === undefined ? undefined : await askHomePage(this.agent.address, port, host);
      hold.reason = status !== undefined && BROKEN_STATUSES.includes(status) ? describeStatus(status) : undefined;
    } catch (error) {
      reportIfUnexpected(error);
    }
    hold.dueAt = now() + PAUSE_MS;
    hold.answers.announce();
  }
}

/** Only the router can reach the socket. */
export async function serveHolds(agent: Agent): Promise<void> {
  const holds = new HomePageHolds(agent);
  const server = createServer((request, reply) => {
    void holds.answer(request.url ?? '').then((reason) => reply.end(reason));
  });
  await rm(HOLD_SOCKET, { force: true });
  await once(server.listen(HOLD_SOCKET), 'listening');
  await chmod(HOLD_SOCKET, 0o600);
  await mustRun(['chown', 'haproxy', HOLD_SOCKET]);
}
