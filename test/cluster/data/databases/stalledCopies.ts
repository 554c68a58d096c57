/** Both standbys need a part of the log that the primary has dropped, so their old copies are the only spare ones. */
import assert from 'node:assert/strict';
import { ASIDE_FOLDER, DATABASE_FOLDER } from '../../../../src/protocol/database/server';
import { sqlOn, waitForDatabase, withholdLog } from '../../rig/database';
import { eventually } from '../../rig/eventually';
import { loseLog } from '../../rig/lostLog';
import type { OpenCluster } from '../../rig/window';

const HAS_COPY = `cd ${DATABASE_FOLDER}/postgres/17 && [ -e global/pg_control -a ! -e backup_label ]`;
const HAS_COPY_ASIDE = `[ -n "$(ls ${ASIDE_FOLDER})" ]`;

export async function testStalledCopies(cluster: OpenCluster) {
  const { primary, standbys } = await waitForDatabase(cluster);
  async function countStandbys(condition: string): Promise<number> {
    const ask = (node: string) => cluster.onNode(node, 'sudo', 'sh', '-c', `${condition} && echo yes; true`);
    return (await Promise.all(standbys.map(ask))).filter((answer) => answer === 'yes').length;
  }
  await sqlOn(cluster, primary, "CREATE TABLE public.marks AS SELECT 'kept'");
  await Promise.all(standbys.map((node) => withholdLog(cluster, node, true)));
  await waitForDatabase(cluster, 1);
  await loseLog(cluster, primary);
  await Promise.all(standbys.map((node) => withholdLog(cluster, node, false)));

  let fewestCopies = standbys.length;
  let mostAside = 0;
  await eventually(
    async () => {
      fewestCopies = Math.min(fewestCopies, await countStandbys(HAS_COPY));
      mostAside = Math.max(mostAside, await countStandbys(HAS_COPY_ASIDE));
      const { database } = await cluster.look();
      assert.equal(database?.copies.length, 3, JSON.stringify(database));
    },
    240_000,
    1_500,
  );
  assert.equal(fewestCopies, 1, 'One standby at a time must give up its copy.');
  assert.ok(mostAside > 0, 'The first standby has deleted its old copy.');
  for (const node of standbys) assert.equal(await sqlOn(cluster, node, 'TABLE public.marks'), 'kept');
  await eventually(async () => assert.equal(await countStandbys(HAS_COPY_ASIDE), 0), 60_000, 1_000);
}
