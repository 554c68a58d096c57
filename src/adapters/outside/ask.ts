import { messageOf } from '../../core/model/errors';
import type { Finding } from '../../core/ports/provider';

/** Sends a request to an Internet address: directly, through a mirror or through a practice cloud. */
export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

/** The address of `https://host/path` at a mirror: `MIRROR/host/path`. */
export function mirrored(mirror: string, url: string): string {
  const { host, pathname, search } = new URL(url);
  return mirror === '' ? url : `${mirror.replace(/\/+$/, '')}/${host}${pathname}${search}`;
}

export const askInternet =
  (mirror: () => string): Fetch =>
  async (url, init) =>
    await fetch(mirrored(mirror(), url), init);

/** Returns the status and cancels the body, which would keep the connection busy. */
export async function askStatus(ask: Fetch, url: string, init: RequestInit): Promise<number> {
  const reply = await ask(url, init);
  await reply.body?.cancel();
  return reply.status;
}

/** Only 404 and 410 prove that something is missing. Other errors say nothing about it. */
export function findingOf(status: number): Finding {
  if (status >= 200 && status < 300) return { state: 'available' };
  return status === 404 || status === 410 ? { state: 'missing' } : { state: 'unknown', reason: describeStatus(status) };
}

export const describeStatus = (status: number): string =>
  status === 429 ? 'too many requests from this network, status 429' : `status ${status}`;

/** The message of fetch is only "fetch failed"; the reason is in its cause. */
export function describeFailure(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const code = cause instanceof Error && 'code' in cause ? String(cause.code) : undefined;
  if (code !== undefined) return `no connection, ${code}`;
  return messageOf(cause);
}
