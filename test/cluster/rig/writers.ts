/** A client on each node that inserts rows through the node's proxy, and tells which commits were acknowledged. */
import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { APPS_ROLE, DATABASE_PROXY } from '../../../src/protocol/database/server';
import { findRivals, longestPause, type Commit } from '../../faults/cluster/commits';
import { sqlOn, waitForDatabase } from './database';
import { eventually } from './eventually';
import { nodesOf } from './nodes';
import type { OpenCluster } from './window';

export const WRITER_URL = `postgres://writer:secret@${DATABASE_PROXY.host}:${DATABASE_PROXY.port}/writer`;

/** Patroni has brought Python and its client. It ends when its input is closed, or after two hours. */
export const WRITER_CLIENT = `import json, os, psycopg2, random, sys, threading, time
threading.Thread(target=lambda: (sys.stdin.read(), os._exit(0)), daemon=True).start()
link, row, end = None, random.randrange(2**30) * 2**20, time.time() + 7200
while time.time() < end:
    time.sleep(0.2)
    try:
        link = link or psycopg2.connect('${WRITER_URL}', connect_timeout=3)
        link.autocommit, row, cursor, sent = True, row + 1, link.cursor(), time.time()
        cursor.execute('INSERT INTO rows VALUES (%s) RETURNING pg_walfile_name(pg_current_wal_lsn()), inet_server_addr()', (row,))
        log, server = cursor.fetchone()
        print(json.dumps(dict(row=row, timeline=int(log[:8], 16), server=server, sentAt=sent * 1000, at=time.time() * 1000)), flush=True)
    except psycopg2.Error:
        link = None`;

/** Runs of consecutive rows, which keeps the answer short. */
const RUNS =
  'SELECT min(n), max(n) FROM (SELECT n, n - row_number() OVER (ORDER BY n) AS run FROM rows) numbered GROUP BY run';

export async function addWriterDatabase(cluster: OpenCluster): Promise<void> {
  const { primary } = await waitForDatabase(cluster);
  if ((await sqlOn(cluster, primary, "SELECT to_regrole('writer')")) !== '') return;
  await sqlOn(cluster, primary, `CREATE ROLE writer LOGIN PASSWORD 'secret' IN ROLE ${APPS_ROLE}`);
  await sqlOn(cluster, primary, 'CREATE DATABASE writer OWNER writer');
  await sqlOn(cluster, primary, 'SET ROLE writer; CREATE TABLE rows (n bigint PRIMARY KEY)', 'writer');
}

export type Writers = Awaited<ReturnType<typeof startWriters>>;

/** Collects what the clients print, and checks it against the database. */
export function watchCommits(cluster: OpenCluster) {
  const commits: Commit[] = [];

  /** With `servers`, only a commit by a primary at one of those addresses counts. */
  async function waitForCommit(servers?: readonly string[]): Promise<void> {
    const since = Date.now();
    const counts = ({ sentAt, server }: Commit): boolean => sentAt > since && (servers?.includes(server) ?? true);
    await eventually(() => Promise.resolve(assert.ok(commits.some(counts), 'No write is acknowledged.')));
  }

  /** How many of the commits so far are missing on this node, which must be the primary. */
  async function countLost(primary: string): Promise<number> {
    const acknowledged = [...commits];
    const runs = (await sqlOn(cluster, primary, RUNS, 'writer')).split('\n').map((line) => line.split('|').map(Number));
    return acknowledged.filter(({ row }) => !runs.some(([first = 0, last = 0]) => row >= first && row <= last)).length;
  }

  return {
    commits,
    readFrom(output: Readable): void {
      createInterface(output)
        .on('line', (line) => /^\{.*\}$/.test(line) && commits.push(JSON.parse(line) as Commit))
        .on('error', () => undefined);
    },
    waitForCommit,
    countLost,
    /** In seconds. */
    pauseSince: (since: number): number => Math.round(longestPause(commits, since) / 100) / 10,
    /** Throws unless writes go on, every acknowledged row exists, and no two primaries have acknowledged at the same time. */
    async check(copies?: number): Promise<void> {
      await waitForCommit();
      const lost = await countLost((await waitForDatabase(cluster, copies)).primary);
      assert.equal(lost, 0, `${lost} of ${commits.length} acknowledged rows are lost.`);
      assert.deepEqual(findRivals(commits), [], 'Two primaries have acknowledged commits.');
    },
  };
}

/** For a cluster on this computer. */
export async function startWriters(cluster: OpenCluster) {
  await addWriterDatabase(cluster);
  const watched = watchCommits(cluster);
  const running = new Map<string, ChildProcess>();
  let isStopped = false;
  async function startMissing(): Promise<void> {
    for (const { container, status } of await nodesOf(cluster.id)) {
      if (isStopped || status === 'off' || running.has(container)) continue;
      const child = spawn('docker', ['exec', '-i', container, 'python3', '-c', WRITER_CLIENT], {
        stdio: ['pipe', 'pipe', 'ignore'],
      });
      running.set(
        container,
        child.on('close', () => running.delete(container)),
      );
      child.stdin.on('error', () => undefined);
      watched.readFrom(child.stdout);
    }
  }
  await startMissing();
  const timer = setInterval(() => void startMissing().catch(() => undefined), 5_000);
  await watched.waitForCommit();

  return {
    ...watched,
    stop(): void {
      isStopped = true;
      clearInterval(timer);
      for (const child of running.values()) child.stdin?.end();
    },
  };
}
