/** The weekly restore test. It runs beside a standby, because commits don't wait for the slowest one, or without a database on the leader. */
import { existsSync } from 'node:fs';
import pLimit from 'p-limit';
import { ALL_REDIS, type RestoreTest } from '../../core/model/data/backups';
import { formatSize } from '../../core/model/format';
import type { Result } from '../../protocol';
import type { BackupsRecord, History } from '../../protocol/backups';
import type { Agent } from '../apps/agent';
import { readState } from '../cluster/state';
import { AgentError } from '../errors';
import type { Stream } from '../stream';
import { log, MINUTE, DAY } from '../system/timing';
import { hasDatabase } from '../database/primary';
import { readCopies, readDatabaseStatus } from '../database/server/status';
import { authorOf } from './author';
import { removeLeftoverKeys } from './redisKeys';
import { testRedis } from './redisTest';
import { Repository } from './repository';
import { testBackup } from './restoreTest';
import { removeScratch, SCRATCH_FOLDER } from './scratchServer';
import { hasPassed, readSettings, updateSettings } from './settings';
import { reportIfUnexpected } from '../system/unexpected';
import { isBusy, runUnlessAborted } from '../system/queue';

/** The node that tests renews its claim. If it dies, or can't open the bucket, the next attempt comes when the claim has ended. */
const CLAIM = { renewMs: MINUTE, lastsMs: 5 * MINUTE } as const;
/** It starts empty, so that each test also proves the index in the bucket. */
const CACHE = `${SCRATCH_FOLDER}/cache`;

const oneAtATime = pLimit(1);

/** A database without tables has proven little, and a new one is often tested before its first migration. */
export function isTestDue({ lastAt, restoreTest }: Pick<History, 'lastAt' | 'restoreTest'>, time: number): boolean {
  const isProven = (restoreTest?.tables ?? restoreTest?.keys ?? 0) > 0;
  return lastAt !== undefined && hasPassed(isProven ? 7 * DAY : DAY, restoreTest?.testedAt, time);
}

const claimantOf = ({ tester }: Pick<BackupsRecord, 'tester'> = {}): string | undefined =>
  hasPassed(CLAIM.lastsMs, tester?.renewedAt) ? undefined : tester?.address;

/** The standby with the most free disk. Whole gigabytes are compared, so that the nodes mostly agree. */
function chooseStandby(agent: Agent): string | undefined {
  const { primary, copies = [] } = readDatabaseStatus(agent) ?? {};
  return readCopies(agent)
    .filter(({ address }) => address !== primary && copies.includes(address))
    .map(({ address, freeBytes = 0 }) => ({ address, room: Math.floor(freeBytes / 2 ** 30) }))
    .sort((a, b) => b.room - a.room || (a.address < b.address ? -1 : 1))[0]?.address;
}

/** On the node that is testing already, a second test waits for the first. */
export function findRestoreTester(agent: Agent): Promise<Result<'findRestoreTester'>> {
  const claimant = claimantOf(agent.view.known.state.backups);
  const isUp = claimant !== undefined && agent.peers.answers(claimant);
  return Promise.resolve({ address: isUp ? claimant : (chooseStandby(agent) ?? agent.address) });
}

interface Run {
  readonly settings: BackupsRecord;
  readonly signal: AbortSignal;
  readonly report: (text: string) => void;
}

async function testNewest({ settings, signal, report }: Run, app: string, hasRetried = false): Promise<RestoreTest> {
  const repository = new Repository(settings.bucket, signal, CACHE);
  await repository.open();
  const backup = await repository.findNewest(app, authorOf(await readState(), settings.cluster));
  if (backup === undefined) {
    const detail = 'The bucket has no backup of this database. Check what deletes its objects.';
    return { outcome: 'failed', testedAt: Date.now(), detail };
  }
  let isUnread = false as boolean;
  const readDump = async function* (limited: AbortSignal): AsyncGenerator<Buffer> {
    let bytes = 0;
    let reported = -Infinity;
    try {
      for await (const chunk of new Repository(settings.bucket, limited, CACHE).readDump(backup)) {
        bytes += chunk.length;
        if (bytes - reported >= 2 ** 23)
          report(`${app}: ${formatSize((reported = bytes))} of ${formatSize(backup.bytes)}`);
        yield chunk;
      }
    } catch (error) {
      isUnread = !limited.aborted;
      throw error;
    }
  };
  const test = await testBackup(backup, readDump, signal);
  // The test takes no lock, so the daily prune may have moved the data meanwhile.
  return isUnread && !hasRetried ? await testNewest({ settings, signal, report }, app, true) : test;
}

