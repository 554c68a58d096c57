/** How the owner allows calls between sites, and learns of refused ones. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { changeApp } from '../../../src/agent/apps/changes/change';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { GIT_HANDLERS } from '../../../src/agent/git/keys';
import { appSettings } from '../../../src/ui/apps/appSettings';
import { Target } from '../../../src/ui/target';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { answering, CLUSTER } from './computer';
import { GIT_KEY } from './memoryCluster';
import { openTerminal } from './terminal';
import { twoSites } from './twoSites';

describe('The setting Allowed callers', () => {
  it('is changed by a user and by a program, in one direction and for one app', async (t) => {
    const { computer, callersOf, set } = await twoSites(t);
    const target = new Target(CLUSTER, undefined, undefined, { name: 'shop-api' });
    const shown = await computer.run(appSettings, target, answering('Allowed callers', 'blog'));
    assert.deepEqual(shown[1]?.choices, ['blog']);
    assert.deepEqual(callersOf('shop-api'), ['blog', 'shop', 'shop-mail']);
    assert.deepEqual([callersOf('blog'), callersOf('shop')], [[], ['shop-api', 'shop-mail']]);

    assert.deepEqual((await set('shop-api', await set('shop-api', {}))).allowedCallers, ['blog']);
    assert.deepEqual((await set('shop-api', { allowedCallers: null })).allowedCallers, []);
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
  });

  it('is not needed for an app with a path', async (t) => {
    const { callersOf, set } = await twoSites(t);
    await set('blog', { paths: [{ prefix: '/api', app: 'shop-api' }] });
    assert.deepEqual([callersOf('shop-api'), callersOf('blog')], [['blog', 'shop', 'shop-mail'], []]);
  });

  it('refuses a wrong list', async (t) => {
    const { cluster, set } = await twoSites(t);
    const refusals: [unknown, RegExp][] = [
      ['blog', /allowedCallers/],
      [['blog', 'later'], /no app named later/],
      [['blog\n'], /not allowed/],
      [Array.from({ length: 101 }, (_, index) => `a${index}`), /limit is 100/],
    ];
    for (const [allowedCallers, message] of refusals) await assert.rejects(set('shop', { allowedCallers }), message);
    assert.equal(cluster.record('shop').callers, undefined);
  });

  it('gives nothing to a later app of the same name', async (t) => {
    const { callersOf, create, destroy, set } = await twoSites(t);
    await set('shop-api', { allowedCallers: ['blog'] });
    await destroy('blog');
    await create('blog');
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
    assert.deepEqual((await set('shop-api', {})).allowedCallers, []);
  });

  it('stays as the owner has changed it during a push', async (t) => {
    const { cluster, computer, callersOf, set } = await twoSites(t);
    await set('shop-api', { allowedCallers: ['blog'] });
    await cluster.onAgent((agent) =>
      changeApp(agent, UNREAD_STREAM, { app: 'shop-api', what: 'settings' }, async ({ old, data }) => {
        await updateApp('shop-api', (app) => ({ ...app, callers: [] }));
        return { app: old, data };
      }),
    );
    await computer.push('shop-api');
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
  });

  it('says when isolation is incomplete', async (t) => {
    const { report, set } = await twoSites(t);
    const warning = async () => (await set('shop', { allowedCallers: [] })).warning ?? '';
    assert.equal(await warning(), '');
    await report({ agentVersion: 10 });
    assert.match(
      await warning(),
      /^Isolation is incomplete\. An older agent on \S+ lets all calls through\. Run Repair Cluster\./,
    );
    await report({ isolationGaps: { oldProcesses: ['blog'], problem: 'it has no rules' } });
    assert.match(await warning(), /Processes of blog have run since before the update.*because it has no rules/);
  });
});

describe('A refused call', () => {
  it('gives the caller a warning, whose second button allows it', async (t) => {
    const { callersOf, clickWarning, refuse, set, warningsOf } = await twoSites(t);
    await set('shop', { password: true });
    await refuse('blog', 'shop-api');
    assert.deepEqual(await warningsOf('shop-api'), []);

    const [dialog] = await clickWarning('blog', answering('Allow'));
    assert.deepEqual(dialog?.choices, ['Keep Refusing', 'Allow Calls to shop-api']);
    assert.match(dialog.text, /from blog to http:\/\/shop-api\.internal was refused/);
    assert.match(dialog.text, /every path of shop-api.*is private.*password of shop-api does not stop/);
    assert.doesNotMatch(dialog.text, /staging copy|limited/);
    assert.deepEqual(callersOf('shop-api'), ['blog', 'shop', 'shop-mail']);
    assert.deepEqual(await warningsOf('blog'), []);
  });

  it('stays refused with the first button', async (t) => {
    const { callersOf, clickWarning, refuse, warningsOf } = await twoSites(t);
    await refuse('blog', 'shop-api');
    await clickWarning('blog', ({ choices }) => choices[0]);
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
    assert.equal((await warningsOf('blog'))[0]?.isDismissed, true);
  });

  it('of a staging copy says so', async (t) => {
    const { cluster, refuse, set, warningsOf } = await twoSites(t);
    const offer = async () => (await warningsOf('blog'))[0]?.offer ?? '';
    await refuse('blog', 'shop-api');
    await set('blog', { password: true });
    assert.match(await offer(), /blog has a password, so it may be a staging copy/);
    const copyOf = { app: 'shop', id: cluster.record('shop').id };
    await cluster.onAgent(() => updateApp('blog', (app) => ({ ...app, copyOf })));
    assert.match(await offer(), /blog belongs to a staging copy of shop/);
  });

  it('of an app with a limited key says so, and tells that key of no other app', async (t) => {
    const { cluster, refuse, warningsOf } = await twoSites(t);
    const { stdoutOf } = await openTerminal(cluster);
    await refuse('blog', 'shop-api');
    assert.match(await stdoutOf('info -a blog'), /from blog to http:\/\/shop-api\.internal was refused/);
    await cluster.onAgent((agent) =>
      GIT_HANDLERS.setGitKeyRight(agent, UNREAD_STREAM, { fingerprint: GIT_KEY, apps: ['blog'] }),
    );
    assert.match((await warningsOf('blog'))[0]?.offer ?? '', /blog has a limited git key/);
    assert.doesNotMatch(await stdoutOf('info -a blog'), /shop/);
  });

  it('does not count for a later app of the same name', async (t) => {
    const { create, destroy, refuse, warningsOf } = await twoSites(t);
    await refuse('blog', 'shop-api');
    await destroy('blog');
    await create('blog');
    assert.deepEqual(await warningsOf('blog'), []);
  });
});
