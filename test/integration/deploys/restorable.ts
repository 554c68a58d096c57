/** A database into which the agent's real code can restore. Only psql, Patroni and the way to the primary are made up. */
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import timers from 'node:timers/promises';
import * as v from 'valibot';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { withLink } from '../../../src/agent/cluster/databaseLinks';
import { databaseRecordName } from '../../../src/agent/cluster/databaseRecord';
import { createRecord } from '../../../src/agent/cluster/recordStore';
import { UNPROTECTED_TABLES } from '../../../src/agent/database/dumps/rowSecurity';
import { errorEvent } from '../../../src/agent/errors';
import { PipedRestore, restoreFromPipe } from '../../../src/agent/restore/database/fromPipe';
import { writeEvent } from '../../../src/agent/system/frames';
import { transport, type RequestOptions, type Target } from '../../../src/agent/system/http';
import { databaseNameOf } from '../../../src/protocol/database/apps';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { PRIVATE_ADDRESS, type MemoryCluster } from './memoryCluster';

/** The first node is the primary. `switches` gets the id of all data to which the app is switched. */
export async function addRestorable(cluster: MemoryCluster, app: string, switches: string[]): Promise<void> {
  const { system, nodes } = cluster.nodes;
  const [{ address, agent }] = nodes;
  const owner = databaseNameOf(app);
  /** The comment of each loaded database, by its id. */
  const loaded = new Map<string, string>();
  let unprotected: object[] = [];

  function answer(script: string, database = ''): unknown {
    const [, id, comment = ''] = /COMMENT ON DATABASE (deis_loaded_\d+) IS E'(.*)';/.exec(script) ?? [];
    if (id !== undefined) loaded.set(id, comment);
    const switched = /ALTER DATABASE (deis_loaded_\d+) RENAME/.exec(script)?.[1];
    if (switched !== undefined) switches.push(switched);
    if (script.includes('ENABLE ROW LEVEL SECURITY')) unprotected = [{ name: 'users' }];
    if (script.includes(UNPROTECTED_TABLES)) return database === owner ? [] : unprotected;
    if (script.includes('datname AS id')) return [...loaded.keys()].map((each) => ({ id: each, owner, bytes: 1 }));
    if (script.includes('left(shobj_description')) return [{ text: [...loaded.values()].at(-1) }];
    return [];
  }
  system.replace(
    childProcess,
    'spawn',
    (_node, _program: string, _words: string[], { env }: { env: NodeJS.ProcessEnv }) => {
      const pipes = { stdin: new PassThrough(), stdout: new PassThrough(), stderr: Readable.from([]) };
      const child = Object.assign(new PassThrough(), pipes);
      void text(child.stdin).then((script) => {
        child.stdout.end(JSON.stringify(answer(script, env['PGDATABASE'])));
        child.emit('close', 0);
      });
      return child;
    },
  );
  // The switch ends sessions in a loop, which only its signal stops.
  const { setTimeout: wait } = timers;
  system.replace(timers, 'setTimeout', async (_node, ms: number, _value, options?: { signal?: AbortSignal }) => {
    await wait(ms);
    options?.signal?.throwIfAborted();
  });
  syncBuiltinESMExports();

  const { send } = transport;
  system.replace(transport, 'send', async (_node, target: Target, path: string, options: RequestOptions) => {
    const { pathname, searchParams } = new URL(path, 'http://node');
    if (!['/primary', '/restore'].includes(pathname) || !('host' in target) || target.host !== address)
      return await send(target, path, options);
    const reply = Object.assign(new PassThrough(), { statusCode: 200 });
    if (pathname === '/restore') {
      const request = v.parse(PipedRestore, JSON.parse(searchParams.get('query') ?? ''));
      await restoreFromPipe(agent, { ...UNREAD_STREAM, body: options.body as Readable }, request).then(
        () => writeEvent(reply, { event: 'done', result: {} }),
        (error: unknown) => writeEvent(reply, errorEvent(error)),
      );
    }
    return reply.end();
  });

  const counts = { members: [], copies: [], mayFail: 0, connections: 100, sizes: {} };
  cluster.database = { isSetUp: true, primary: PRIVATE_ADDRESS, ...counts, isReadOnly: false, warnings: [] };
  await cluster.onAgent(async () => {
    const password = 'a'.repeat(48);
    await createRecord(databaseRecordName(app), { kind: 'database', app, password });
    await updateApp(app, (old) => withLink(old, '', { url: `postgres://${owner}:${password}@database:5432/${owner}` }));
  });
}