/** The test takes no lock, so a second try rules out that the daily prune has moved the data meanwhile. */
async function testNewestKeys({ settings, signal }: Run): Promise<RestoreTest> {
  const author = authorOf(await readState(), settings.cluster);
  const test = () => testRedis(new Repository(settings.bucket, signal), author, signal);
  const first = await test();
  return first.outcome === 'failed' ? await test() : first;
}

async function testEach(address: string, run: Run, histories: readonly History[]): Promise<Result<'testRestore'>> {
  const { settings } = run;
  const renew = () => updateSettings(settings, () => ({ tester: { address, renewedAt: Date.now() } }));
  const timer = setInterval(() => void renew().catch(reportIfUnexpected), CLAIM.renewMs);
  const tests = [];
  try {
    await removeScratch();
    for (const { app, lifetime } of histories) {
      if ((await renew()) === undefined)
        throw new AgentError('interrupted', 'The backups have been stopped or moved meanwhile.');
      run.report(app);
      const restoreTest = await (app === ALL_REDIS ? testNewestKeys(run) : testNewest(run, app));
      log(`Restore test of ${app}: ${restoreTest.outcome}.`);
      await updateSettings(settings, ({ databases, apps }) => ({
        apps: apps && app === ALL_REDIS ? { ...apps, restoreTest } : apps,
        databases: databases?.map((each) =>
          each.app === app && each.lifetime === lifetime ? { ...each, restoreTest } : each,
        ),
      }));
      tests.push({ app, ...restoreTest });
    }
  } finally {
    clearInterval(timer);
    await removeScratch();
  }
  await updateSettings(settings, ({ tester }) => (tester?.address === address ? { tester: undefined } : undefined));
  return { tests };
}

const listSaved = ({ databases = [], apps }: BackupsRecord): History[] =>
  [...databases, ...(apps?.hasRedis === true ? [{ ...apps, app: ALL_REDIS }] : [])].filter(
    ({ lastAt }) => lastAt !== undefined,
  );

const findDue = (record: BackupsRecord): History[] => listSaved(record).filter((each) => isTestDue(each, Date.now()));

export async function testRestoresWhenDue(agent: Agent): Promise<void> {
  const { address, view } = agent;
  if (isBusy(oneAtATime)) return;
  // The agent or its node has died during a test. systemd has ended the server with the agent.
  if (existsSync(SCRATCH_FOLDER)) await oneAtATime(() => removeScratch());
  await removeLeftoverKeys();
  const { backups, turn } = view.known.state;
  if (backups === undefined || findDue(backups).length === 0 || claimantOf(backups) !== undefined) return;
  const isChosen = hasDatabase(view.known.state) ? chooseStandby(agent) === address : view.isLeader;
  if (!view.hasQuorum || turn?.address !== undefined || !isChosen) return;
  await oneAtATime(async () => {
    const tester = { address, renewedAt: Date.now() };
    const settings = await updateSettings(backups, (record) =>
      claimantOf(record) === undefined && findDue(record).length > 0 ? { tester } : undefined,
    );
    if (settings?.tester !== tester) return;
    const run = { settings, signal: new AbortController().signal, report: () => undefined };
    await testEach(address, run, findDue(settings));
  });
}

export async function testRestore({ address, view }: Agent, stream: Stream): Promise<Result<'testRestore'>> {
  const report = (text: string): void => stream.send({ event: 'output', text });
  if (isBusy(oneAtATime)) report('Waiting for the test that is running');
  const testAll = async (): Promise<Result<'testRestore'>> => {
    const settings = await readSettings();
    const saved = listSaved(settings);
    if (saved.length === 0) throw new AgentError('notFound', 'There is no backup to test yet. Run Back Up Now first.');
    return await testEach(address, { settings, signal: stream.signal, report }, saved);
  };
  return await runUnlessAborted(oneAtATime, testAll, stream.signal).finally(() => view.refresh());
}
