import { ClusterError } from '../errors';
import type { Journal } from './journal';
import { type ProviderName, isPublic, providersWithToken } from '../machines/providers';

/** Names of all entries in SecretStorage. Only this file builds them. */
export const tokenSecret = (provider: ProviderName): string => `${provider}/token`;

/** The tokens that the user sets, one for each vendor. */
export const vendorTokenSecrets = (): string[] => providersWithToken().map(tokenSecret);

/** An unencrypted RSA key in PKCS#1 PEM: the oldest programs of a platform read no other. */
export const privateKeySecret = (clusterId: string): string => `cluster/${clusterId}/private-key`;

/** A secret: the URL lets any machine join the cluster while it forms. */
export const discoveryUrlSecret = (clusterId: string): string => `cluster/${clusterId}/discovery-url`;

/** The private host key in the user data. The node replaces it with its own. */
export const bootstrapHostKeySecret = (clusterId: string): string => `cluster/${clusterId}/bootstrap-host-key`;

/** The administrator of the platform, see `apps/adminAccount.ts`. */
export const adminSecret = (clusterId: string): string => `cluster/${clusterId}/admin`;

/** The private key that `git push` uses. */
export const pushKeySecret = (clusterId: string): string => `cluster/${clusterId}/push-key`;

/** Logins for private images, by registry. They are the user's own, so Export Access leaves them out. */
export const registryLoginsSecret = (clusterId: string): string => `cluster/${clusterId}/registry-logins`;

/** Passphrases of the user's own SSH keys, by file. Export Access leaves them out. */
export const keyPassphrasesSecret = (clusterId: string): string => `cluster/${clusterId}/key-passphrases`;

/** Encrypts the backups in the bucket. The user keeps a copy of it. */
export const backupPassphraseSecret = (clusterId: string): string => `cluster/${clusterId}/backup-passphrase`;

/** When the cluster was last known to use that passphrase, in milliseconds since the epoch. */
export const backupPassphraseTimeSecret = (clusterId: string): string => `cluster/${clusterId}/backup-passphrase-time`;

/** All secrets of a cluster, which are deleted with it. */
export const clusterSecrets = (clusterId: string): string[] => [
  privateKeySecret(clusterId),
  discoveryUrlSecret(clusterId),
  bootstrapHostKeySecret(clusterId),
  adminSecret(clusterId),
  pushKeySecret(clusterId),
  registryLoginsSecret(clusterId),
  keyPassphrasesSecret(clusterId),
  backupPassphraseSecret(clusterId),
  backupPassphraseTimeSecret(clusterId),
];

/** `what` is the subject of a sentence. Practice and local clusters have no access file. */
export function missingSecret(what: string, { spec }: Pick<Journal, 'spec'>): ClusterError {
  const cause = `${what} of this cluster is not in this computer's secret storage.`;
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
