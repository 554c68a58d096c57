import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { storeSettings } from '../../../src/agent/backups/settings';
import { createClusterRecord } from '../../../src/agent/cluster/clusterRecord';
import { changeProduction } from '../../../src/agent/production/production';
import { addDatabase } from '../../../src/ui/database/addDatabase';
import { Target } from '../../../src/ui/target';
import { answering, CLUSTER, Computer, CONTEXT, textOf, type Shown } from './computer';
import { Dockerfile } from './declaredSite';
import { MemoryCluster } from './memoryCluster';

const WITH_DATABASE = { Dockerfile, 'deis.jsonc': '{ "apps": { "shop": { "database": true } } }' };
const NO_BACKUP = /database of shop has rows, but no backup.*Set Up Backups/;

describe('A database without a backup', () => {
  async function start(t: TestContext) {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, WITH_DATABASE);
    const psql = { output: 'f', code: 0 };
    for (const node of cluster.nodes.nodes) node.program = psql;
    assert.doesNotMatch(textOf(await computer.deploy('', answering('Deploy'))), NO_BACKUP);
    psql.output = 't';
    async function assertSilent(): Promise<void> {
      await cluster.nodes.pass(5);
      const shown = await computer.deployAsApiCaller('shop');
      assert.equal(textOf(shown, 'error'), '');
      assert.doesNotMatch(textOf(shown), NO_BACKUP);
    }
    return { cluster, computer, psql, assertSilent };
  }

  it('is named by each deploy once it has rows, until that is dismissed', async (t) => {
    const { cluster, computer, assertSilent } = await start(t);
    assert.match(textOf(await computer.deploy(), 'notification'), NO_BACKUP);
    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'output'), NO_BACKUP);
    assert.match(textOf(await computer.push('shop'), 'output'), NO_BACKUP);
    await cluster.onAgent(createClusterRecord);
    await cluster.onAgent(() => changeProduction({ dismiss: 'backups' }));
    await assertSilent();
  });

  it('is not named while the database is down, on this computer, or once backups are set up', async (t) => {
    const { cluster, psql, assertSilent } = await start(t);
    psql.code = 2;
    await assertSilent();
    psql.code = 0;
    for (const { files } of cluster.nodes.nodes) files.set('/run/systemd/container', 'docker\n');
    await assertSilent();
    for (const { files } of cluster.nodes.nodes) files.delete('/run/systemd/container');
    const bucket = {
      url: 'https://s3.test/a',
      accessKeyId: 'a',
      secretAccessKey: 'b',
      passphrase: 'a long passphrase',
    };
    await cluster.onAgent(() =>
      storeSettings({ kind: 'backups', bucket, cluster: CLUSTER, lastAt: 0, triedAt: 0, prunedAt: 0 }),
    );
    await assertSilent();
  });
});

describe('The first database', () => {
  const offersIn = (shown: readonly Shown[]) =>
    shown.flatMap(({ kind, choices }) => (choices.includes('Set Up Backups…') ? kind : []));
  const rowOf = (name: string) => new Target(CLUSTER, undefined, undefined, { name });
  function onRealServers({ core }: Computer): void {
    const { snapshot } = core;
    core.snapshot = () => ({ ...snapshot(), provider: 'servers' });
  }

  it('offers backups on real servers in a notification, and a second one does not', async (t) => {
    const computer = new Computer(t, await MemoryCluster.start(t), WITH_DATABASE);
    onRealServers(computer);
    assert.deepEqual(offersIn(await computer.deploy('', answering('Deploy'))), ['notification']);
    await computer.core.apps.create(CLUSTER, 'blog', CONTEXT);
    const shown = await computer.run(addDatabase, rowOf('blog'), answering());
    assert.match(textOf(shown), /blog now has a database/);
    assert.deepEqual(offersIn(shown), []);
  });

  it('offers them in Add Database too', async (t) => {
    const computer = new Computer(t, await MemoryCluster.start(t), { Dockerfile });
    await computer.deploy('', answering('Deploy'));
    onRealServers(computer);
    assert.deepEqual(offersIn(await computer.run(addDatabase, rowOf('shop'), answering())), ['notification']);
  });

  it('does not offer them on this computer', async (t) => {
    const computer = new Computer(t, await MemoryCluster.start(t), WITH_DATABASE);
    assert.deepEqual(offersIn(await computer.deploy('', answering('Deploy'))), []);
  });
});
