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
    'a program without the plan': (computer: Computer) => computer.deployAsApiCaller('stock', 'apps/stock', {}),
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

    await computer.deployAsApiCaller('stock', 'apps/stock');

    assert.equal(cluster.running('stock')?.code, 'member');
  });
});

describe('A build from the root that would take a member from the registry', () => {
  const STRANGER = /apps\/stock lists shared.*stranger's/;
  const listing = (range: string, version?: string): Files => ({
    'apps/stock/package.json': JSON.stringify({
      scripts: { start: 'node server.js' },
      dependencies: { shared: range },
    }),
    'packages/shared/package.json': JSON.stringify({ name: 'shared', version }),
  });
  const dockerfile = (copies: string, install = 'npm install'): Files => ({
    'apps/stock/Dockerfile': `FROM node\nWORKDIR /app\nCOPY package.json ./\nCOPY apps/stock/package.json apps/stock/\n${copies}\nRUN ${install}\nCOPY . .\nEXPOSE 80\nCMD ["serve"]`,
  });
  const COPIES = 'COPY packages/shared/package.json packages/shared/';

  async function running(t: TestContext) {
    const opened = await open(t);
    await opened.computer.deploy('apps/stock', answering('Deploy'));
    const errors = async (): Promise<string[]> => [
      textOf(await opened.computer.deployAsApiCaller('stock', 'apps/stock', {}), 'error'),
      textOf(await opened.computer.push('stock'), 'error'),
    ];
    return { ...opened, errors };
  }

  for (const [title, files] of Object.entries({
    'a range that excludes it': listing('^1.0.0', '2.0.0'),
    'a tag': listing('latest', '1.0.0'),
    'a range, although it has no version': listing('^1.0.0'),
    'a range, although it is a prerelease': listing('^1.0.0', '1.1.0-beta.1'),
    'a Dockerfile that copies it too late': dockerfile(''),
    'an installation that follows a failed "npm ci"': dockerfile('', 'npm ci || npm install'),
    'an ignore file that excludes it': { ...dockerfile('COPY . .'), 'apps/stock/Dockerfile.dockerignore': 'packages' },
  }))
    it(`is refused for ${title}, also in a push`, async (t) => {
      const { cluster, computer, errors } = await running(t);
      computer.write(files);
      for (const error of await errors()) assert.match(error, STRANGER);
      assert.equal(cluster.builds, 1);
    });

  it('goes on with "npm ci", which installs only what the lock file has', async (t) => {
    const { computer, errors } = await running(t);
    const lock = '{"packages":{"node_modules/shared": {"resolved": "packages/shared", "link": true}}}';
    computer.write({ ...listing('*'), ...dockerfile('', 'npm ci --omit=dev'), 'package-lock.json': lock });
    assert.deepEqual(await errors(), ['', '']);
  });

  it('goes on if the member fits, or if the lock file has the published package', async (t) => {
    const { computer, errors } = await running(t);
    const lock = { 'package-lock.json': '{"packages":{"apps/stock/node_modules/shared": {"version": "1.0.0"}}}' };
    for (const files of [
      { ...listing('^1.0.0', '1.2.0'), 'apps/other/package.json': '{"dependencies":{"shared":"^0.1.0"}}' },
      listing('^1.1.0-beta.1', '1.1.0-beta.2'),
      listing('workspace:^'),
      { ...listing('*'), ...dockerfile(COPIES) },
      { ...listing('^1.0.0', '2.0.0'), ...lock },
    ]) {
      computer.write(files);
      assert.deepEqual(await errors(), ['', ''], JSON.stringify(files));
    }
  });
});
