/** What a user has set in the cluster stays, whatever happens to its line in deis.jsonc. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { describeApps } from '../../../src/agent/daemon/status';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { readRelease, storeRelease } from '../../../src/agent/cluster/releaseRecord';
import { readState } from '../../../src/agent/cluster/state';
import { showInfo } from '../../../src/agent/terminal/views';
import { fitsAnyAddress } from '../../../src/core/deploy/file/anyAddress';
import { appsRow } from '../../../src/ui/apps/appRows';
import { addDomain } from '../../../src/ui/router/domains';
import { Target } from '../../../src/ui/target';
import { answering, askedIn, CLUSTER, CONTEXT, textOf, type User } from './computer';
import { APPLY } from './declaredSite';
import type { MemoryCluster } from './memoryCluster';
import { fileWith, LIVE, MAIN, SANDBOX, staging } from './staging';

const V2 = 'https://pay.example/v2';
const GENERATE = { generate: true };
const withVariables = (env: object): object => ({ ...MAIN, env });
const firstButton: User = ({ kind, choices }) => (kind === 'dialog' ? choices[0] : undefined);

for (const by of ['push', 'apiCaller'] as const)
  describe(`A deploy by a ${by}`, () => {
    it('keeps a value that was set, changed or removed, and names it', async (t) => {
      const { computer, release } = await staging(t, withVariables({ PAY_URL: LIVE, HOOK: 'a', MODE: 'a' }));
      await computer.setConfig('staging', { PAY_URL: SANDBOX, SEND_MAIL: 'false', HOOK: null });

      const said = await release(by, withVariables({ PAY_URL: V2, SEND_MAIL: 'true', HOOK: 'b', MODE: 'b' }));

      assert.deepEqual(await computer.readConfig('staging'), { PAY_URL: SANDBOX, SEND_MAIL: 'false', MODE: 'b' });
      assert.match(said, /not applied.*PAY_URL, SEND_MAIL, HOOK.*Set App Configuration/);
      assert.equal(said.includes('deis config:set -a staging'), by === 'push');
      assert.doesNotMatch(said, /private-path/);
    });

    it('restores only what a line has reset when it returns with another branch', async (t) => {
      const main = { ...MAIN, health: '/up', processes: { ...MAIN.processes, web: { count: 2 } } };
      const { computer, release, value, counts, scale, settings } = await staging(t, main);
      await computer.setConfig('staging', { PAY_URL: SANDBOX });
      await scale({ worker: 0, web: 1 });

      await release(by, {});
      assert.deepEqual([settings('staging').commands, counts()], [[], { web: 1 }]);
      await computer.core.apps.setSettings(CLUSTER, 'staging', { healthCheck: '/own' }, CONTEXT);
      const said = await release(by, main);

      assert.deepEqual([await value(), counts()], [SANDBOX, { web: 1, worker: 0 }]);
      assert.deepEqual(settings('staging').commands.toSorted(), ['release: migrate', 'worker: work']);
      assert.equal(settings('staging').healthCheck, '/own');
      assert.match(said, /PAY_URL/);
    });

    it('leaves a secret removed when its line returns or is edited', async (t) => {
      const { computer, release } = await staging(t, { env: { TOKEN: GENERATE, HOOK: GENERATE, SALT: 'a' } });
      await computer.setConfig('staging', { PAY_KEY: 'given' });
      await release(by, { env: { TOKEN: GENERATE, HOOK: GENERATE, SALT: 'a', PAY_KEY: { ask: true } } });
      await computer.setConfig('staging', { TOKEN: null, HOOK: null, SALT: null, PAY_KEY: null });

      await release(by, {});
      const said = await release(by, { env: { HOOK: 'a', TOKEN: GENERATE, SALT: GENERATE, PAY_KEY: { ask: true } } });

      assert.deepEqual(await computer.readConfig('staging'), {});
      assert.match(said, /not applied.*HOOK, TOKEN, SALT, PAY_KEY.*Set App Configuration/);
    });
  });

describe('A value of the file', () => {
  it('follows its line again once the app and the file agree', async (t) => {
    const { computer, release, value } = await staging(t);
    await computer.setConfig('staging', { PAY_URL: SANDBOX });
    await release('push', withVariables({ PAY_URL: V2 }));
    // The earlier text of the line is her choice too.
    await computer.setConfig('staging', { PAY_URL: LIVE });
    await release('push', withVariables({ PAY_URL: 'three' }));
    assert.equal(await value(), LIVE);

    await computer.setConfig('staging', { PAY_URL: 'three' });
    assert.doesNotMatch(await release('push', withVariables({ PAY_URL: 'four' })), /not applied/);
    assert.equal(await value(), 'four');
  });

  it("follows a line that returns edited, but an old clone's line does not replace the real key", async (t) => {
    const { cluster, computer, release, value } = await staging(t, { env: { KEY: 'sk_test_1', MODE: 'a', HOOK: 'a' } });
    await computer.setConfig('staging', { HOOK: null });
    await release('push', {});
    await computer.setConfig('staging', { KEY: 'sk_live_1' });
    await release('push', { env: { KEY: 'sk_test_1', MODE: 'b', HOOK: 'a' } });

    assert.deepEqual([await value('KEY'), await value('MODE'), await value('HOOK')], ['sk_live_1', 'b', undefined]);
    const { build } = await cluster.onAgent(() => readRelease(cluster.record('staging').releases[0]));
    assert.doesNotMatch(JSON.stringify([build, cluster.record('staging')]), /sk_live/);
  });

  it('is kept by the first button, which applies the other edits, and is asked about once', async (t) => {
    const { computer, release, value } = await staging(t);
    await computer.setConfig('staging', { PAY_URL: SANDBOX });
    await release('push', withVariables({ PAY_URL: V2 }));
    computer.write(fileWith(withVariables({ PAY_URL: V2, MODE: 'new' })));

    assert.match(textOf(await computer.deployFromRow('staging', firstButton), 'dialog'), /PAY_URL.*its override/);
    assert.deepEqual([await value(), await value('MODE')], [SANDBOX, 'new']);
    assert.equal(textOf(askedIn(await computer.deployFromRow('staging', firstButton)), 'dialog'), '');

    computer.write(fileWith(MAIN));
    await computer.deployFromRow('staging', APPLY());
    assert.equal(await value(), LIVE);
  });

  it("is the file's or her own as it was in the release of a rollback", async (t) => {
    const { cluster, computer, release, value } = await staging(t);
    const versionNow = (): number => cluster.record('staging').releases[0]?.version ?? 0;
    const ofFile = versionNow();
    await computer.setConfig('staging', { PAY_URL: SANDBOX });
    const ofUser = versionNow();
    await computer.rollBack('staging', ofFile);
    await release('push', withVariables({ PAY_URL: V2 }));
    assert.equal(await value(), V2);

    await computer.rollBack('staging', ofUser);
    await release('push', withVariables({ PAY_URL: V2 }));
    assert.equal(await value(), SANDBOX);
  });
});

describe('A line that a rollback has undone', () => {
  it('returns with the next push, but replaces no command that the user has set', async (t) => {
    const { cluster, computer, release, settings } = await staging(t, {});
    const first = cluster.record('staging').releases[0]?.version ?? 0;
    const main = { ...MAIN, health: '/up' };
    await release('push', main);
    await computer.core.apps.setSettings(CLUSTER, 'staging', { commands: ['release: own', 'worker: work'] }, CONTEXT);
    await computer.rollBack('staging', first);

    assert.match(await release('push', main), /not applied.*migrate/);
    assert.deepEqual(settings('staging').commands, ['release: own', 'worker: work']);
    assert.equal(settings('staging').healthCheck, '/up');
  });
});

describe('A secret that was removed from the app', () => {
  it('is generated or asked for again only if the user applies its line', async (t) => {
    const { computer, release, value } = await staging(t, { env: { TOKEN: 'a', PAY_KEY: 'a' } });
    await computer.setConfig('staging', { TOKEN: null, PAY_KEY: null });
    const main = { env: { TOKEN: GENERATE, PAY_KEY: { ask: true } } };
    computer.write(fileWith(main));
    const kept = await computer.deployFromRow('staging', firstButton);
    assert.match(textOf(kept, 'dialog'), /Generate TOKEN, although it was removed/);
    assert.deepEqual([textOf(kept, 'input'), await computer.readConfig('staging')], ['', {}]);

    await release('push', {});
    computer.write(fileWith(main));
    await computer.deployFromRow('staging', answering('Apply and Deploy', 'typed'));
    assert.deepEqual([(await value('TOKEN'))?.length, await value('PAY_KEY')], [64, 'typed']);
  });
});

describe('A value with the address of an app', () => {
  const at = (path: string) => ({ CALLBACK_URL: `\${{site.url}}${path}`, OWN_URL: `\${{site.url}}${path}` });

  it("follows a new domain although a push has added it, and stays the file's", async (t) => {
    const { computer, release, value } = await staging(t, {});
    await release('push', { env: at('/one') });
    await computer.setConfig('staging', { OWN_URL: 'https://sandbox.example/one' });
    const row = new Target(CLUSTER, undefined, undefined, { name: 'staging' });
    const shown = await computer.run(addDomain, row, answering('cafe.example', 'Update Variables'), /Changed|Added/);
    assert.match(textOf(shown), /CALLBACK_URL/);
    assert.equal(await value('CALLBACK_URL'), 'http://cafe.example/one');

    await release('push', { env: at('/one') });
    await release('push', { env: at('/two') });
    assert.match((await value('CALLBACK_URL')) ?? '', /\/two$/);
    assert.equal(await value('OWN_URL'), 'https://sandbox.example/one');
  });

  it('keeps a new domain when its line returns with another branch', async (t) => {
    const main = { env: { ALLOWED_HOSTS: '${{site.host}}', ...at('/one') } };
    const { computer, release } = await staging(t, main);
    const row = new Target(CLUSTER, undefined, undefined, { name: 'staging' });
    await computer.run(addDomain, row, answering('cafe.example', 'Update Variables'), /Changed/);
    const updated = await computer.readConfig('staging');

    await release('push', {});
    await release('push', main);
    assert.deepEqual(await computer.readConfig('staging'), updated);
    assert.doesNotMatch(await release('push', { env: at('/two') }), /not applied/);
  });

  /** Leaves the current release as version 0.8.0 writes it. */
  const ageRecord = (cluster: MemoryCluster) =>
    cluster.onAgent(async () => {
      const [release = assert.fail()] = cluster.record('staging').releases;
      const { build = assert.fail(), ...data } = await readRelease(release);
      const record = { ...(build.record ?? assert.fail()), filled: undefined, former: undefined };
      await storeRelease('staging', 'a'.repeat(24), { ...data, build: { ...build, record } });
      const aged = { ...release, id: 'a'.repeat(24), file: undefined };
      await updateApp('staging', (app) => ({ ...app, releases: [aged], stopped: undefined }));
    });

  it("is the file's under any address if version 0.8.0 has made the record", async (t) => {
    const { cluster, computer, release, value, scale, counts } = await staging(t, withVariables(at('/one')));
    await computer.setConfig('staging', { CALLBACK_URL: 'https://old.example:8443/one', OWN_URL: SANDBOX });
    await scale({ worker: 0 });
    await ageRecord(cluster);

    await release('push', { env: at('/one') });
    await release('push', withVariables(at('/two')));
    assert.deepEqual(
      [await value('CALLBACK_URL'), await value('OWN_URL')],
      ['http://staging.example.test/two', SANDBOX],
    );
    assert.equal(counts()['worker'], 0);
  });

  it('does not take the place of a generated secret that was removed after version 0.8.0 had made it', async (t) => {
    const { cluster, computer, release, value } = await staging(t, { env: { OWN_URL: GENERATE } });
    await computer.setConfig('staging', { OWN_URL: null });
    await ageRecord(cluster);
    await release('push', {});
    await release('push', { env: at('/one') });
    assert.equal(await value('OWN_URL'), undefined);
  });

  it('fits its line as our updates leave it', () => {
    for (const [line, value, fits] of [
      ['${{site.host}},localhost', 'shop.example.test,cafe.example,localhost', true],
      ['${{site.host}},localhost', 'cafe.example', false],
      ['["${{ site.url }}"]', '["http://a.example","https://b.example"]', true],
      ['${{api.socketUrl}}/a.b?c', 'wss://a.example/a.b?c', true],
      ['${{api.socketUrl}}/a.b', 'wss://a.example/a-b', false],
      ['${{site.url}}', 'https://user:password@a.example', false],
      ['${{site.internalUrl}} ${{api.internalUrl}}', 'http://shop.internal http://shop-api.internal', true],
      ['${{api.internalUrl}}', 'http://other-api.internal', false],
      ['$${{site.url}}', '${{site.url}}', true],
      ['${{database.url}}?a', '${{database.url}}?a', true],
      ['a,b', 'a b', false],
    ] as const)
      assert.equal(fitsAnyAddress(line, value, 'shop'), fits, `${line} and ${value}`);
  });
});

