/** What only a real Docker can show about the kept log. */
import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { TRAFFIC_FOLDER } from '../../../src/agent/traffic/trafficStore';
import { DAY, MINUTE } from '../../../src/core/model/measures';
import { formatLogLine } from '../../../src/core/parse/appLog';
import { run } from '../../base/program';
import { deploy, folderOf } from '../apps/apps';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

const operator = await openOperator('logs');
const cluster = openCluster(
  operator,
  (await operator.clusters.create(swarmSpec('logs', { instances: 3 }), context)).id,
);
const { id } = cluster;
const { apps } = operator;
const nodes = await nodesOf(id);
const [first = assert.fail()] = nodes;
const shell = async (node: typeof first, script: string, ...words: string[]) =>
  (await run('docker', 'exec', node.container, 'sh', '-ec', script, ...words)).trim();
const onAll = (script: string) => Promise.all(nodes.map((node) => shell(node, script)));

const find = (app: string, text: string) =>
  apps.searchLogs(id, app, { since: Date.now() - DAY, until: Date.now() + MINUTE, text, lines: 100 }, context);
const search = async (app: string, text: string) => (await find(app, text)).lines.map((line) => line.text);
const shown = async (app: string, text: string) => (await find(app, text)).lines.map(formatLogLine).join('\n');

const WORKER = `import sys, time, traceback
print('{"id":17,"text":"' + 'я' * 21000 + '","error":"late"}')
print('A' * 80000)
print('B' * 600000)
print('POST /basket \\x1b[31m502\\x1b[0m')
try: {}['price']
except KeyError: traceback.print_exc()
for line in ['Error: no stock', '    at order (/shop.js:1:1)', '    at main (/shop.js:2:1)']:
  time.sleep(0.05); print(line, file=sys.stderr)
  time.sleep(0.05); print('GET / 200')
print('short and last')
time.sleep(3600)`;
const python = (Procfile: string, build = 'true') =>
  folderOf({ Dockerfile: `FROM python:3.13\nCOPY worker.py /\nRUN ${build}\n`, 'worker.py': WORKER, Procfile });
const RUN_WORKER = 'worker: python3 /worker.py\n';

describe('A cluster', { timeout: 30 * MINUTE }, () => {
  after(async () => {
    await operator.clusters.destroy(id, context).finally(() => operator.dispose());
  });

  it("keeps Python's output at once, with long lines whole and stack traces together", async () => {
    await apps.create(id, 'shop', context);
    await deploy(cluster, 'shop', python(RUN_WORKER));
    await eventually(async () => assert.deepEqual(await search('shop', 'and last'), ['short and last']));

    assert.deepEqual(await search('shop', '"id":17'), [`{"id":17,"text":"${'я'.repeat(21_000)}","error":"late"}`]);
    assert.deepEqual(await search('shop', 'AAAA'), ['A'.repeat(80_000)]);
    assert.equal((await search('shop', 'BBBB')).join(''), 'B'.repeat(600_000));
    assert.equal((await search('shop', '/basket 502')).length, 1);
    assert.match(
      (await search('shop', "KeyError: 'price'")).join('\n'),
      /^Traceback.*\n +File "\/worker.py"[^]*'price'$/,
    );
    assert.match((await search('shop', 'no stock')).join('\n'), /^Error.*\n +at order.*\n +at main.*$/);
    assert.deepEqual((await find('shop', 'x')).gaps, []);
  });

  it('keeps the last lines of a failed build and of a migration that has half run', async () => {
    await assert.rejects(deploy(cluster, 'shop', python(RUN_WORKER, 'echo missing $((6 * 7)); false')));
    assert.match(await shown('shop', 'missing 42'), /deploy v2: .*missing 42/);
    await assert.rejects(deploy(cluster, 'shop', python(`${RUN_WORKER}release: echo Applied 0001; exit 3\n`)));
    assert.match(await shown('shop', 'Applied'), /release v2: Applied 0001$/);
    assert.match(await shown('shop', 'The deploy failed'), /The build failed[^]*exited with code 3/);
  });

  it("shows nothing of a destroyed app's process under a new app of its name", async () => {
    await apps.destroy(id, 'shop', context);
    await apps.create(id, 'shop', context);
    assert.deepEqual([await apps.readLogs(id, 'shop', 100, context.signal), await search('shop', '')], ['', []]);
  });

  it('says where an agent has stopped suddenly, and has met no unexpected error', async () => {
    await shell(first, 'systemctl restart deis-agent');
    await eventually(async () => {
      await shell(first, `test -e ${TRAFFIC_FOLDER}/running`);
      const { gaps, missingNodes } = await find('shop', 'x');
      assert.deepEqual([gaps, missingNodes], [[], []]);
    });
    await shell(first, 'systemctl kill --signal=KILL deis-agent');
    await eventually(async () => assert.equal((await find('shop', 'x')).gaps[0]?.cause, 'stopped'));
    const journals = await onAll("journalctl --unit=deis-agent --output=cat | grep -A4 'unexpected error' || true");
    assert.equal(journals.join(''), '');
  });
});
