import type { ProviderName } from './cluster';

/** Names of all entries in SecretStorage. Only this file builds them. */
export const tokenSecret = (provider: ProviderName): string => `${provider}/token`;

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

/** All secrets of a cluster, which are deleted with it. */
export const clusterSecrets = (clusterId: string): string[] => [
  privateKeySecret(clusterId),
  discoveryUrlSecret(clusterId),
  bootstrapHostKeySecret(clusterId),
  adminSecret(clusterId),
  pushKeySecret(clusterId),
  registryLoginsSecret(clusterId),
  keyPassphrasesSecret(clusterId),
];
