import { ClusterError } from '../../../core/model/errors';

/** Resolves with undefined while the controller does not answer, so that `waitUntil` asks again. */
export async function ignoreUnavailable<T>(probe: () => Promise<T>): Promise<T | undefined> {
  try {
    return await probe();
  } catch (error) {
    if (ClusterError.is(error, 'controllerUnavailable')) return undefined;
    throw error;
  }
}