describe('A count in the file', () => {
  const workers = (count: number) => ({ processes: { worker: { command: 'work', count } } });

  it('applies when it is edited, unless the type was scaled to 0', async (t) => {
    const { release, counts, scale } = await staging(t, workers(1));
    await scale({ worker: 5 });
    await release('push', workers(2));
    assert.equal(counts()['worker'], 2);

    await scale({ worker: 0 });
    assert.match(await release('push', workers(3)), /worker processes were scaled to 0.*ps:scale/);
    await release('apiCaller', {});
    await release('apiCaller', workers(4));
    assert.equal(counts()['worker'], 0);

    await release('push', workers(0));
    await release('push', workers(1));
    assert.equal(counts()['worker'], 1);
  });

  it('starts a type of the Procfile that has never run, but not one that was stopped', async (t) => {
    const { release, counts, scale } = await staging(t, {}, { Procfile: 'web: serve\nmail: send\njobs: work' });
    await scale({ mail: 1 });
    await scale({ mail: 0 });
    await release('push', { processes: { mail: { count: 2 }, jobs: { count: 2 } } });
    assert.deepEqual(counts(), { web: 3, mail: 0, jobs: 2 });
  });

  it('returns with its branch, unless the app has a number of its own', async (t) => {
    const main = { processes: { web: { count: 2 }, ...workers(2).processes } };
    const { release, counts, scale } = await staging(t, main);
    await scale({ worker: 4 });
    await release('push', {});
    assert.deepEqual(counts(), { web: 3 });
    await release('push', main);
    assert.deepEqual(counts(), { web: 2, worker: 4 });
  });

  it('does not take the waiting workers of a restored app for stopped ones', async (t) => {
    const { cluster, release, counts } = await staging(t, workers(1));
    const paused = { scale: { web: 3, worker: 0 }, pause: { scale: counts(), hosts: [] } };
    await cluster.onAgent(() => updateApp('staging', (app) => ({ ...app, ...paused })));
    assert.doesNotMatch(await release('push', workers(2)), /not applied/);
  });
});

