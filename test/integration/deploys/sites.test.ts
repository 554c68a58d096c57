/** Which apps may call each other, through deploys, destroys and restores. The routers are left out. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { changeApp } from '../../../src/agent/apps/changes/change';
import { parseContents, type Contents } from '../../../src/agent/backups/contents';
import { describeWithoutImage } from '../../../src/agent/backups/saveApps';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import type { Report } from '../../../src/agent/cluster/peers';
import { readState } from '../../../src/agent/cluster/state';
import { Reconciler } from '../../../src/agent/daemon/reconcile';
import { GIT_HANDLERS } from '../../../src/agent/git/keys';
import { claimApp, savedAppOf } from '../../../src/agent/restore/cluster/beginApp';
import { withConfiguration, withImage } from '../../../src/agent/restore/cluster/finishApp';
import { mayCall } from '../../../src/core/model/apps/sites';
import { VERSION } from '../../../src/protocol';
import { appSettings } from '../../../src/ui/apps/appSettings';
import { Target } from '../../../src/ui/target';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { answering, CLUSTER, Computer, CONTEXT, textOf, type User } from './computer';
import { Dockerfile, open } from './declaredSite';
import { BROKEN, GIT_KEY } from './memoryCluster';
import { openTerminal } from './terminal';

const fileWith = (...keys: string[]) => ({
  ...Object.fromEntries(keys.map((key) => [`${key}/Dockerfile`, Dockerfile])),
  'deis.jsonc': JSON.stringify({
    apps: Object.fromEntries(keys.map((key) => [key, { folder: key, public: key === 'pages' }])),
  }),
});

const COMPOSE = 'services:\n  pages:\n    build: pages\n    ports: ["80:80"]\n  api:\n    build: api\n';

/** The site `shop` with the private apps `shop-api` and `shop-mail`, and the app `blog` from another repository. */
async function twoSites(t: TestContext, { deploys = true } = {}) {
  const { cluster, computer } = await open(t, fileWith('pages', 'api', 'mail'));
  const other = new Computer(t, cluster, { Dockerfile });
  const deploy = async (from: Computer, app: string) =>
    assert.equal(textOf(await from.deployAsApiCaller(app), 'error'), '');
  if (deploys) await deploy(computer, 'shop');
  await deploy(other, 'blog');
  const { apps } = computer.core;
  const warningsOf = async (app: string) =>
    (await apps.list(CLUSTER, CONTEXT.signal)).find(({ id }) => id === app)?.warnings ?? [];

  async function report(fields: Partial<Report>): Promise<void> {
    const [node] = cluster.nodes.nodes;
    node.report = { agentVersion: VERSION, ...fields };
    await cluster.nodes.pass(5);
  }
  async function backUp(): Promise<Contents> {
    const saved = await cluster.onAgent(async () => {
      const state = await readState();
      return await Promise.all(state.apps.map((app) => describeWithoutImage(state, app)));
    });
    return parseContents(JSON.stringify({ format: 3, trustedProxies: [], gitKeys: [], certificates: [], apps: saved }));
  }
  const claim = (contents: Contents, app: string, from = 'old') =>
    cluster.onAgent(async () =>
      claimApp(await readState(), contents, savedAppOf(contents, app), { id: 'aaaaaaaa', cluster: from, takenAt: 1 }),
    );
  const finish = (contents: Contents, app: string) =>
    cluster.onAgent(async (agent) => {
      const request = { app, what: 'restore' } as const;
      const saved = savedAppOf(contents, app);
      await changeApp(agent, UNREAD_STREAM, request, async (each) => withConfiguration(await readState(), each, saved));
      await changeApp(agent, UNREAD_STREAM, request, (each) => withImage(each, saved));
    });
  return {
    cluster,
    computer,
    other,
    deploy,
    warningsOf,
    report,
    backUp,
    claim,
    finish,
    callersOf: (name: string): string[] => {
      const { records } = cluster;
      const callers = records.filter((each) => each.name !== name && mayCall(records, each, cluster.record(name)));
      return callers.map((each) => each.name).sort();
    },
    create: (app: string) => apps.create(CLUSTER, app, CONTEXT),
    async destroy(...names: string[]): Promise<void> {
      for (const app of names) await apps.destroy(CLUSTER, app, CONTEXT);
    },
    set: async (app: string, changes: object) =>
      (await computer.call(appSettings, { app, ...changes })) as { allowedCallers: unknown; warning?: string },
    /** Leaves the records as version 0.10.0 has written them. */
    async makeOlder(): Promise<void> {
      for (const { name } of cluster.records)
        await cluster.onAgent(() => updateApp(name, (app) => ({ ...app, id: undefined, site: undefined })));
    },
    refuse: (caller: string, target: string) => report({ refusedCalls: [{ caller, target, at: Date.now() }] }),
    async clickWarning(name: string, user: User) {
      const [warning = assert.fail(`${name} has no warning.`)] = await warningsOf(name);
      return await computer.run(appSettings, new Target(CLUSTER, undefined, undefined, { name, warning }), user);
    },
  };
}

const asOlderBackup = (contents: Contents): Contents => ({
  ...contents,
  apps: contents.apps.map((app) => ({ ...app, id: undefined, site: undefined, callers: undefined })),
});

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
