import type { OperatorParts } from '../operations/operatorParts';
import type { Account } from '../model/cloud';
import type { Billed, UnknownCluster } from '../model/requests';
import type { ProviderName } from '../model/providers';
import { listBilled } from './billed';
import type { UnknownClusters } from './unknownClusters';

/** The provider's account, and what is billed in it. */
export interface AccountOperations {
  /** Reads the account of a token that is not stored yet. */
  checkToken(provider: ProviderName, token: string, signal?: AbortSignal): Promise<Account>;
  /** The billed machines of all clusters in this account. */
  listBilled(provider: ProviderName, signal?: AbortSignal): Promise<Billed[]>;
  /** Looks for clusters of other computers in the account, for `unknownClusters`. Offline, they stay as they were. */
  findUnknownClusters(): Promise<void>;
  /** Updated by `watch`, `refresh` and `findUnknownClusters`; `onDidChange` fires when it changes. */
  unknownClusters(): readonly UnknownCluster[];
}

export const createAccountOperations = (
  { deps, clusterStore }: OperatorParts,
  unknown: UnknownClusters,
): AccountOperations => ({
  checkToken: (provider, token, signal) => deps.accountOf(provider, token, signal),
  async listBilled(provider, signal) {
    const { cloud } = await deps.openProvider(provider);
    const journals = clusterStore.all().filter(({ spec }) => spec.provider === provider);
    return await listBilled(cloud, journals, signal);
  },
  findUnknownClusters: () => unknown.refresh(),
  unknownClusters: () => unknown.list(),
});
