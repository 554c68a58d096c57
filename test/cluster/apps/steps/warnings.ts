/** One app for each kind of warning that needs no database. Their files give a plan no hint. */
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import type { Message } from '../../../../src/agent/cluster/alertsRecord';
import { approverOfApi, NO_CONSENT, type Verdict } from '../../../../src/core/model/gate';
import { cancelled, isCancelled } from '../../../../src/core/model/errors';
import { sumOfSteps } from '../../../../src/core/model/apps/traffic';
import { startReceiver } from '../../../webhookReceiver';
import { assertNoWarning, fixture, namesOf, waitForWarnings } from '../../checks/warnings';
import { createRepository } from '../../git/userGit';
import { eventually } from '../../rig/eventually';
import { INTERNET, stage } from '../../rig/stage';
import { context } from '../../rig/window';
import { deploy, visit } from '../apps';
import type { AppsCluster } from '../cluster';

export async function testSqlite(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, operator, apps } = cluster;
  const app = 'notes';
  const webhook = await startReceiver(t, INTERNET);
  await operator.alerts.setUp(id, { url: webhook.origin, format: 'json' }, context);
  t.after(() => operator.ask(id, 'alerts', 'turnOffAlerts', {}, context));
  const alerts = () =>
    webhook.requests.map(({ body }) => JSON.parse(body) as Message).filter(({ subject }) => subject === app);
  const asked: string[] = [];
  const declining = {
    ...context,
    approver: {
      ...approverOfApi(NO_CONSENT, () => undefined),
      async decide({ refusals }: Verdict) {
        asked.push(...refusals.map(({ text }) => text));
        if (refusals.length > 0) throw cancelled();
      },
    },
  };
  async function assertRowIsCopied(): Promise<void> {
    const saved = await apps.saveData(id, app, mkdtempSync(path.join(stage.folder, 'copy-')), context);
    const [process = assert.fail('Nothing was copied.')] = readdirSync(saved.folder);
    assert.deepEqual(saved.warnings, []);
    assert.match(readFileSync(path.join(saved.folder, process, 'app/notes.store-wal'), 'latin1'), /precious/);
  }

  const { address, findings } = await deploy(cluster, app, fixture('notes', 2), declining);
  assert.equal(findings, undefined);
  await apps.setConfig(id, app, { COLOUR: 'teal' }, declining);
  assert.equal(await visit(`${address}/add/precious`), '200 Added precious');

  await t.test('it is named, and raises an alert', async () => {
    const [warning] = await waitForWarnings(cluster, app, ['sqlite /app/notes.store']);
    assert.match(warning?.text ?? '', /Each process has its own, and the next release erases it.*a reboot.*PostgreSQL/);
    assert.ok((await cluster.look()).appWarnings?.some((each) => each.app === app && each.kind === 'sqlite'));
    await eventually(() => Promise.resolve(assert.equal(alerts()[0]?.kind, 'data')));
  });

  const sharedFolder = { app, path: '/app/media', storage: { kind: 'volume' }, inherit: false } as const;
  const changes = {
    'a deploy': () => deploy(cluster, app, fixture('notes'), declining),
    'a rollback': () => apps.rollBack(id, app, 1, declining),
    'Add Shared Folder': () => apps.folders.add(id, sharedFolder, declining),
  };
  for (const [name, change] of Object.entries(changes))
    await t.test(`${name} asks, and after a cancel the row can be copied`, async () => {
      await assert.rejects(change(), isCancelled);
      assert.match(asked.splice(0).join(), /the SQLite database \/app\/notes\.store\.$/);
      await assertRowIsCopied();
    });

  await t.test("a program's deploy needs an order, and ends the warning without a second alert", async () => {
    await assert.rejects(deploy(cluster, app, fixture('notes')), /notes\.store.*"eraseData": true/);
    await assertRowIsCopied();
    const warnings: string[] = [];
    const approver = approverOfApi({ ...NO_CONSENT, lifted: ['erasesFiles'] }, ({ text }) => warnings.push(text));
    const { release } = await deploy(cluster, app, fixture('notes'), { ...context, approver });
    assert.equal(release, 3);
    assert.match(warnings.join(), /^This change erases .* the SQLite database \/app\/notes\.store\.$/);
    await waitForWarnings(cluster, app, []);
    assert.equal(alerts().length, 1);
  });
}

export async function testDebugPage(cluster: AppsCluster): Promise<void> {
  const { id, operator, apps } = cluster;
  await deploy(cluster, 'blog', fixture('blog'));
  const [warning] = await waitForWarnings(cluster, 'blog', ['debug Django']);
  assert.match(warning?.text ?? '', /DEBUG/);
  await apps.setConfig(id, 'blog', { RENDER: 'true' }, context);
  await assertNoWarning(cluster, 'blog');
  const steps = { app: 'blog', from: Date.now() - 3_600_000, stepMinutes: 120, count: 1 };
  const traffic = await operator.ask(id, 'traffic', 'traffic', steps, context);
  assert.equal(sumOfSteps(traffic.apps[0]?.requests ?? assert.fail()), 0);
}

export async function testUploads(cluster: AppsCluster): Promise<void> {
  const { id, operator, apps } = cluster;
  const { address } = await deploy(cluster, 'photos', fixture('photos'));
  await visit(`${address}/add`);
  const { folder, git, commitFiles, addRemote } = await createRepository(cluster, 'photos');
  await addRemote();
  cpSync('test/fixtures/checks/photos', folder, { recursive: true });
  await commitFiles({});
  assert.match(await git('push', '-o', 'force', 'deis', 'main'), /\/srv\/pictures.*-o erase-data[^]*exit 1$/);
  const output = await git('push', '-o', 'erase-data', 'deis', 'main');
  assert.match(output, /Warning: This change erases .* the uploads in \/srv\/pictures\.[^]*Released v2[^]*exit 0$/);

  await visit(`${address}/add`);
  const [{ folder: path = '' } = {}] = await waitForWarnings(cluster, 'photos', ['uploads /srv/pictures']);
  const dismissal = { app: 'photos', kind: 'uploads', subject: path };
  await operator.ask(id, 'checks', 'dismissWarning', { ...dismissal, isDismissed: true }, context);
  await waitForWarnings(cluster, 'photos', ['uploads /srv/pictures (dismissed)']);
  await operator.ask(id, 'checks', 'dismissWarning', { ...dismissal, isDismissed: false }, context);
  await apps.folders.add(id, { app: 'photos', path, storage: { kind: 'volume' }, inherit: false }, context);
  await visit(`${address}/add`);
  await assertNoWarning(cluster, 'photos');
}

export async function testFirstPage(cluster: AppsCluster): Promise<void> {
  const { id, apps } = cluster;
  const { findings } = await deploy(cluster, 'styled', fixture('shop'));
  assert.deepEqual(namesOf(findings), ['missingFile /static/shop.css']);
  await apps.setSettings(id, 'styled', { isPrivate: true }, context);
  await apps.setConfig(id, 'styled', { LOGIN: 'on' }, context);
  await waitForWarnings(cluster, 'styled', ['localhost http://localhost:8080/login']);
}
