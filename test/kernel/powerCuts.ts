/** Cuts the guest's power while rows are committed, Redis is written and a deploy runs. One node has no other copy to help it. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { APPS_ROLE } from '../../src/protocol/database/server';
import { REDIS_HOST } from '../../src/protocol/redis';
import { eventually } from '../cluster/rig/eventually';
import type { SingleNode } from '../cluster/rig/singleNode';
import { WRITER_URL } from '../cluster/rig/writers';
import { PATIENCE_MS, patiently, type Guest } from './guest';

const SITE = 'site';
/** What docs/redis.md promises. */
const REDIS_LOSS_SECONDS = 2;

/** Arguments: the port and password of Redis. Prints each row and the guest's time, once both stores have acknowledged them. */
const WRITER = String.raw`import psycopg2, socket, sys, time
link, redis = psycopg2.connect('${WRITER_URL}'), socket.create_connection(('${REDIS_HOST}', sys.argv[1]))
link.autocommit, cursor = True, link.cursor()
def tell(command):
    redis.sendall(command.encode() + b'\r\n')
    assert redis.recv(99) == b'+OK\r\n'
tell('AUTH ' + sys.argv[2])
for _ in range(10000):
    cursor.execute('INSERT INTO rows DEFAULT VALUES RETURNING n')
    at = time.time()
    tell(f'SET written {at}')
    print(cursor.fetchone()[0], at, flush=True)
    time.sleep(0.2)`;

/** Prints each record of the agent that is no JSON, and each layer in the registry that does not match its digest. */
const FIND_DAMAGE = `find /var/lib/deis /etc/deis -name '*.json' -exec python3 -c '
import json, sys
for name in sys.argv[1:]:
    try: json.load(open(name))
    except ValueError: print(name)' {} +
find /var/lib/docker-registry -path '*/blobs/*' -name data -size -1000k -exec sha256sum {} + | awk 'index($2, $1) == 0'`;

/** The second step prints a cue and then waits, so that the power can be cut while it runs. */
const siteOf = (build: number) => ({
  page: `build ${build}`,
  Dockerfile:
    'FROM busybox\nCOPY page /www/index.html\nRUN sleep 7; echo waited; sleep 3\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /www\n',
});

/** `app` has a Redis. `psql` is a command for the node. */
export async function testPowerCuts(
  story: TestContext,
  guest: Guest,
  first: SingleNode,
  { app, psql }: { app: string; psql: string },
): Promise<void> {
  let node = first;
  const { port, password } = await node.call('redisLogin', { app });
  await node.shell(`${psql} -c "CREATE ROLE writer LOGIN PASSWORD 'secret' IN ROLE ${APPS_ROLE}" \
    -c 'CREATE DATABASE writer OWNER writer' -c '\\c writer' -c 'SET ROLE writer; CREATE TABLE rows (n serial)'`);
  const writes: { row: string; at: number }[] = [];

  async function startWriter(): Promise<void> {
    const before = writes.length;
    let rest = '';
    const onStdout = (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      for (const [row = '', at] of lines.map((line) => line.split(' '))) writes.push({ row, at: Number(at) });
    };
    const command = ['python3', '-c', WRITER, `${port}`, password];
    let end = '';
    const running = node.connection.exec(command, { onStdout, timeoutMs: Infinity });
    void running.then(({ stderr }) => stderr, String).then((text) => (end = text));
    await eventually(async () => assert.ok(writes.length > before + 20 || end !== ''), PATIENCE_MS);
    assert.equal(end, '');
  }

  async function cutAndCheck(t: TestContext): Promise<void> {
    await guest.cutPower();
    node = await guest.logIn();
    const ask = (sql: string) => patiently(() => node.shell(`psql -At '${WRITER_URL}' -c '${sql}'`));
    const stored = new Set((await ask('TABLE rows')).split('\n'));
    const lost = writes.filter(({ row }) => !stored.has(row));
    assert.equal(lost.length, 0, `${lost.length} of ${writes.length} acknowledged rows are lost.`);

    const read = `valkey-cli -e --no-auth-warning -h ${REDIS_HOST} -p ${port} -a ${password} GET written`;
    const seconds = Math.max(0, (writes.at(-1)?.at ?? NaN) - Number(await patiently(() => node.shell(read))));
    t.diagnostic(`All ${writes.length} rows exist. Redis has lost the last ${seconds.toFixed(1)} s.`);
    assert.ok(seconds <= REDIS_LOSS_SECONDS);
    assert.equal(await node.shell(FIND_DAMAGE), '');
  }

  /** An empty or wrong page fails at once. */
  const assertServes = async (...builds: number[]) => {
    const page = await patiently(() => node.visit(SITE));
    assert.ok(builds.map((build) => siteOf(build).page).includes(page), `The page is "${page}".`);
  };

  await story.test('a power cut right after a deploy loses no row and not the release', async (t) => {
    await node.deploy(SITE, siteOf(1));
    await startWriter();
    await node.deploy(SITE, siteOf(2));
    await cutAndCheck(t);
    await assertServes(2);
  });

  for (const [moment, build, cue] of [
    ['a build', 3, /^#\d+ [\d.]+ waited/],
    ['the start of a new process', 4, /Starting processes/],
  ] as const)
    await story.test(`a power cut during ${moment} loses no row, and the deploy can be repeated`, async (t) => {
      await startWriter();
      await new Promise<void>((resolve, reject) => {
        const onText = (text: string) => void (cue.test(text) && resolve());
        node.deploy(SITE, siteOf(build), onText).then(() => reject(new Error('The deploy has ended.')), reject);
      });
      await cutAndCheck(t);
      await assertServes(build - 1, build);
      await patiently(async () => {
        const { apps } = await node.call('apps', {});
        assert.equal(apps.find(({ name }) => name === SITE)?.busyWith, undefined);
      });
      await node.deploy(SITE, siteOf(build));
      await assertServes(build);
    });

  await story.test('with fsync off, the check finds lost rows', async (t) => {
    await node.shell(`${psql} -c 'ALTER SYSTEM SET fsync = off' -c 'SELECT pg_reload_conf()'`);
    await startWriter();
    await assert.rejects(cutAndCheck(t), ({ message }: Error) => {
      t.diagnostic(message);
      return message.includes('acknowledged rows are lost');
    });
  });
}
