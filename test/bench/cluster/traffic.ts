/** Runs in the rig, and prints the rows of the bench as JSON. The week's counts and the logs are written straight to the nodes' files. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { TRAFFIC_FOLDER } from '../../../src/agent/traffic/trafficStore';
import { stepsOf } from '../../../src/ui/dashboard/reduce';
import { deploy } from '../../cluster/apps/apps';
import { databaseCluster, waitForDatabase } from '../../cluster/rig/database';
import { nodesOf } from '../../cluster/rig/nodes';
import { context } from '../../cluster/rig/window';
import { inNode } from './contender';
import { IDLE_WITH_DATABASE, measureIdleAgent } from './idleAgent';

const WRITE_LOGS = `const [folder, first, end] = process.argv.slice(1);
fs.mkdirSync(folder, { recursive: true });
for (let file = Number(first); file < end; file++) {
  const time = new Date(Date.now() - (file + 1) * 1_800_000).toISOString();
  const line = (text) => (time + ' web.1 v1: ' + text).padEnd(127, ' GET /products/17 200') + '\\n';
  fs.writeFileSync(folder + '/' + time + '.log', line('Needle ' + os.hostname()) + line('hay').repeat(8191));
}`;
const WRITE_WEEK = `for (const folder of process.argv.slice(1)) for (let day = 0; day < 8; day++) {
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(folder + '/' + new Date(Date.now() - day * 864e5).toISOString().slice(0, 10) + '.minutes', new Float64Array(3 * 1440).fill(100));
}`;
const ANONYMOUS_MB = `| awk '/^RssAnon/ { sum += $2 } END { print sum / 1024 }'`;
const AGENT_MB = `cat /proc/$(systemctl show --value --property=MainPID deis-agent)/status ${ANONYMOUS_MB}`;

const rows: object[] = [];
const cluster = await databaseCluster('benchlogs');
const { operator, id } = cluster;
const nodes = await nodesOf(id);
const onAll = (...command: string[]) => Promise.all(nodes.map((node) => inNode(node, ...command)));
const agentMb = async () => Math.max(...(await onAll('sh', '-c', AGENT_MB)).map(Number));

async function createApp(app: string): Promise<string> {
  await operator.apps.create(id, app, context);
  const record = await cluster.onNode(
    'benchlogs-1',
    'docker',
    'config',
    'inspect',
    '--format={{index .Spec.Labels "deis.record"}}',
    `deis.app.${app}`,
  );
  return `${TRAFFIC_FOLDER}/apps/${app}.${JSON.parse(record).createdAt}`;
}

async function timed<T>(work: () => Promise<T>) {
  const start = performance.now();
  const result = await work();
  return { result, seconds: (performance.now() - start) / 1000 };
}

const shop = await createApp('shop');
await operator.databases.add(id, 'shop', context);
await deploy(cluster, 'shop', { kind: 'docker', folder: path.resolve('test/fixtures/traffic') });
await waitForDatabase(cluster);
const idle = (await Promise.all(nodes.map(measureIdleAgent))).sort((a, b) => a - b);
rows.push(
  {
    name: 'idle agent with an app and a database',
    value: idle[2],
    ...IDLE_WITH_DATABASE,
    note: `highest: ${idle[4]?.toFixed(1)}`,
  },
  { name: 'its memory', value: await agentMb(), unit: 'MB' },
);

let written = 0;
const searches: number[] = [];
for (const megabytes of [100, 1000]) {
  await onAll('node', '-e', WRITE_LOGS, shop, `${written}`, `${megabytes / nodes.length}`);
  written = megabytes / nodes.length;
  const filter = { since: 0, until: Date.now(), text: 'needle', lines: 5_000 };
  const { result, seconds } = await timed(() => operator.apps.searchLogs(id, 'shop', filter, context));
  assert.equal(result.lines.length, megabytes);
  rows.push({
    name: `searching ${megabytes} MB`,
    value: seconds,
    unit: 's',
    ...(megabytes === 100 && { limit: 5 }),
    note: `the agent then has ${(await agentMb()).toFixed(0)} MB`,
  });
  searches.push(seconds);
}
const [short = NaN, long = NaN] = searches;
rows.push({ name: 'searching ten times as much', value: long / short, unit: '×', recorded: 11.7 });
const all = await timed(() =>
  operator.apps.searchLogs(id, 'shop', { since: 0, until: Date.now(), text: '', lines: 5_000 }, context),
);
assert.ok(all.result.isTruncated);
rows.push({ name: 'a search that every line matches', value: all.seconds, unit: 's', limit: 5 });

const others: string[] = [];
while (others.length < 19) others.push(await createApp(`app${others.length}`));
await onAll('node', '-e', WRITE_WEEK, shop, ...others);
const week = await timed(() => operator.ask(id, 'traffic', 'traffic', stepsOf('7 days', Date.now()), context));
assert.deepEqual(
  week.result.apps.map(({ requests }) => requests[0]),
  Array(20).fill(60 * 100 * nodes.length),
);
rows.push({ name: 'reading a week of 20 apps', value: week.seconds, unit: 's', limit: 2 });

// The cluster ends with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());
