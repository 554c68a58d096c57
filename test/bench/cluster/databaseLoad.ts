/** What one client can ask of the database, and what it must not cost the others. It needs 6 GB of disk and 1 GB of memory. */
import assert from 'node:assert/strict';
import { ASIDE_FOLDER, DATABASE_FOLDER, POSTGRES_PROGRAMS } from '../../../src/protocol/database/server';
import { begin } from '../../faults/cluster/breakage';
import { databaseCluster, sqlOn, waitForDatabase, withholdLog } from '../../cluster/rig/database';
import { eventually } from '../../cluster/rig/eventually';
import { loseLog } from '../../cluster/rig/lostLog';
import { docker, nodesOf } from '../../cluster/rig/nodes';
import { context } from '../../cluster/rig/window';
import { startWriters, WRITER_URL } from '../../cluster/rig/writers';
import { timedCases } from './timedCases';

const PSQL = `${POSTGRES_PROGRAMS}/psql -XqAt ${WRITER_URL}`;
const LARGE_RESULT = "COPY (SELECT repeat('x', 1000) FROM generate_series(1, 60000)) TO STDOUT";
const GOOD_SLOTS = "SELECT count(*) FROM pg_replication_slots WHERE wal_status <> 'lost' AND NOT temporary";
/** About 160 MB, until the session ends. */
const HOLD_MEMORY = `SET work_mem = '1GB'; BEGIN;
DECLARE held CURSOR FOR SELECT n, repeat('x', 900) FROM generate_series(1, 150000) n ORDER BY 1 DESC; MOVE 1 IN held`;

const cluster = await databaseCluster('load');
const writers = await startWriters(cluster);
const { primary, standbys } = await waitForDatabase(cluster);
const containers = new Map((await nodesOf(cluster.id)).map(({ name, container }) => [name, container]));
const { step, printAndExit } = timedCases('a database under load');

/** Not over SSH, which would share the slow link. */
const shell = async (node: string, script: string, ...words: string[]): Promise<string> =>
  (await docker(['exec', containers.get(node) ?? '', 'sh', '-c', script, 'sh', ...words], { timeoutMs: 300_000 }))
    .join('\n')
    .trim();
/** One session through a standby's proxy, which goes on after an error. Gives the rows and the errors. */
const asApp = (...statements: string[]): Promise<string> =>
  shell(standbys[0] ?? '', `${PSQL} "$@" 2>&1; true`, ...statements.flatMap((sql) => ['-c', sql]));
const warnings = async (): Promise<string> => (await cluster.look()).database?.warnings.join('\n') ?? '';

await step('builds an index that sorts 600 MB', async () => {
  const answer = await asApp(
    // A temporary table spares the standbys.
    'CREATE TEMP TABLE wide AS SELECT generate_series(1, 1300000) n',
    "CREATE INDEX ON wide (n, repeat(chr(65 + n % 2), 480)); SELECT pg_indexes_size('wide') > 600 * 2 ^ 20",
  );
  assert.equal(answer, 't');
});

await step('fails a runaway query by itself, and keeps its session', async () => {
  const runaway = "SELECT length(json_agg(repeat('x', 1000))::text) FROM generate_series(1, 500000)";
  assert.match(await asApp(runaway, "SELECT 'alive'"), /ERROR: +out of memory[^]*alive$/);
});

await step('ends only as many large queries as it must, and says why', async () => {
  const [small, ...large] = await Promise.all(
    ['SELECT 1', ...Array<string>(4).fill(HOLD_MEMORY)].map((sql) => asApp(sql, "SELECT pg_sleep(15), 'alive'")),
  );
  assert.match(small ?? '', /alive$/);
  assert.ok([1, 2].includes(large.filter((answer) => answer.endsWith('alive')).length));
  assert.match(await warnings(), /database writer was ended, because it used \d+ MB of memory/);
});

