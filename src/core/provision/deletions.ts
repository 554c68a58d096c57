import { ClusterError, type ErrorCode } from '../model/errors';
import { record, type Run } from '../ports/step';
import { effect } from './account';

/** The API refused the call, so it had no effect. */
export const REFUSED: readonly ErrorCode[] = [
  'tokenMissing',
  'tokenRejected',
  'tokenForbidden',
  'wrongAccount',
  'rateLimited',
  'cloudRefused',
  'invalidInput',
];

/** Makes the delete calls of one destroy and records whether any of them had an effect. */
export class Deletions {
  /** `unknown`: a call ended without a reply. */
  result: 'none' | 'unknown' | 'some' = 'none';

  /** Marks the cluster as being deleted before it makes the call. The caller must have checked the account. */
  async make(run: Run, remove: (signal: AbortSignal) => Promise<void>): Promise<void> {
    if (!run.journal.data.isDestroying) {
      await record(run, { isDestroying: true });
    }
    run.signal.throwIfAborted();
    try {
      await remove(run.signal);
      this.result = 'some';
    } catch (error) {
      if (this.result === 'none' && !ClusterError.is(error, ...REFUSED)) {
        this.result = 'unknown';
      }
      throw error;
    }
  }

  async effect(run: Run, remove: (signal: AbortSignal) => Promise<void>): Promise<void> {
    await effect(run, () => this.make(run, remove));
  }
}