describe('What differs from the file', () => {
  async function differing(t: TestContext) {
    const env = { PAY_URL: LIVE, TOKEN: GENERATE, SALT: GENERATE, HOOK: { ask: true, optional: true } };
    const { cluster, computer, scale } = await staging(t, withVariables(env));
    await computer.setConfig('staging', { PAY_URL: SANDBOX, OTHER: 'no line', TOKEN: null });
    await scale({ worker: 0 });
    return { cluster, computer };
  }
  const NAMED = /PAY_URL, TOKEN, the number of worker processes/;

  it('is named by deis info', async (t) => {
    const { cluster } = await differing(t);
    const { lines } = await cluster.onAgent(async (agent) => {
      const state = await readState();
      const [app = assert.fail()] = describeApps(state, []);
      return await showInfo({ agent, state, app: state.apps[0] } as never, app, { json: false } as never);
    });
    assert.match(lines.find((line) => line.startsWith('Differs from deis.jsonc')) ?? '', NAMED);
  });

  it("is named by the app's row", async (t) => {
    const { computer } = await differing(t);
    const apps = await computer.core.apps.list(CLUSTER, CONTEXT.signal);
    const operator = {
      apps: { appsOf: () => ({ apps }), currentDetailsOf: () => undefined },
      deploys: { building: () => [] },
    };
    const [row] =
      appsRow({ ...computer.core.snapshot(), database: undefined } as never, operator as never)?.children() ?? [];
    assert.match(row?.facts.description ?? '', NAMED);
  });
});

describe('A push whose file asks for a new value', () => {
  it("names the terminal's command, after which it passes", async (t) => {
    const { computer, release } = await staging(t);
    const next = withVariables({ TOKEN: { ask: true } });
    computer.write(fileWith(next));
    assert.match(textOf(await computer.push('staging'), 'error'), /TOKEN.*deis config:set -a staging/);
    await computer.setConfig('staging', { TOKEN: 'given' });
    await release('push', next);
  });
});
