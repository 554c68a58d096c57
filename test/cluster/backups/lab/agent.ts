/** The agent's handlers and loops for backups, on the lab's PostgreSQL. Swarm's records are in memory, and this node is the primary. */
import { Readable } from 'node:stream';
import type { Agent } from '../../../../src/agent/apps/agent';
import { databaseRecordName } from '../../../../src/agent/cluster/databaseRecord';
import { readState } from '../../../../src/agent/cluster/state';
import { createRecord } from '../../../../src/agent/cluster/recordStore';
import { describeBackups, readSettings, storeSettings } from '../../../../src/agent/backups/settings';
import type { Login } from '../../../../src/agent/database/dumps/load';
import { OWN_REGISTRY } from '../../../../src/agent/deploy/registry';
import { transport, type RequestOptions, type Target } from '../../../../src/agent/system/http';
import { databaseNameOf } from '../../../../src/protocol/database/apps';
import type { BackupsRecord } from '../../../../src/protocol/backups';
import { FakeSwarm, Refusal } from '../../../unit/agent/fakes/fakeDocker';
import { addDatabase, DEADLINE } from './lab';

const swarm = new FakeSwarm();
const { send } = transport;
Object.assign(transport, {
  async send(target: Target, path: string, ask: RequestOptions) {
    if (target === OWN_REGISTRY) return await send(target, path, ask);
    const { method = 'GET', body } = ask;
    const reply = (statusCode: number, value: unknown) =>
      Object.assign(Readable.from([Buffer.from(JSON.stringify(value))]), { statusCode, headers: {} });
    if ('host' in target) return reply(200, {});
    const { pathname, searchParams: query } = new URL(path, 'http://node');
    const line = `${method} ${pathname.replace(/^\/v1\.\d+/, '')}`;
    try {
      return reply(200, swarm.answer({ line, query, body: JSON.parse(String(body ?? null)) }, []));
    } catch (error) {
      if (error instanceof Refusal) return reply(error.status, { message: error.message });
      throw error;
    }
  },
});

const view = {
  hasQuorum: true,
  known: { state: await readState() },
  refresh: async () => void (view.known.state = await readState()),
};
export const agent = { address: 'node-1', view } as unknown as Agent;
export const stream = {
  signal: DEADLINE,
  body: Readable.from([]),
  send: () => undefined,
  drained: () => Promise.resolve(),
};

/** Without `lifetime`, it is a database as release 0.3.0 has added it. */
export async function addAppDatabase(app: string, lifetime?: string): Promise<Login> {
  await createRecord(databaseRecordName(app), { kind: 'database', app, password: 'ab', lifetime });
  return await addDatabase(databaseNameOf(app));
}

export const readStatus = async () => describeBackups(await readState());

/** Moves all times in the record into the past. */
export async function passMinutes(minutes: number): Promise<void> {
  const shift = (key: string, value: number) => (key.endsWith('At') ? value - minutes * 60_000 : value);
  await storeSettings(JSON.parse(JSON.stringify(await readSettings()), shift) as BackupsRecord);
  await view.refresh();
}
