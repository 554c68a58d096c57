import type { Run } from '../ports/step';
import { type PollOptions, waitUntil } from './poll';

export interface NoneOptions<T> extends Omit<PollOptions, 'clock' | 'signal' | 'onTimeout'> {
  /** `left` is the last answer of `find`. It is empty if there has been none. */
  onTimeout(left: readonly T[], lastError: unknown): ReturnType<PollOptions['onTimeout']>;
}

/** Waits until `find` finds nothing, such as nodes that are not ready yet. */
export async function waitForNone<T>(
  run: Run,
  find: () => Promise<readonly T[]>,
  options: NoneOptions<T>,
): Promise<void> {
  let left: readonly T[] = [];
  await waitUntil(async () => ((left = await find()).length === 0 ? true : undefined), {
    ...options,
    clock: run.provider.clock,
    signal: run.signal,
    onTimeout: (error) => options.onTimeout(left, error),
  });
}
