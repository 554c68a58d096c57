/** Which site an app belongs to, also after an update or a restore. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { Reconciler } from '../../../src/agent/daemon/reconcile';
import { answering, CLUSTER, CONTEXT, textOf, type User } from './computer';
import { BROKEN, CRASHES } from './memoryCluster';
import { fileWith, COMPOSE, twoSites, asOlderBackup } from './twoSites';

describe('The site of an app', () => {
  it('is set before the first process, and has only the apps of its folder', async (t) => {
    const { cluster, computer, deploy, callersOf } = await twoSites(t, { deploys: false });
    const { swarm } = cluster.nodes;
    const { onTask } = swarm;
    const seen = new Set<string>();
    swarm.onTask = (task) => (seen.add(callersOf('shop-api').join()), onTask?.(task));
    await deploy(computer, 'shop');
    assert.deepEqual([...seen], ['shop,shop-mail']);
    assert.deepEqual(callersOf('blog'), []);
  });

  it('is set if the first build fails, and pushes then release the apps', async (t) => {
    const { computer, callersOf } = await twoSites(t, { deploys: false });
    computer.write({ [`mail/${BROKEN}`]: '' });
    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /build/i);
    assert.equal(textOf(await computer.push('shop-api'), 'error'), '');
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
  });

  it('outlasts a push, a rollback, and the destruction of the app that has the plan', async (t) => {
    const { cluster, computer, callersOf, destroy, set } = await twoSites(t);
    await computer.push('shop-api');
    await computer.rollBack('shop-api', 1);
    assert.equal(cluster.record('shop-api').releases.length, 3);
    await destroy('shop');
    assert.deepEqual(callersOf('shop-api'), ['shop-mail']);
    await set('shop-api', { password: true });
    assert.notEqual(cluster.record('shop-mail').modes?.password, undefined);
  });

  for (const name of ['shop', 'shop-mail'])
    it(`is not joined by other code under the name of the destroyed ${name}`, async (t) => {
      const { cluster, other, deploy, callersOf, destroy, set } = await twoSites(t);
      await set('shop', { password: true });
      await destroy(name);
      await deploy(other, name);
      assert.deepEqual(callersOf(name), []);
      assert.ok(!callersOf('shop-api').includes(name));
      assert.equal(cluster.record(name).modes?.password, undefined);
    });

  for (const kind of ['deis.jsonc', 'Compose file']) {
    async function withoutMail(t: TestContext) {
      const sites = await twoSites(t, { deploys: false });
      const { computer, deploy, destroy, set } = sites;
      if (kind !== 'deis.jsonc') {
        computer.remove('deis.jsonc');
        computer.write({ 'compose.yaml': `${COMPOSE}  mail:\n    build: mail\n` });
      }
      await deploy(computer, 'shop');
      await set('shop', { password: true });
      await destroy('shop-mail');
      return sites;
    }

    it(`is not joined by a push to a destroyed member's name, but by the deploy that is advised, with a ${kind}`, async (t) => {
      const { cluster, computer, deploy, callersOf, create } = await withoutMail(t);
      await create('shop-mail');
      assert.match(textOf(await computer.push('shop-mail'), 'error'), /not a part of shop.*once as shop-mail/);
      assert.deepEqual([callersOf('shop-api'), cluster.record('shop-mail').releases], [['shop'], []]);

      await deploy(computer, 'shop-mail');
      assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
      assert.deepEqual(cluster.record('shop-mail').modes?.password, cluster.record('shop').modes?.password);
      assert.equal(textOf(await computer.push('shop-mail'), 'error'), '');
    });

    it(`is not joined at its next deploy by another project under that name, with a ${kind}`, async (t) => {
      const { cluster, computer, other, deploy, callersOf } = await withoutMail(t);
      await deploy(other, 'shop-mail');
      const { releases } = cluster.record('shop-mail');
      const error = textOf(await computer.deployAsApiCaller('shop'), 'error');
      assert.match(error, kind === 'deis.jsonc' ? /Take over this app/ : /^$/);
      assert.deepEqual([callersOf('shop-api'), cluster.record('shop-mail').releases], [['shop'], releases]);
    });
  }

  it('is not joined by a push of a single folder, which is refused only if it could open a site with a password', async (t) => {
    const { other, callersOf, create, destroy, set } = await twoSites(t);
    await set('shop', { password: true });
    await destroy('shop-mail');
    await create('shop-mail');
    assert.match(textOf(await other.push('shop-mail'), 'error'), /not a part of shop/);
    await set('shop', { password: false });
    assert.equal(textOf(await other.push('shop-mail'), 'error'), '');
    assert.deepEqual(callersOf('shop-mail'), []);
  });

  it('is whole again when the owner deploys the folder after its first app was destroyed', async (t) => {
    const { computer, deploy, callersOf, destroy } = await twoSites(t);
    await destroy('shop');
    await deploy(computer, 'shop');
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
  });

  it('is that of the folder that takes the app over, also if an earlier version has done that', async (t) => {
    const { cluster, computer, other, deploy, callersOf, makeOlder, set } = await twoSites(t, { deploys: false });
    await deploy(other, 'shop-api');
    computer.write({ [`mail/${BROKEN}`]: '' });
    const accept: User = ({ kind, choices }) => (kind === 'notification' ? undefined : (choices[0] ?? 'shop'));
    await computer.core.apps.create(CLUSTER, 'shop', CONTEXT);
    assert.match(textOf(await computer.deployFromRow('shop', accept)), /Take over this app/);
    assert.deepEqual(callersOf('shop-api'), []);
    computer.remove(`mail/${BROKEN}`);
    await computer.deployFromRow('shop', accept);
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);

    await makeOlder();
    await cluster.onAgent((agent) => new Reconciler(agent).run());
    await set('shop-api', { allowedCallers: [] });
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
  });

  it('stays the earlier one if the folder that takes the app over fails before it has released that app', async (t) => {
    const { cluster, computer, other, deploy, callersOf, create, set } = await twoSites(t, { deploys: false });
    await deploy(other, 'shop-api');
    await deploy(other, 'shop-mail');
    await set('shop-api', { allowedCallers: ['blog'] });
    const { site } = cluster.record('shop-api');
    await create('shop');
    computer.write({ [`api/${CRASHES}`]: '' });
    const accept: User = ({ kind, choices }) => (kind === 'notification' ? undefined : (choices[0] ?? 'shop'));
    const shown = textOf(await computer.deployFromRow('shop', accept));
    assert.match(shown, /shop-mail runs the new code/);
    assert.equal(cluster.record('shop-api').site, site);
    assert.deepEqual([callersOf('shop-api'), callersOf('shop-mail')], [['blog'], ['shop']]);
    assert.match(shown, /Take over this app.*leaves its site/);

    computer.remove(`api/${CRASHES}`);
    await computer.deployFromRow('shop', accept);
    assert.deepEqual(callersOf('shop-api'), ['blog', 'shop', 'shop-mail']);
  });

  it('is not split if the deploy after the destruction of its first app fails halfway', async (t) => {
    const { computer, callersOf, destroy } = await twoSites(t);
    await destroy('shop');
    computer.write({ [`api/${CRASHES}`]: '' });
    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /shop-mail runs the new code/);
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
  });

  for (const isOlder of [false, true])
    it(`is left by ${isOlder ? 'an older' : 'an'} app that another folder releases as its first one`, async (t) => {
      const { cluster, other, callersOf, makeOlder, set } = await twoSites(t);
      if (isOlder) {
        await makeOlder();
        await cluster.onAgent((agent) => new Reconciler(agent).run());
        await set('shop-api', { allowedCallers: [] });
      }
      await set('shop', { password: true });
      const accept: User = ({ kind, choices }) => (kind === 'notification' ? undefined : (choices[0] ?? 'shop-api'));
      other.write({ ...fileWith('pages', 'admin'), [`admin/${BROKEN}`]: '' });
      assert.match(textOf(await other.deployFromRow('shop-api', accept)), /Take over this app/);
      assert.ok(callersOf('shop-api').includes('shop'));

      other.remove(`admin/${BROKEN}`);
      assert.equal(textOf(await other.deployFromRow('shop-api', accept), 'error'), '');
      await set('shop-api', { password: false });
      assert.notEqual(cluster.record('shop').modes?.password, undefined);
      assert.equal(cluster.record('shop-api-admin').modes?.password, undefined);
      assert.deepEqual(callersOf('shop-api'), ['shop-api-admin']);
    });

  it('covers the apps of a Compose file', async (t) => {
    const { computer, deploy, callersOf } = await twoSites(t, { deploys: false });
    computer.remove('deis.jsonc');
    computer.write({ 'compose.yaml': COMPOSE });
    await deploy(computer, 'shop');
    assert.deepEqual(callersOf('shop-api'), ['shop']);
  });

  it('is known to the routers before an app that joins it starts', async (t) => {
    const { cluster, computer, deploy, destroy } = await twoSites(t);
    const { site: old } = cluster.record('shop-api');
    await destroy('shop');
    const [, node = assert.fail()] = cluster.nodes.nodes;
    const { progress } = node;
    assert.ok(typeof progress === 'function');
    let lateAnswers = 3;
    node.progress = (app) => {
      const answer = progress(app);
      const isLate = app === 'shop-api' && lateAnswers-- > 0;
      return { ...answer, routed: answer.routed && { ...answer.routed, site: isLate ? old : undefined } };
    };
    const early: number[] = [];
    cluster.nodes.swarm.onTask = () => void (lateAnswers >= 0 && early.push(lateAnswers));
    await deploy(computer, 'shop');
    assert.deepEqual(early, []);
  });
});

describe('Apps from before the update', () => {
  it('accept each other and no new app, until they get a list', async (t) => {
    const { other, deploy, callersOf, makeOlder, set } = await twoSites(t);
    await makeOlder();
    await deploy(other, 'new');
    assert.deepEqual(callersOf('shop-api'), ['blog', 'shop', 'shop-mail']);
    assert.deepEqual(callersOf('new'), []);
    assert.equal((await set('shop-api', {})).allowedCallers, null);

    assert.deepEqual((await set('shop-api', { allowedCallers: [] })).allowedCallers, []);
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
    assert.deepEqual(callersOf('blog'), ['shop', 'shop-api', 'shop-mail']);
    await set('shop-api', { allowedCallers: null });
    assert.deepEqual(callersOf('shop-api'), ['blog', 'shop', 'shop-mail']);
  });

  it('get the site of their plan once no older agent runs, without a new process', async (t) => {
    const { cluster, makeOlder, report } = await twoSites(t);
    const sites = async () => {
      await cluster.onAgent((agent) => new Reconciler(agent).run());
      return ['blog', 'shop', 'shop-api'].map((app) => cluster.record(app).site);
    };
    await report({ agentVersion: 10 });
    await makeOlder();
    const templates = () => JSON.stringify(cluster.nodes.swarm.services.rows.map(({ Spec }) => Spec.TaskTemplate));
    const before = templates();
    assert.deepEqual(await sites(), [undefined, undefined, undefined]);
    await report({});
    assert.deepEqual(await sites(), ['older.blog', 'older.shop', 'older.shop']);
    assert.equal(templates(), before);
  });

  it('keep their site if the app with the plan is destroyed during the update', async (t) => {
    const { callersOf, destroy, makeOlder, report, set } = await twoSites(t);
    await report({ agentVersion: 10 });
    await makeOlder();
    await destroy('shop');
    await set('shop-api', { allowedCallers: [] });
    assert.deepEqual(callersOf('shop-api'), ['shop-mail']);
  });

  it('get one warning for a site with something to hide, whose button isolates it', async (t) => {
    const { callersOf, clickWarning, makeOlder, set, warningsOf } = await twoSites(t);
    assert.deepEqual(await warningsOf('shop-api'), []);
    await makeOlder();
    await set('shop-mail', { allowedCallers: ['blog'] });
    for (const app of ['blog', 'shop', 'shop-mail']) assert.deepEqual(await warningsOf(app), []);

    const shown = await clickWarning('shop-api', answering('Isolate Site'));
    assert.match(textOf(shown, 'dialog'), /shop-api is private, but blog can still call it/);
    assert.deepEqual(callersOf('shop'), ['shop-api', 'shop-mail']);
    assert.deepEqual(callersOf('shop-api'), ['shop', 'shop-mail']);
    assert.deepEqual(callersOf('shop-mail'), ['blog', 'shop', 'shop-api']);
    assert.deepEqual(await warningsOf('shop-api'), []);

    await set('blog', { password: true });
    assert.match((await warningsOf('blog'))[0]?.text ?? '', /blog has a password, but/);
  });

  it('get no warning if no other site can call them', async (t) => {
    const { other, deploy, destroy, makeOlder, warningsOf } = await twoSites(t);
    await destroy('blog');
    await makeOlder();
    await deploy(other, 'new');
    assert.deepEqual(await warningsOf('shop-api'), []);
  });
});

describe('A restore', () => {
  for (const order of [
    ['blog', 'shop-api', 'shop'],
    ['shop', 'shop-api', 'blog'],
  ]) {
    it(`gives the rights back before any app starts, in the order ${order.join(', ')}`, async (t) => {
      const { backUp, callersOf, claim, destroy, finish, set } = await twoSites(t);
      await set('shop-api', { allowedCallers: ['blog'] });
      await set('blog', { allowedCallers: ['shop'] });
      const contents = await backUp();
      await destroy('shop-mail', ...order);
      for (const app of order) await claim(contents, app);
      const expected = [['shop'], ['blog', 'shop'], ['shop-api']];
      assert.deepEqual(['blog', 'shop-api', 'shop'].map(callersOf), expected);
      for (const app of order) await finish(contents, app);
      assert.deepEqual(['blog', 'shop-api', 'shop'].map(callersOf), expected);
    });

    it(`of an older backup keeps the sites, and lets its apps accept each other, in the order ${order.join(', ')}`, async (t) => {
      const { backUp, callersOf, claim, create, destroy, set } = await twoSites(t);
      const contents = asOlderBackup(await backUp());
      await destroy(...order);
      await create('new');
      for (const app of order) await claim(contents, app);
      assert.deepEqual(callersOf('shop-api'), ['blog', 'shop']);
      await set('shop-api', { allowedCallers: [] });
      assert.deepEqual(callersOf('shop-api'), ['shop']);
    });
  }

  it('brings back a right that was given after the backup, but none that was taken away', async (t) => {
    const { backUp, callersOf, claim, create, destroy, makeOlder, set } = await twoSites(t);
    await makeOlder();
    await set('shop-mail', { allowedCallers: ['blog'] });
    const contents = await backUp();
    await set('shop-mail', { allowedCallers: [] });
    await set('shop-api', { allowedCallers: ['blog'] });
    await destroy('blog');
    await create('new');
    await set('shop-api', { allowedCallers: ['new'] });
    await claim(asOlderBackup(contents), 'blog');
    assert.deepEqual(callersOf('shop-api'), ['blog', 'new', 'shop', 'shop-mail']);
    assert.deepEqual(callersOf('shop-mail'), ['shop', 'shop-api']);
  });

  it("does not put another cluster's apps into an older site of the same name", async (t) => {
    const { backUp, callersOf, claim, destroy, makeOlder, set } = await twoSites(t);
    const contents = asOlderBackup(await backUp());
    await makeOlder();
    await destroy('shop-api', 'shop-mail');
    await set('shop', { allowedCallers: [] });
    for (const app of ['shop-api', 'shop-mail']) await claim(contents, app, 'another');
    await set('shop-api', { allowedCallers: [] });
    assert.deepEqual([callersOf('shop'), callersOf('shop-api')], [[], ['shop-mail']]);
  });
});
