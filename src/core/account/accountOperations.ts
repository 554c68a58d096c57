import type { OperatorParts } from '../operations/operatorParts';
import type { Billed } from '../model/cluster/requests';
import type { ProviderName } from '../model/machines/providers';
import { listBilled } from './billed';
import type { UnknownClusters } from './unknownClusters';

/** The provider's account, and what is billed in it. */
export type AccountOperations = ReturnType<typeof createAccountOperations>;

export const createAccountOperations = ({ deps, clusterStore }: OperatorParts, unknown: UnknownClusters) => ({
  /** Reads the account of a token that is not stored yet. */
  checkToken: (provider: ProviderName, token: string, signal?: AbortSignal) => deps.accountOf(provider, token, signal),
  /** The billed machines of all clusters in this account. */
  async listBilled(provider: ProviderName, signal?: AbortSignal): Promise<Billed[]> {
    const { cloud } = await deps.openProvider(provider);
    const journals = clusterStore.all().filter(({ spec }) => spec.provider === provider);
    return await listBilled(cloud, journals, signal);
  },
  /** Looks for clusters of other computers in the account, for `unknownClusters`. Offline, they stay as they were. */
  findUnknownClusters: () => unknown.refresh(),
  /** Updated by `watch`, `refresh` and `findUnknownClusters`; `onDidChange` fires when it changes. */
  unknownClusters: () => unknown.list(),
});
