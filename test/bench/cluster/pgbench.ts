/** pgbench on the primary's node against the database, a plain PostgreSQL with the same standbys, and one without any. */
import assert from 'node:assert/strict';
import { DATABASE_FOLDER, POSTGRES_PROGRAMS } from '../../../src/protocol/database/server';
import { waitForFullTolerance } from '../../cluster/rig/database';
import { eventually } from '../../cluster/rig/eventually';
import type { OpenCluster } from '../../cluster/rig/window';
import { WRITER_URL } from '../../cluster/rig/writers';
import { notesOf } from './figures';

const PORTS = { plain: 5499, single: 5498 };
type Rival = keyof typeof PORTS;
const RIVALS: readonly Rival[] = ['plain', 'single'];

const folderOf = (rival: Rival): string => `${DATABASE_FOLDER}/${rival}`;
const urlOf = (rival: Rival, host = '127.0.0.1'): string => `postgres://${host}:${PORTS[rival]}/postgres`;
const OURS = `${WRITER_URL}?sslmode=disable`;
const AS_POSTGRES = ['sudo', 'runuser', '-u', 'postgres', '--', 'env', '-C', '/'];

export async function measureRates(cluster: OpenCluster, runs: number) {
  const { primary, standbys } = await waitForFullTolerance(cluster);
  const address = (await cluster.look()).nodes.find(({ name }) => name === primary)?.privateAddress;
  const run = (node: string, program: string, ...words: string[]) =>
    cluster.onNode(node, ...AS_POSTGRES, `${POSTGRES_PROGRAMS}/${program}`, ...words);
  const makeFolder = (node: string, rival: Rival) =>
    cluster.onNode(node, 'sudo', 'install', '-d', '-m', '700', '-o', 'postgres', folderOf(rival));
  function start(node: string, rival: Rival, more = '') {
    const options = `-p ${PORTS[rival]} -k /tmp -c shared_buffers=32MB ${more}`;
    return run(node, 'pg_ctl', '-D', folderOf(rival), '-l', `${folderOf(rival)}/log`, '-o', options, 'start');
  }

  for (const rival of RIVALS) {
    await makeFolder(primary, rival);
    await run(primary, 'initdb', '--data-checksums', '--auth=trust', folderOf(rival));
  }
  const admit = `echo 'host replication postgres samenet trust' >> ${folderOf('plain')}/pg_hba.conf`;
  await cluster.onNode(primary, ...AS_POSTGRES, 'sh', '-c', admit);
  await start(primary, 'single');
  await start(primary, 'plain', `-h 127.0.0.1,${address} -c synchronous_standby_names='ANY 2 (*)'`);
  for (const node of standbys) {
    await makeFolder(node, 'plain');
    const source = `--dbname=${urlOf('plain', address)}`;
    await run(node, 'pg_basebackup', source, '--checkpoint=fast', '--write-recovery-conf', '-D', folderOf('plain'));
    await start(node, 'plain');
  }
  for (const url of [OURS, ...RIVALS.map((rival) => urlOf(rival))])
    await run(primary, 'pgbench', '--initialize', '--scale=8', url);

  const current = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum' AND replay_lsn = sent_lsn";
  await eventually(async () => assert.equal(await run(primary, 'psql', '-XAtc', current, urlOf('plain')), '4'));
  await waitForFullTolerance(cluster);
  // Otherwise the first run would share the disk with the writes of the new tables.
  await cluster.onNode(primary, 'sync', '--file-system', DATABASE_FOLDER);

  const rate = async (url: string) =>
    Number(/^tps = (\S+)/m.exec(await run(primary, 'pgbench', '--client=8', '--time=10', url))?.[1]);
  const rates = [];
  while (rates.length < runs) {
    const each = { single: await rate(urlOf('single')), plain: await rate(urlOf('plain')), ours: await rate(OURS) };
    rates.push(notesOf('database')('rates', each));
  }
  return rates;
}
