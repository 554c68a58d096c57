/** What only a real Docker can show about the kept log. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { DAY, MINUTE } from '../../../../src/core/model/measures';
import { formatLogLine } from '../../../../src/core/parse/appLog';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { deploy, folderOf } from '../apps';
import type { AppsCluster } from '../cluster';

const app = 'logged';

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

export async function testKeptLog(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, apps } = cluster;
  const find = (text: string) =>
    apps.searchLogs(id, app, { since: Date.now() - DAY, until: Date.now() + MINUTE, text, lines: 100 }, context);
  const search = async (text: string) => (await find(text)).lines.map((line) => line.text);
  const shown = async (text: string) => (await find(text)).lines.map(formatLogLine).join('\n');

  await t.test("keeps Python's output at once, with long lines whole and stack traces together", async () => {
    await apps.create(id, app, context);
    await deploy(cluster, app, python(RUN_WORKER));
    await eventually(async () => assert.deepEqual(await search('and last'), ['short and last']));

    assert.deepEqual(await search('"id":17'), [`{"id":17,"text":"${'я'.repeat(21_000)}","error":"late"}`]);
    assert.deepEqual(await search('AAAA'), ['A'.repeat(80_000)]);
    assert.equal((await search('BBBB')).join(''), 'B'.repeat(600_000));
    assert.equal((await search('/basket 502')).length, 1);
    assert.match((await search("KeyError: 'price'")).join('\n'), /^Traceback.*\n +File "\/worker.py"[^]*'price'$/);
    assert.match((await search('no stock')).join('\n'), /^Error.*\n +at order.*\n +at main.*$/);
    assert.deepEqual((await find('x')).gaps, []);
  });

  await t.test('keeps the last lines of a failed build and of a migration that has half run', async () => {
    await assert.rejects(deploy(cluster, app, python(RUN_WORKER, 'echo missing $((6 * 7)); false')));
    assert.match(await shown('missing 42'), /deploy v2: .*missing 42/);
    await assert.rejects(deploy(cluster, app, python(`${RUN_WORKER}release: echo Applied 0001; exit 3\n`)));
    assert.match(await shown('Applied'), /release v2: Applied 0001$/);
    assert.match(await shown('The deploy failed'), /The build failed[^]*exited with code 3/);
  });

  await t.test("shows nothing of a destroyed app's process under a new app of its name", async () => {
    await apps.destroy(id, app, context);
    await apps.create(id, app, context);
    assert.deepEqual([await apps.readLogs(id, app, 100, context.signal), await search('')], ['', []]);
  });
}
