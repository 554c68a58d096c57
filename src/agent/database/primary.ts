import { DATABASE_PORTS } from '../../protocol/database/server';
import type { State } from '../cluster/state';
import { AgentError } from '../errors';
import { answersOk } from '../system/http';

export const hasDatabase = ({ databaseServer, databases = [] }: State): boolean =>
  databaseServer?.isSetUp === true || databases.length > 0;

/** Asks the node's own Patroni for its role, because Patroni's list of members is out of date after a split. */
export const isPrimary = (address: string): Promise<boolean> =>
  answersOk({ host: address, port: DATABASE_PORTS.patroni }, '/primary', { reusesConnection: false, idleMs: 5_000 });

/** The code of the error makes the extension ask the next node. */
export async function findPrimary(addresses: readonly string[]): Promise<string> {
  const answers = await Promise.all(addresses.map(isPrimary));
  const primary = addresses.find((_, index) => answers[index]);
  if (primary !== undefined) return primary;
  throw new AgentError(
    'noQuorum',
    "The database's primary can't be reached. Check the nodes, or try again in a minute.",
  );
}

export async function requirePrimary(address: string): Promise<void> {
  await findPrimary([address]);
}
