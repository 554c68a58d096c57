import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { Computer, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM base\nEXPOSE 80\nCMD ["serve"]\n';

const appFile = (pages: object = {}, api: object = {}): Files => ({
  'deis.jsonc': JSON.stringify({
    version: 1,
    apps: { pages: { folder: 'client', env: { TITLE: 'Shop' }, ...pages }, api: { folder: 'server', ...api } },
  }),
});

/** Both apps run the same commit. Gives a function that pushes an edit to the pages. */
async function pushed(t: TestContext) {
  const computer = new Computer(t, await MemoryCluster.start(t), {
    ...appFile(),
    'client/Dockerfile': Dockerfile,
    'server/Dockerfile': Dockerfile,
    'server/.dockerignore': 'Dockerfile\nnotes\n',
  });
  await computer.deployAsApiCaller('shop');
  await computer.push('shop');
  await computer.pushCommit('shop-api', 'HEAD');
  return async (files: Files): Promise<string> => {
    computer.write(files);
    return textOf(await computer.push('shop'));
  };
}

describe("A push's advice", () => {
  it('asks for a push to the other app only once its own files have changed', async (t) => {
    const push = await pushed(t);
    const files = { 'client/code': 'two', 'README.md': 'Shop', 'server/notes/todo': 'Nothing', 'server2/code': '' };
    assert.doesNotMatch(await push({ ...files, ...appFile({ env: { TITLE: 'Store' } }) }), /has not deployed/);
    assert.match(await push({ 'server/code': 'two' }), /has not deployed shop-api/);
    assert.match(await push({ 'client/code': 'three' }), /has not deployed shop-api/);
  });

  for (const [what, files] of Object.entries({
    'its keys in deis.jsonc': appFile({}, { env: { A: '1' } }),
    'a Dockerfile that is ignored': { 'server/Dockerfile': `${Dockerfile}USER 1\n` },
    'SQL outside its folder': { 'db/2.sql': 'SELECT 1;' },
  }))
    it(`asks for it after a change of ${what}`, async (t) =>
      assert.match(await (await pushed(t))(files), /has not deployed shop-api/));

  it('names config:unset for a secret that the file has lost', async (t) => {
    const push = await pushed(t);
    await push(appFile({ env: { API_KEY: 'sesame' } }));
    const output = await push(appFile({ env: {} }));
    assert.match(output, /deis config:unset -a shop API_KEY\)/);
    assert.doesNotMatch(output, /config:set/);
  });
});
