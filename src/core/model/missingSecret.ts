import { isPublic } from './cluster';
import { ClusterError } from './errors';
import type { Journal } from './journal';

/** `what` is the subject of a sentence. Practice and local clusters have no access file. */
export function missingSecret(what: string, { id, spec }: Pick<Journal, 'id' | 'spec'>): ClusterError {
  const cause = `${what} of cluster ${id} is not in this computer's secret storage.`;
  return isPublic(spec)
    ? new ClusterError(`${cause} Run Import Access with a file from Export Access on a computer that has the key.`, {
        code: 'secretMissing',
        remedy: 'importAccess',
      })
    : new ClusterError(
        `${cause} If your keyring is locked, unlock it and restart VS Code. If the key is lost, destroy the cluster and create a new one.`,
        { code: 'secretMissing' },
      );
}
