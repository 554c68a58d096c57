import { HTTP_PORT } from '../model/portNumbers';
import type { Provider } from '../ports/provider';
import { readStatus, type PageRequest } from '../nodes/readStatus';

const ANSWER_MS = 8_000;

export interface Page extends PageRequest {
  /** A public address of a router. */
  readonly address: string;
}

/** Requests a page through a router's public port. Undefined: no HTTP answer within eight seconds. */
export async function checkPage(
  { dialer, clock }: Pick<Provider, 'dialer' | 'clock'>,
  page: Page,
  signal: AbortSignal,
): Promise<number | undefined> {
  const deadline = clock.deadline(ANSWER_MS, signal);
  try {
    const stream = await dialer.connect(page.address, HTTP_PORT, deadline.signal);
    return await readStatus(stream, page, deadline.signal);
  } catch {
    signal.throwIfAborted();
    return undefined; // Refused, filtered or silent.
  } finally {
    deadline.dispose();
  }
}
