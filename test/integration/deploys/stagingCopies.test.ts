/** Production is `acme`, which CI has deployed. The user's folder has another name, and her window has never deployed it. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { parseContents } from '../../../src/agent/backups/contents';
import { describeWithoutImage } from '../../../src/agent/backups/saveApps';
import { readState } from '../../../src/agent/cluster/state';
import { claimApp, savedAppOf } from '../../../src/agent/restore/cluster/beginApp';
import { parseAppFile } from '../../../src/core/deploy/file/parse';
import type { Command } from '../../../src/ui/calls/services';
import { editAppFile } from '../../../src/ui/deploy/appFile';
import { callerOf } from '../../../src/ui/deploy/forApiCaller';
import { writeAppFile } from '../../../src/ui/deploy/writeAppFile';
import { Target } from '../../../src/ui/target';
import { CLUSTER, Computer, CONTEXT, textOf, type Files, type User } from './computer';
import { Dockerfile, open } from './declaredSite';
import { BROKEN } from './memoryCluster';

const COMPOSE = { Dockerfile, 'compose.yaml': 'services: { web: { build: ., ports: [80], deploy: { replicas: 4 } } }' };
const OFFER = /already runs as acme\. Protect staging/;
const DOUBT = /Does the project in shop run on this cluster already/;
const firstButton: User = ({ kind, choices }) => (kind === 'dialog' ? choices[0] : undefined);
const choosing =
  (answer: string): User =>
  (shown) =>
    firstButton(shown) ?? (shown.kind === 'list' ? shown.choices.find((each) => each.includes(answer)) : undefined);

async function start(t: TestContext, files: Files = COMPOSE) {
  const { cluster, computer: ci } = await open(t, files);
  const user = new Computer(t, cluster);
  ci.commit();
  async function release(): Promise<void> {
    ci.commit({ code: ci.git('rev-parse', 'HEAD') });
    assert.equal(textOf(await ci.deployAsApiCaller('acme'), 'error'), '');
  }
  function checkOut(revision: string, ...options: string[]): void {
    user.git('fetch', '--quiet', ...options, pathToFileURL(ci.folder).href, 'main:refs/remotes/main');
    user.git('checkout', '--quiet', '-B', 'feature', revision);
  }
  await release();
  const file = path.join(user.folder, 'deis.jsonc');
  const { apps } = user.core;
  return {
    cluster,
    ci,
    user,
    release,
    checkOut,
    written: () => (existsSync(file) ? readFileSync(file, 'utf8') : undefined),
    copyOf: async (app = 'staging') => (await apps.list(CLUSTER, CONTEXT.signal)).find(({ id }) => id === app)?.copyOf,
    async deploy(answers: User = firstButton, app = 'staging'): Promise<string> {
      await apps.create(CLUSTER, app, CONTEXT);
      return textOf(await user.deployFromRow(app, answers));
    },
    write: async (answers: User, name = 'staging') =>
      textOf(await user.run(writeAppFile, new Target(CLUSTER, undefined, undefined, { name }), answers)),
  };
}

describe('A branch is offered as a staging copy', () => {
  it('if it is behind production, or beside it', async (t) => {
    const { user, checkOut, deploy, copyOf, written } = await start(t);
    checkOut('remotes/main~1');
    assert.match(await deploy(), OFFER);
    user.commit({ feature: 'new' });
    assert.match(await deploy(firstButton, 'preview'), /already runs as acme\. Protect preview/);
    assert.deepEqual([await copyOf(), await copyOf('preview'), written()], ['acme', 'acme', undefined]);
  });

  it('if its clone has only the commit of an earlier release', async (t) => {
    const { release, checkOut, deploy } = await start(t);
    checkOut('remotes/main');
    await release();
    const said = await deploy();
    assert.match(said, OFFER);
    assert.doesNotMatch(said, DOUBT);
  });

  it("after one question if git can't tell, and before a file could be saved", async (t) => {
    const { ci, checkOut, deploy, copyOf, written } = await start(t);
    ci.commit({ feature: 'new' });
    checkOut('remotes/main', '--depth=1');
    const said = await deploy(choosing('Yes, as acme'));
    assert.equal(said.split(DOUBT).length, 2);
    assert.match(said, OFFER);
    assert.deepEqual([await copyOf(), written()], ['acme', undefined]);
  });

  it('but another project is not, and saves its file', async (t) => {
    const { user, deploy, copyOf, written } = await start(t);
    user.commit({ ...COMPOSE, code: 'blog' });
    assert.doesNotMatch(await deploy(choosing('another project')), OFFER);
    assert.deepEqual([await copyOf(), typeof written()], [undefined, 'string']);
  });

  it('and is not asked about again when a failed deploy is repeated', async (t) => {
    const { user } = await start(t);
    user.commit({ ...COMPOSE, [BROKEN]: '' });
    const answers: User = (shown) => (shown.kind === 'input' ? 'blog' : choosing('another project')(shown));
    assert.match(textOf(await user.deploy('', answers)), DOUBT);
    user.remove(BROKEN);
    assert.match(textOf(await user.deploy('', answers)), /^(?![^]*already)[^]*is running at/);
  });

  it('and an unrelated branch of the same clone is not asked about', async (t) => {
    const { user, checkOut, deploy } = await start(t);
    checkOut('remotes/main');
    user.git('checkout', '--quiet', '--orphan', 'pages');
    user.commit({ code: 'pages' });
    assert.match(await deploy(), /^(?![^]*already)[^]*is running at/);
  });

  it('with the name of a scheduler that its web process has', async (t) => {
    const { user, checkOut, deploy } = await start(t);
    checkOut('remotes/main');
    assert.doesNotMatch(await deploy(), /scheduler/);
    user.commit({ 'package.json': '{ "dependencies": { "node-cron": "3" } }' });
    assert.match(await deploy(firstButton, 'preview'), /Protect preview[^]*preview uses node-cron\. No pause stops/);
  });
});

it('A staging copy keeps its original through a backup and a restore', async (t) => {
  const { cluster, user, checkOut, deploy, copyOf } = await start(t);
  checkOut('remotes/main');
  await deploy();
  const app = await cluster.onAgent(async () => describeWithoutImage(await readState(), cluster.record('staging')));
  const contents = parseContents(
    JSON.stringify({ format: 2, trustedProxies: [], gitKeys: [], certificates: [], apps: [app] }),
  );
  await user.core.apps.destroy(CLUSTER, 'staging', CONTEXT);
  const backup = { id: 'aaaaaaaa', cluster: 'old', takenAt: 1 };
  await cluster.onAgent(async () => claimApp(await readState(), contents, savedAppOf(contents, 'staging'), backup));
  assert.equal(await copyOf(), 'acme');
});

describe('deis.jsonc', () => {
  async function withCopy(t: TestContext, by: 'user' | 'script') {
    const started = await start(t);
    const { user, checkOut, deploy } = started;
    checkOut('remotes/main');
    await (by === 'user' ? deploy() : user.deployAsApiCaller('staging'));
    await user.core.apps.scale(CLUSTER, 'staging', { web: 1 }, CONTEXT);
    const draftFor = async (app: string) => {
      const source = { kind: 'docker', folder: user.folder } as const;
      const request = { isWholeFolder: true, cluster: user.core.snapshot(), app, source } as never;
      const caller = callerOf({ context: {} } as never, user.core as never);
      return (await user.core.deploys.readDrafts(request, caller)).get('deis.jsonc');
    };
    return { ...started, draftFor };
  }

  it("is written from production by the first buttons of a copy's deploy, so a push scales nothing", async (t) => {
    const { cluster, user, written } = await withCopy(t, 'user');
    assert.match(textOf(await user.deployFromRow('staging', firstButton)), /Write deis\.jsonc from acme\?/);
    assert.match(written() ?? '', /"count": 4/);
    assert.equal(textOf(await user.push('acme'), 'error'), '');
    assert.deepEqual(cluster.record('acme').scale, { web: 4 });
  });

  it('is not written from a copy for a script or a coding agent, but from its original without a question', async (t) => {
    const { user, written, write, draftFor } = await withCopy(t, 'user');
    await assert.rejects(user.call(writeAppFile, { app: 'staging', folder: user.folder }), /staging copy of acme/);
    assert.deepEqual([written(), await draftFor('staging')], [undefined, undefined]);
    assert.match((await draftFor('acme')) ?? '', /"count": 4/);
    assert.match(await write(() => undefined, 'acme'), /^deis\.jsonc now says what acme has/);
  });

  it("is edited by the button of production's failed deploy, but not by that of a copy's", async (t) => {
    const { user, written, write } = await withCopy(t, 'user');
    await write(() => undefined, 'acme');
    const before = written() ?? assert.fail();
    const [{ key } = assert.fail()] = parseAppFile(before).apps;
    const fix = async (app: string) => {
      const declared = { folder: user.folder, isDraft: false, apps: [{ name: app, key }] };
      const deployment = { request: { cluster: user.core.snapshot() }, declared } as never;
      const click: Command = (services) => editAppFile(services, deployment, app, [[['release'], 'migrate']]);
      return textOf(await user.run(click, undefined, () => undefined));
    };
    assert.match(await fix('staging'), /deis\.jsonc was not changed, because staging is a staging copy of acme/);
    assert.equal(written(), before);
    await fix('acme');
    assert.match(written() ?? '', /"release": "migrate"/);
  });

  it('is written from a copy once the original is destroyed, also if a new app has taken its name', async (t) => {
    const { user, written, write, copyOf } = await withCopy(t, 'user');
    await user.core.apps.destroy(CLUSTER, 'acme', CONTEXT);
    await user.core.apps.create(CLUSTER, 'acme', CONTEXT);
    assert.equal(await copyOf(), undefined);
    await write(() => undefined);
    assert.match(written() ?? '', /"count": 1/);
  });

  it('is written from the app that the user names, if the cluster has recorded no original', async (t) => {
    const { written, write, draftFor } = await withCopy(t, 'script');
    assert.equal(await draftFor('staging'), undefined);
    assert.match(await write(firstButton), /Which one is production/);
    assert.equal(written(), undefined);
    await write(choosing('acme'));
    assert.match(written() ?? '', /"count": 4/);
  });

  it('is then still written for a script, with a warning', async (t) => {
    const { user } = await withCopy(t, 'script');
    const result = await user.call(writeAppFile, { app: 'staging', folder: user.folder });
    assert.match(JSON.stringify(result), /"isWritten":true,"warning":"This folder also runs as acme/);
  });
});
