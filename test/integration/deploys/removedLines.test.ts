/** What the file takes away is gone from the app before new code runs. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CLUSTER_NAME } from '../../../src/agent/cluster/clusterRecord';
import { createRecord } from '../../../src/agent/cluster/recordStore';
import { appSettings } from '../../../src/ui/apps/appSettings';
import { setConfig } from '../../../src/ui/apps/setConfig';
import { textOf, type Computer } from './computer';
import { APPLY, CODE, deployed, fileOf, open, withEnv } from './declaredSite';
import { DOMAIN } from './memoryCluster';

const NEW_CODE = { 'client/code': '2', 'server/code': '2' };

describe('A door that the file has closed', () => {
  const closings = {
    'a removed path': [{ paths: {} }, /Stop sending \/api/],
    '"public": false': [{ public: false }, /no address of its own/],
  } as const;
  for (const [name, [pages, change]] of Object.entries(closings))
    it(`with ${name} stops every deploy of only the app behind it`, async (t) => {
      const { cluster, computer } = await deployed(t);
      const deploys = [
        () => computer.deployAsApiCaller('shop-api', '', {}),
        () => computer.deployAsApiCaller('shop-api', 'server', {}),
        () => computer.deployAsApiCaller('shop-api', 'server'),
        () => computer.deploy('server', ({ choices }) => choices.find((each) => each.startsWith('shop-api'))),
      ];
      computer.write({ ...NEW_CODE, ...fileOf({}, pages) });
      for (const deploy of deploys) {
        const shown = await deploy();
        const error = textOf(shown, 'error');
        assert.match(error, change, `${String(deploy)}: ${textOf(shown)}`);
        assert.match(error, /whole folder as shop/);
      }
      assert.equal(cluster.running('shop-api')?.code, '1');
      await computer.deployAsApiCaller('shop', '', {});
      for (const deploy of deploys) assert.equal(textOf(await deploy(), 'error'), '');
    });

  it('stops a program that deploys the subfolder of the app whose door it is', async (t) => {
    const { cluster, computer } = await deployed(t);
    computer.write({ ...NEW_CODE, ...fileOf({}, { public: false }) });
    assert.match(textOf(await computer.deployAsApiCaller('shop', 'client', {}), 'error'), /no address of its own/);
    assert.equal(cluster.running('shop')?.code, '1');
  });

  for (const [name, [pages, change]] of Object.entries(closings))
    it(`with ${name} stops the pushes of both apps, until the window has closed it`, async (t) => {
      const { cluster, computer } = await deployed(t);
      computer.write({ ...NEW_CODE, ...fileOf({}, pages) });
      for (const app of ['shop', 'shop-api']) {
        const error = textOf(await computer.push(app), 'error');
        assert.match(error, /^Nothing was built.*Deploy This Folder/);
        assert.match(error, change);
        assert.equal(cluster.running(app)?.code, '1');
      }
      await computer.deploy('', APPLY());
      computer.write({ 'server/code': '3' });
      await computer.push('shop-api');
      assert.equal(cluster.running('shop-api')?.code, '3');
    });

  it('stops a push and a program if it comes with the first file of a running app', async (t) => {
    const { cluster, computer } = await open(t, { Dockerfile: CODE['client/Dockerfile'], code: '1' });
    await computer.deployAsApiCaller('shop', '', {});
    computer.write({ code: '2', 'deis.jsonc': '{ "apps": { "site": { "public": false } } }' });
    assert.match(textOf(await computer.push('shop'), 'error'), /no address of its own/);
    assert.match(textOf(await computer.deployAsApiCaller('shop', '', {}), 'error'), /no address of its own/);
    assert.equal(cluster.running('shop')?.code, '1');
  });

  it('stops nothing once the owner has opened it again', async (t) => {
    const { cluster, computer } = await deployed(t);
    await computer.call(appSettings, { app: 'shop-api', isPrivate: false });
    computer.write(NEW_CODE);
    await computer.push('shop-api');
    assert.equal(cluster.running('shop-api')?.code, '2');
  });
});

describe('When its line is removed', () => {
  const PLAIN = { SKIP_LOGIN: 'true', HOME_PAGE: '${{pages.url}}/home' };
  const KEPT = { API_KEY: 'sesame', MONGO_URI: 'mongodb://db.test/shop', DB: '${{database.name}}', OWN: 'file' };
  const ways = {
    'the window': (computer: Computer) => computer.deploy('', APPLY()),
    'a program': (computer: Computer) => computer.deployAsApiCaller('shop', '', {}),
    'a push': (computer: Computer) => computer.push('shop-api'),
  };
  for (const [name, release] of Object.entries(ways))
    it(`${name} removes a plain value, which returns with the line, and keeps all others`, async (t) => {
      const { cluster, computer } = await deployed(t);
      // A push fills in the addresses on the agent.
      await cluster.onAgent(() => createRecord(CLUSTER_NAME, { kind: 'cluster', secret: 'secret', domain: DOMAIN }));
      const lines = withEnv({ ...PLAIN, ...KEPT, TOKEN: { generate: true } });
      const apply = async (api: object) => {
        computer.write(fileOf(api));
        assert.equal(textOf(await release(computer), 'error'), '');
        return { ...cluster.running('shop-api')?.env };
      };
      computer.write(fileOf(lines));
      await computer.deploy('', APPLY());
      await computer.call(setConfig, { app: 'shop-api', values: { OWN: 'hers' } });
      const before = { ...cluster.running('shop-api')?.env };
      const { SKIP_LOGIN, HOME_PAGE, ...others } = before;
      assert.deepEqual([SKIP_LOGIN, HOME_PAGE?.endsWith('/home')], ['true', true]);
      assert.deepEqual(await apply({}), others);
      const again = await apply(withEnv(PLAIN));
      assert.deepEqual([again['SKIP_LOGIN'], again['HOME_PAGE']], ['true', HOME_PAGE]);
    });

  it('a switch leaves too, although its name has a word of secrets or of data', async (t) => {
    const { cluster, computer } = await deployed(t);
    const switches = { SKIP_AUTH: 'true', ALLOW_EMPTY_PASSWORD: 'yes', NO_AUTH: '1', AUTH: 'off', RESET_DB: 'True' };
    const before = { ...cluster.running('shop-api')?.env };
    const digits = { SEED_DB: '1', DROP_DATABASE: '0' };
    const addresses = { REDIS_DB: '1', CACHE_DB: '2', DB_PORT: '5432' };
    for (const lines of [{ ...switches, ...digits, ...addresses }, {}]) {
      computer.write(fileOf(withEnv(lines)));
      assert.equal(textOf(await computer.push('shop-api'), 'error'), '');
    }
    assert.deepEqual({ ...cluster.running('shop-api')?.env }, { ...before, ...addresses });
  });
});
