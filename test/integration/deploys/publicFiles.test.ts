import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { answering, Computer, textOf } from './computer';
import { MemoryCluster } from './memoryCluster';

describe('A .env.local that git ignores', () => {
  it('counts for pushes until the clone that has sent it deploys without it', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster);
    const build = t.mock.method([...cluster.nodes.nodes][0]?.agent.builder ?? assert.fail(), 'build');
    const key = () => build.mock.calls.at(-1)?.arguments[3]?.fromFiles['VITE_KEY'];
    computer.commit({
      Dockerfile: 'FROM base\nARG VITE_KEY\nEXPOSE 80\nCMD ["serve"]',
      '.gitignore': '.env.local',
      '.env': 'VITE_KEY=live',
      '.env.local': 'VITE_KEY=test',
    });
    await computer.deploy('', answering('Deploy'));
    await computer.push('shop');
    assert.equal(key(), 'test');

    computer.write({ '.env.local': 'VITE_KEY=test\nVITE_TITLE="unclosed' });
    await computer.deploy('', answering('Deploy'));
    assert.equal(key(), 'test', 'a file with a mistake is not a deleted one');

    computer.remove('.env.local');
    await computer.deploy('', answering('Deploy'));
    assert.equal(key(), 'live');
    await computer.push('shop');
    assert.equal(key(), 'live');
  });

  it("never hides a colleague's new value, whose deploy stops until one of the two is chosen", async (t) => {
    const cluster = await MemoryCluster.start(t);
    const ann = new Computer(t, cluster);
    const bob = new Computer(t, cluster);
    const build = t.mock.method([...cluster.nodes.nodes][0]?.agent.builder ?? assert.fail(), 'build');
    const deploy = async (): Promise<string> => textOf(await bob.deployAsApiCaller('shop', '', {}), 'error');
    ann.commit({
      Dockerfile: 'FROM base\nARG VITE_KEY\nEXPOSE 80\nCMD ["serve"]',
      '.gitignore': '.env.local',
      '.env': 'VITE_KEY=usual',
      '.env.local': 'VITE_KEY=ann',
    });
    await ann.deployAsApiCaller('shop', '', {});
    bob.git('pull', ann.folder);
    assert.equal(await deploy(), '');

    bob.write({ '.env': 'VITE_KEY=bob' });
    assert.match(await deploy(), /VITE_KEY.*empty \.env\.local.*Set App Configuration/);
    assert.equal(cluster.builds, 2);

    await bob.setConfig('shop', { VITE_KEY: 'chosen' });
    assert.equal(await deploy(), '');

    await bob.setConfig('shop', { VITE_KEY: null });
    bob.write({ '.env': 'VITE_KEY=newer', '.env.local': '' });
    assert.equal(await deploy(), '');
    assert.equal(build.mock.calls.at(-1)?.arguments[3]?.fromFiles['VITE_KEY'], 'newer');
  });
});
