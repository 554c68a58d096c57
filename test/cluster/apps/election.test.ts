import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Load } from '../../faults/cluster/load';
import { eventually } from '../rig/eventually';
import { docker } from '../rig/nodes';
import { context } from '../rig/window';
import { deploy, folderOf } from './apps';
import { containersOf, emptyCluster, findLeader } from './cluster';

const app = 'slow';
/** With SLOW, it starts only when the test says so. Without, it ignores SIGTERM. */
const SERVER = `const listen = () => require('http').createServer((_, reply) => reply.end('${app} is up')).listen(8080);
if (process.env.SLOW) process.once('SIGUSR2', listen), setInterval(() => {}, 1e6);
else process.on('SIGTERM', () => {}), listen();`;

it('An app keeps answering when Swarm elects a leader during a deploy', { timeout: 600_000 }, async (t) => {
  const cluster = await emptyCluster(t);
  const { id, operator, onNode } = cluster;
  await operator.apps.create(id, app, context);
  await operator.apps.setConfig(id, app, { START_SECONDS: '300' }, context);
  const Dockerfile = 'FROM node:20\nCOPY server.js /\nEXPOSE 8080\nCMD ["node", "/server.js"]\n';
  await deploy(cluster, app, { ...folderOf({ Dockerfile, 'server.js': SERVER }), counts: { web: 2 } });
  const { leader, followers } = await findLeader(cluster);
  const { name } = followers[0] ?? assert.fail();
  const load = new Load(
    followers.map(({ address }) => address),
    { apps: [app], hostsOf: () => [`${app}.localhost`] },
  );
  t.after(() => load.stop());
  const old = await containersOf(cluster, app);
  const wanted = ['--quiet', '--no-trunc', '--filter=desired-state=running', `${app}_web`];
  const listTasks = async () => (await onNode(name, 'timeout', '10', 'docker', 'service', 'ps', ...wanted)).split('\n');
  const oldTasks = await listTasks();

  const listStarting = `docker ps --quiet --filter label=deis.app=${app} --filter health=starting`;
  const changing = operator.apps.setConfig(id, app, { SLOW: 'yes' }, context);
  changing.catch(() => undefined);
  await eventually(async () => assert.equal((await cluster.onAll(listStarting)).length, 2));
  const signalDocker = (signal: string) => docker(['exec', leader.container, 'pkill', `-${signal}`, 'dockerd']);
  await signalDocker('STOP');
  await eventually(async () => assert.ok(!(await listTasks()).some((task) => oldTasks.includes(task)))).finally(() =>
    signalDocker('CONT'),
  );
  // So many requests take twice as long as the usual drain.
  const enough = load.counts.sent + 200 * followers.length;
  await eventually(async () => assert.ok(load.counts.sent > enough));
  const start = `for id in $(${listStarting}); do pkill -USR2 -P $(docker inspect --format {{.State.Pid}} $id); done`;
  const starting = setInterval(() => void cluster.onAll(start).catch(() => undefined), 3_000);
  await changing.finally(() => clearInterval(starting));

  // Swarm itself would kill them only after more than five minutes.
  await eventually(
    async () => assert.ok(!(await containersOf(cluster, app)).some((each) => old.includes(each))),
    120_000,
  );
  assert.deepEqual(
    load.failures.map(({ text }) => text),
    [],
  );
});
