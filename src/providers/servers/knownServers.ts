import { ignoring } from '../../core/model/errors';
import { JournalFolder } from '../../core/steps/journalFile';
import type { FitServer } from '../../core/ports/servers';

export interface KnownServer extends FitServer {
  readonly id: number;
  /** Of its node. */
  readonly name: string;
  readonly clusterId: string;
  readonly createdAt: number;
}

export type KnownServers = () => Promise<readonly KnownServer[]>;

/** No vendor is asked, so the journals are the only list of the servers. */
export function knownServers(storagePath: string): KnownServers {
  const folder = new JournalFolder(storagePath);
  const serversOf = async (clusterId: string): Promise<KnownServer[]> => {
    const { nodes = [], createdAt = 0 } =
      (await folder.read(clusterId).catch(ignoring('notFound', 'journalDamaged'))) ?? {};
    return nodes.flatMap(({ name, instanceId: id, login, publicAddress = '', privateAddress = '' }) =>
      id === undefined || login === undefined
        ? []
        : { id, name, clusterId, createdAt, login, publicAddress, privateAddress },
    );
  };
  return async () => (await Promise.all((await folder.ids()).map(serversOf))).flat();
}
