import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { answering, Computer, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';

/** The file `code` shows which folder an image was built from. */
const WORKSPACE = {
  'package.json': '{"workspaces":["apps/*","packages/*"]}',
  code: 'root',
  'apps/stock/package.json': '{"scripts":{"start":"node server.js"},"dependencies":{"shared":"*"}}',
  'apps/stock/code': 'member',
  'packages/shared/package.json': '{"name":"shared"}',
};
const BUILT_ALONE = { 'apps/stock/Dockerfile': 'FROM node\nCOPY . .\nRUN npm install\nEXPOSE 80\nCMD ["serve"]' };
const REFUSAL = /apps\/stock needs shared from its workspace/;

async function open(t: TestContext, files: Files = {}) {
  const cluster = await MemoryCluster.start(t);
  return { cluster, computer: new Computer(t, cluster, { ...WORKSPACE, ...files }) };
}

describe('A member of a workspace that is deployed alone', () => {
  it('is built from the root by the window', async (t) => {
    const { cluster, computer } = await open(t);

    await computer.deploy('apps/stock', answering('Deploy'));

    assert.equal(cluster.running('stock')?.code, 'root');
  });

  const LATER = {
    'the next deploy': (computer: Computer) => computer.deploy('apps/stock'),
    'a program without the plan': (computer: Computer) => computer.deployAsProgram('stock', 'apps/stock', {}),
    'a push': (computer: Computer) => computer.push('stock'),
  };
  for (const [title, deploy] of Object.entries(LATER)) {
    it(`is built from the root by ${title}`, async (t) => {
      const { cluster, computer } = await open(t);
      await computer.deploy('apps/stock', answering('Deploy'));
      computer.write({ code: 'edited root' });

      await deploy(computer);

      assert.equal(cluster.running('stock')?.code, 'edited root');
    });

    it(`is refused by ${title} if its Dockerfile would ask the registry for a sibling`, async (t) => {
      const { computer } = await open(t, { ...BUILT_ALONE, 'apps/stock/package.json': '{}' });
      await computer.deploy('apps/stock', answering('Deploy'));
      computer.write(WORKSPACE);

      assert.match(textOf(await deploy(computer)), REFUSAL);
    });
  }

  it('is built by itself if its own lock file has the published package', async (t) => {
    const lock = '{"packages":{"node_modules/shared": {"version": "1.0.0"}}}';
    const { cluster, computer } = await open(t, { ...BUILT_ALONE, 'apps/stock/package-lock.json': lock });

    await computer.deployAsProgram('stock', 'apps/stock');

    assert.equal(cluster.running('stock')?.code, 'member');
  });
});
