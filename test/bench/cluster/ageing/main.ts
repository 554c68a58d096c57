/** Runs in the rig, and prints the rows of the bench as JSON. */
import assert from 'node:assert/strict';
import { TRAFFIC_FOLDER } from '../../../../src/agent/traffic/trafficStore';
import { DAY } from '../../../../src/core/model/measures';
import { databaseCluster } from '../../../cluster/rig/database';
import { eventually } from '../../../cluster/rig/eventually';
import { nodesOf } from '../../../cluster/rig/nodes';
import { snapshotCopier, yearBefore } from '../../../cluster/rig/oldBackups';
import { mountBackupPrograms, startS3Server } from '../../../cluster/rig/s3Server';
import { visitNode } from '../../../cluster/rig/visitRouter';
import { context } from '../../../cluster/rig/window';
import { timedCases } from '../timedCases';
import { extrapolate, measure, ROUND } from './growth';
import { FORGOTTEN, openShop, work } from './shop';

const root = await mountBackupPrograms();
const bucket = (await startS3Server(root)).bucket('backups');
const cluster = await databaseCluster('old', 3);
const { operator, id } = cluster;
const routers = await nodesOf(id);
const nodes = routers.map(({ name }) => name);
const onAll = (script: string) => Promise.all(nodes.map((node) => cluster.onNode(node, 'sudo', 'sh', '-ec', script)));
await openShop(cluster);
await operator.backups.setUp(id, bucket, context);
const [first = assert.fail()] = await operator.backups.list(id, context);
const copy = await snapshotCopier(root, bucket, first.id);
await copy(yearBefore(first.takenAt));

const oldLog = `${new Date(Date.now() - 365 * DAY).toISOString().slice(0, 13)}.1.log`;
// A node makes an app's folder when it first counts a request.
for (const { address } of routers) await visitNode(address, `${FORGOTTEN}.localhost`);
await eventually(() => onAll(`cd ${TRAFFIC_FOLDER}/apps/${FORGOTTEN}.*; echo old > ${oldLog}`));

const { rows, step, printAndExit } = timedCases('an old cluster');
const measureAfter = async (round: Parameters<typeof work>[2]) => {
  await work(cluster, nodes, round);
  return await measure(cluster, nodes, FORGOTTEN);
};
// The warm-up fills the places of old images, tasks and runs.
const before = await measureAfter({ deploys: 3, backups: 2, jobs: 6, checks: 50 });
rows.push(...extrapolate(before, await measureAfter(ROUND), await measureAfter(ROUND)));

// An agent looks for them every ten minutes.
await step('has deleted its old logs', () =>
  eventually(
    async () => assert.equal((await onAll(`find ${TRAFFIC_FOLDER} -name ${oldLog}`)).join(''), ''),
    600_000,
    5_000,
  ),
);

printAndExit();
