import { eventually } from '../../cluster/rig/eventually';
import { visitRouter } from '../../cluster/rig/visitRouter';
import { APP, type BenchNode } from './contender';

const EVERY_MS = 50;
const MIN_SENT = 2_000;

/** The page is `VERSION PROCESS`. Undefined: the request failed. */
export const visit = ({ address }: BenchNode): Promise<string | undefined> => visitRouter(address, `${APP}.localhost`);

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