await step('keeps every copy through a bulk write on a slow link, and says "catching up"', async (note) => {
  const copyFiles = () => Promise.all(standbys.map((node) => shell(node, `stat -c %w ${DATABASE_FOLDER}/*/17/base`)));
  const files = await copyFiles();
  const start = Date.now();
  await shell(primary, 'tc qdisc add dev eth0 root tbf rate 100mbit burst 1mb latency 50ms');
  // The log alone, without a table that five nodes would store again.
  const write = asApp(
    "SELECT count(pg_logical_emit_message(true, 'bulk', repeat('x', 1 << 20))) FROM generate_series(1, 720)",
  );
  try {
    const least = 'SELECT min(pg_current_wal_lsn() - restart_lsn) > 560 * 2 ^ 20 FROM pg_replication_slots';
    await eventually(async () => assert.equal(await sqlOn(cluster, primary, least), 't'), 90_000);
    await sqlOn(cluster, primary, 'CHECKPOINT');
    assert.equal(await sqlOn(cluster, primary, GOOD_SLOTS), '4');
    await eventually(async () => {
      const { summary, database } = await cluster.look();
      assert.match(summary, /1 of 5 copies, with 4 catching up/);
      assert.match(database?.warnings.join() ?? '', /are catching up with the primary/);
      assert.doesNotMatch(database?.warnings.join() ?? '', /power on|replace/i);
    }, 30_000);
    await assert.rejects(cluster.operator.nodes.power(cluster.id, primary, 'power_off', context), /4 catching up/);
  } finally {
    await shell(primary, 'tc qdisc del dev eth0 root');
  }
  assert.equal(await write, '720');
  await writers.check();
  assert.deepEqual(await copyFiles(), files);
  note(`The longest pause was ${writers.pauseSince(start)} s.`);
});

await step('frees the lock of a node that dies while a reply is under way', async (note) => {
  const nodes = await nodesOf(cluster.id);
  const node = nodes.find(({ name }) => name === standbys[3]) ?? assert.fail();
  const script = `(${PSQL} -c 'SELECT pg_advisory_lock(46)' -c "$1" | sleep 150) > /dev/null 2>&1 &`;
  await shell(node.name, script, LARGE_RESULT);
  const writing = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'ClientWrite'";
  await eventually(async () => assert.equal(await sqlOn(cluster, primary, writing), '1'));
  const end = await begin([{ kind: 'split', node }], nodes);
  const start = Date.now();
  try {
    assert.equal(await asApp("SET lock_timeout = '75s'", "SELECT 'free' FROM pg_advisory_lock(46)"), 'free');
    note(`It took ${Math.round((Date.now() - start) / 1000)} s.`);
  } finally {
    await end();
  }
  await writers.check();
});

await step('rebuilds four standbys one at a time, and says why they wait', async (note) => {
  await Promise.all(standbys.map((node) => withholdLog(cluster, node, true)));
  await waitForDatabase(cluster, 1);
  await loseLog(cluster, primary);
  await Promise.all(standbys.map((node) => withholdLog(cluster, node, false)));
  const said = new Set<string>();
  const start = Date.now();
  let fewest = standbys.length;
  const hasCopy = `cd ${DATABASE_FOLDER}/postgres/17 && [ -e global/pg_control -a ! -e backup_label ] && echo yes; true`;
  await eventually(
    async () => {
      const answers = await Promise.all(standbys.map((node) => shell(node, hasCopy)));
      fewest = Math.min(fewest, answers.filter((answer) => answer === 'yes').length);
      const { database } = await cluster.look();
      for (const warning of database?.warnings ?? []) said.add(warning);
      assert.ok(fewest < standbys.length && database?.copies.length === 5, JSON.stringify(database));
    },
    360_000,
    1_000,
  );
  note(`It took ${Math.round((Date.now() - start) / 1000)} s.`);
  assert.equal(fewest, 3);
  assert.match([...said].join(), /waits for its turn/);
  assert.match([...said].join(), /has moved its copy .* because it could not catch up/);
  assert.doesNotMatch([...said].join(), /recovery|power on/i);
  await writers.check();
  await eventually(async () => {
    assert.equal(await sqlOn(cluster, primary, GOOD_SLOTS), '4');
    for (const node of standbys) assert.equal(await shell(node, `ls ${ASIDE_FOLDER} 2> /dev/null; true`), '');
  }, 60_000);
});

printAndExit();
