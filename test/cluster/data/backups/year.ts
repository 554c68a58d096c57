/** Go programs ignore a faked clock, so the bucket and the record of the backups are backdated instead. */
import assert from 'node:assert/strict';
import { DAY, HOUR } from '../../../../src/core/model/measures';
import { eventually } from '../../rig/eventually';
import { restic, snapshotCopier, yearBefore } from '../../rig/oldBackups';
import { recordChange } from '../../rig/records';
import { APP, ORDERS, type Orders } from './orders';

const YEAR = 365 * DAY;
const BACKDATE = `(text) => JSON.stringify(JSON.parse(text, (key, value) => (key.endsWith("At") ? value - ${YEAR} : value)))`;

/** Gives the packs that only an expired backup uses. */
async function addPast({ root, bucket, listBackups }: Orders, listPacks: () => Promise<string[]>): Promise<string[]> {
  const [first = assert.fail()] = await listBackups();
  const copy = await snapshotCopier(root, bucket, first.id);
  await copy(yearBefore(first.takenAt));
  // Only this backup has its data, and it is too old to stay.
  const { tags } = JSON.parse(await restic(root, bucket, 'cat', 'snapshot', first.id)) as { tags: string[] };
  const labels = [`--tag=${tags.join()}`, '--time=2020-01-01 00:00:00', `--stdin-filename=${APP}.dump`];
  const packs = await listPacks();
  await restic(root, bucket, 'backup', ...labels, '--stdin-from-command', '--', 'head', '-c2M', '/dev/urandom');

  return (await listPacks()).filter((pack) => !packs.includes(pack));
}

export async function agesByYear(orders: Orders) {
  const { cluster, primary, root, bucket, history, status, listBackups } = orders;
  const listPacks = async () => (await restic(root, bucket, 'list', 'packs', '--no-lock')).split('\n');
  const soon = (check: () => Promise<unknown>) => eventually(check, 120_000, 2_000);
  const expiredPacks = await addPast(orders, listPacks);
  assert.notDeepEqual(expiredPacks, []);
  await soon(async () => assert.equal((await history())?.restoreTest?.outcome, 'passed'));

  const since = Date.now();
  // An agent may write the record at the same moment.
  await soon(() => cluster.onNode(primary, 'sudo', 'node', '-e', recordChange('deis.backups', BACKDATE)));

  await soon(async () => assert.ok(((await status())?.lastAt ?? 0) > since, 'No backup was taken.'));
  await soon(async () => assert.ok(((await history())?.restoreTest?.testedAt ?? 0) > since, 'No restore was tested.'));
  const test = (await history())?.restoreTest;
  assert.deepEqual([test?.outcome, test?.rows], ['passed', ORDERS], test?.detail);
  await soon(async () =>
    assert.ok(!(await listPacks()).some((pack) => expiredPacks.includes(pack)), 'The bucket is not pruned.'),
  );
  const ages = (await listBackups()).map(({ takenAt }) => since - takenAt);
  assert.ok(ages.filter((age) => age < 4 * DAY + HOUR).length >= 96, 'Hourly backups are missing.');
  assert.ok(ages.length < 140, `${ages.length} backups stay.`);
  assert.ok(Math.abs(Math.max(...ages) - YEAR) < 45 * DAY, `The oldest is ${Math.max(...ages) / DAY} days old.`);
}
