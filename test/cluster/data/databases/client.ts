/** node-postgres on this computer. */
import { createRequire } from 'node:module';
import { NPM_PACKAGES } from '../../rig/npmPackages';

interface Client {
  on(event: 'error', listener: () => void): Client;
  connect(): Promise<void>;
  end(): Promise<void>;
  query(sql: string, values?: unknown[]): Promise<{ rows: unknown[] }>;
}
const pg = createRequire(`${NPM_PACKAGES}/sql/`)('pg') as { Client: new (url: string) => Client };

export async function logIn(url: string): Promise<Client> {
  const client = new pg.Client(url).on('error', () => undefined);
  await client.connect();
  return client;
}
