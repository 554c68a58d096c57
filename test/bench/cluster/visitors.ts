import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { eventually } from '../../cluster/rig/eventually';
import { APP, type BenchNode } from './contender';

const EVERY_MS = 50;
const LIMIT_MS = 10_000;
const MIN_SENT = 2_000;

/** The page is `VERSION PROCESS`. Undefined: the request failed. */
export async function visit({ address }: BenchNode): Promise<string | undefined> {
  try {
    const request = get({
      host: address,
      headers: { host: `${APP}.localhost` },
      agent: false,
      signal: AbortSignal.timeout(LIMIT_MS),
    });
    const [reply] = (await once(request, 'response')) as [IncomingMessage];
    const page = await text(reply);
    return reply.statusCode === 200 ? page : undefined;
  } catch {
    return undefined;
  }
}

export interface Visits {
  readonly sent: number;
  readonly failed: number;
}

/** Sends 20 requests a second to each router, whether or not they are answered, during `work` and until enough are sent. */
export async function visitDuring(routers: readonly BenchNode[], work: () => Promise<void>): Promise<Visits> {
  const pages: Promise<string | undefined>[] = [];
  const timer = setInterval(() => pages.push(...routers.map(visit)), EVERY_MS);
  try {
    await work();
    await eventually(() =>
      pages.length >= MIN_SENT ? Promise.resolve() : Promise.reject(new Error('Too few requests.')),
    );
  } finally {
    clearInterval(timer);
  }
  return { sent: pages.length, failed: (await Promise.all(pages)).filter((page) => page === undefined).length };
}
