/** One app for each kind of warning that needs no database. Their files give a plan no hint. */
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import type { Message } from '../../../src/agent/cluster/alertsRecord';
import { isCancelled } from '../../../src/core/model/errors';
import { sumOfSteps } from '../../../src/core/model/traffic';
import { startReceiver } from '../../webhookReceiver';
import { deploy, visit } from '../apps/apps';
import { folder, git, run } from '../git/userGit';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { INTERNET, stage } from '../rig/stage';
import { context } from '../rig/window';
import { assertNoWarning, checkedCluster, fixture, namesOf, waitForWarnings } from './warnings';

it('The cluster says what a running app does wrong', { timeout: 1_200_000, concurrency: true }, async (story) => {
  const cluster = await checkedCluster();
  const { operator, id } = cluster;
  story.after(() => operator.dispose());
  const webhook = await startReceiver(story, INTERNET);
  await operator.alerts.setUp(id, { url: webhook.origin, format: 'json' }, context);
  const alertsOf = (app: string): Message[] =>
    webhook.requests.map(({ body }) => JSON.parse(body) as Message).filter(({ subject }) => subject === app);

  const flask = story.test('Flask: an SQLite file is named, alerted once, asked about, and copied', async () => {
    const { address, findings } = await deploy(cluster, 'notes', fixture('notes', 2));
    assert.equal(findings, undefined);
    assert.equal(await visit(`${address}/add/first`), '200 Added first');
    const [warning] = await waitForWarnings(cluster, 'notes', ['sqlite /app/notes.store']);
    assert.match(warning?.text ?? '', /Each process has its own, and the next release erases it.*a reboot.*PostgreSQL/);
    assert.ok((await cluster.look()).appWarnings?.some(({ app, kind }) => app === 'notes' && kind === 'sqlite'));
    await eventually(() => Promise.resolve(assert.equal(alertsOf('notes')[0]?.kind, 'data')));

    const saved = await operator.apps.saveData(id, 'notes', mkdtempSync(path.join(stage.folder, 'copy-')), context);
    const [process = assert.fail()] = readdirSync(saved.folder);
    assert.deepEqual(saved.warnings, []);
    assert.match(readFileSync(path.join(saved.folder, process, 'app/notes.store-wal'), 'latin1'), /first/);

    await assert.rejects(
      deploy(cluster, 'notes', fixture('notes'), { mayErase: () => Promise.resolve(false) }),
      isCancelled,
    );
    const { release, warnings } = await deploy(cluster, 'notes', fixture('notes'));
    assert.equal(release, 2);
    assert.match(warnings?.join() ?? '', /^This deploy erases .* the SQLite database \/app\/notes\.store\.$/);
    await waitForWarnings(cluster, 'notes', []);
    assert.equal(alertsOf('notes').length, 1);
  });

  const django = story.test('Django: the debug page below /static/ is found, and nothing else', async () => {
    await deploy(cluster, 'blog', fixture('blog'));
    const [warning] = await waitForWarnings(cluster, 'blog', ['debug Django']);
    assert.match(warning?.text ?? '', /DEBUG/);
    await operator.apps.setConfig(id, 'blog', { RENDER: 'true' }, context);
    await assertNoWarning(cluster, 'blog');
    const steps = { app: 'blog', from: Date.now() - 3_600_000, stepMinutes: 120, count: 1 };
    const { apps } = await operator.ask(id, 'traffic', 'traffic', steps, context);
    assert.equal(sumOfSteps(apps[0]?.requests ?? assert.fail()), 0);
  });

  const node = story.test(
    'Node: a push is told of uploads, which can be dismissed, and kept in a shared folder',
    async () => {
      const { address } = await deploy(cluster, 'photos', fixture('photos'));
      await visit(`${address}/add`);
      await run(['git', 'init', '--initial-branch=main', folder]);
      const plan = await operator.git.planRemote(id, { app: 'photos', folder, name: 'deis' }, context.signal);
      await operator.git.addRemote(id, plan, await operator.git.ownKeys.createKey(), context);
      cpSync('test/fixtures/checks/photos', folder, { recursive: true });
      await git('add', '--all');
      await git('commit', '--message', 'One');
      const [first = assert.fail()] = await nodesOf(id);
      const output = await git('push', `ssh://deis-git@${first.address}:2222/photos.git`, 'main');
      assert.match(output, /Warning: This deploy erases .* the uploads in \/srv\/pictures\.[^]*Released v2[^]*exit 0$/);

      await visit(`${address}/add`);
      const [{ folder: path = '' } = {}] = await waitForWarnings(cluster, 'photos', ['uploads /srv/pictures']);
      const dismissal = { app: 'photos', kind: 'uploads', subject: path };
      await operator.ask(id, 'checks', 'dismissWarning', { ...dismissal, isDismissed: true }, context);
      await waitForWarnings(cluster, 'photos', ['uploads /srv/pictures (dismissed)']);
      await operator.ask(id, 'checks', 'dismissWarning', { ...dismissal, isDismissed: false }, context);
      await operator.apps.folders.add(
        id,
        { app: 'photos', path, storage: { kind: 'volume' }, inherit: false },
        context,
      );
      await visit(`${address}/add`);
      await assertNoWarning(cluster, 'photos');
    },
  );

  const go = story.test(
    'Go: a missing style is named at the end of the deploy, and localhost in a private app',
    async () => {
      const { findings } = await deploy(cluster, 'shop', fixture('shop'));
      assert.deepEqual(namesOf(findings), ['missingFile /static/shop.css']);
      await operator.apps.setSettings(id, 'shop', { isPrivate: true }, context);
      await operator.apps.setConfig(id, 'shop', { LOGIN: 'on' }, context);
      await waitForWarnings(cluster, 'shop', ['localhost http://localhost:8080/login']);
    },
  );

  await Promise.all([flask, django, node, go]);
});
