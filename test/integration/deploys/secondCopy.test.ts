/** A cluster has each internal name only once, so a second copy of a site would call the first one by it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { writeAppFile } from '../../../src/ui/deploy/writeAppFile';
import { answering, CLUSTER, Computer, CONTEXT, textOf, type Files } from './computer';
import { CODE, Dockerfile, fileOf, open } from './declaredSite';

const NAMED = { ...CODE, ...fileOf({ internalName: 'api' }) };
const composeWith = (ofWeb = ''): Files => ({
  ...CODE,
  'compose.yaml': `services:\n  web: { build: client, ports: [80], ${ofWeb} }\n  api: { build: server, expose: [80] }`,
});
const COMPOSE = { ...composeWith(), 'client/index.js': "fetch('http://api:80/orders');" };
const REFUSAL = /has the internal name \w+.*would reach shop.*internalUrl/;
const lone = (site: object): Files => ({ Dockerfile, 'deis.jsonc': JSON.stringify({ apps: { site } }) });

async function deployed(t: TestContext, files: Files) {
  const opened = await open(t, files);
  assert.equal(textOf(await opened.computer.deployAsApiCaller('shop'), 'error'), '');
  return { ...opened, names: () => opened.cluster.records.map(({ name }) => name).sort() };
}

describe('A second copy of a site with an internal name', () => {
  it('is refused before anything is created, and goes live after the cure', async (t) => {
    const { cluster, computer, names } = await deployed(t, NAMED);
    assert.match(textOf(await computer.deployAsApiCaller('staging'), 'error'), REFUSAL);
    await computer.core.apps.create(CLUSTER, 'staging', CONTEXT);
    assert.match(textOf(await computer.deployFromRow('staging', answering('Deploy')), 'error'), REFUSAL);
    assert.deepEqual(names(), ['shop', 'shop-api', 'staging']);

    computer.write(fileOf({}, { env: { API_URL: '${{api.internalUrl}}' } }));

    assert.deepEqual(await computer.deployAsApiCaller('staging'), []);
    assert.equal(cluster.running('staging')?.env['API_URL'], 'http://staging-api.internal');
  });

  it('is refused too if its file is drafted from Compose, and a user is led to the file of the first copy', async (t) => {
    const { cluster, computer, names } = await deployed(t, COMPOSE);
    assert.match(textOf(await computer.deployAsApiCaller('staging'), 'error'), REFUSAL);
    assert.deepEqual(names(), ['shop', 'shop-api']);
    await computer.core.apps.create(CLUSTER, 'staging', CONTEXT);
    const clone = new Computer(t, cluster, COMPOSE);

    const shown = await clone.deployFromRow('staging', answering('Edit as File'));

    assert.match(textOf(shown, 'dialog'), /has the internal name api[^]*apply to shop.*Write deis\.jsonc/);
    assert.deepEqual(
      [cluster.running('staging'), await clone.core.deploys.hasAppFile(clone.folder)],
      [undefined, false],
    );

    await clone.call(writeAppFile, { app: 'shop', folder: clone.folder });
    const file = readFileSync(path.join(clone.folder, 'deis.jsonc'), 'utf8');
    clone.write({ 'deis.jsonc': file.replaceAll(/"internalName": "\w+",?/g, '') });
    assert.equal(textOf(await clone.deployAsApiCaller('staging'), 'error'), '');
    assert.ok(cluster.running('staging-api'));
  });

  it('is refused if a server depends on that service, and no value leads there', async (t) => {
    const { computer } = await deployed(t, composeWith('depends_on: [api]'));
    assert.match(textOf(await computer.deployAsApiCaller('staging'), 'error'), REFUSAL);
  });

  it('is refused by a push if its worker could call that name', async (t) => {
    const { computer } = await deployed(t, lone({ internalName: 'web', processes: { worker: { command: 'work' } } }));
    await computer.core.apps.create(CLUSTER, 'staging', CONTEXT);

    assert.match(textOf(await computer.push('staging'), 'error'), REFUSAL);
  });

  it('is refused if it is a single web app, whose server may call itself by that name', async (t) => {
    const { computer, names } = await deployed(t, lone({ internalName: 'web' }));

    assert.match(textOf(await computer.deployAsApiCaller('staging'), 'error'), REFUSAL);

    assert.deepEqual(names(), ['shop']);
  });

  it('is told that the cure also takes the name from the first copy', async (t) => {
    const { computer, settings } = await deployed(t, lone({ internalName: 'web' }));
    assert.match(
      textOf(await computer.deployAsApiCaller('staging'), 'error'),
      /loses the name.*http:\/\/shop\.internal/,
    );

    computer.write(lone({}));
    await computer.deployAsApiCaller('shop');

    assert.equal(settings('shop').internalName, null);
  });

  it('gets no new code in any of its apps if it runs already, until the cure', async (t) => {
    const { cluster, computer } = await deployed(t, { ...CODE, ...fileOf() });
    await computer.deployAsApiCaller('staging');
    computer.write({ ...NAMED, 'client/code': '2', 'server/code': '2' });
    await computer.deployAsApiCaller('shop');
    const codes = () => ['staging', 'staging-api'].map((app) => cluster.running(app)?.code);

    assert.match(textOf(await computer.deployAsApiCaller('staging'), 'error'), REFUSAL);
    for (const app of ['staging', 'staging-api']) assert.match(textOf(await computer.push(app), 'error'), REFUSAL);
    assert.deepEqual(codes(), ['1', '1']);

    computer.write(fileOf());
    await computer.deployAsApiCaller('staging');
    assert.deepEqual(codes(), ['2', '2']);
  });
});

describe('Another Compose project with the same names of services', () => {
  it('goes live if its pages only depend on their API', async (t) => {
    const { cluster } = await deployed(t, COMPOSE);
    const pages = { 'client/package.json': '{ "dependencies": { "next": "15" } }' };
    const blog = new Computer(t, cluster, { ...composeWith('depends_on: [api]'), ...pages });
    assert.equal(textOf(await blog.deployAsApiCaller('blog'), 'error'), '');
  });

  it('goes live without those names if nothing calls them', async (t) => {
    const { cluster, settings } = await deployed(t, COMPOSE);
    const blog = composeWith("depends_on: [api], environment: { API_URL: 'http://api:80' }");

    assert.equal(textOf(await new Computer(t, cluster, blog).deployAsApiCaller('blog'), 'error'), '');

    assert.match(cluster.running('blog')?.env['API_URL'] ?? '', /^http:\/\/blog-api\.internal/);
    assert.deepEqual(
      ['shop', 'shop-api', 'blog', 'blog-api'].map((app) => settings(app).internalName),
      ['web', 'api', null, 'blog-api'],
    );
  });
});

it('A second name is offered as a staging copy also if deis.jsonc has another build by now', async (t) => {
  const { computer } = await deployed(t, lone({}));
  computer.write({ ...lone({ dockerfile: 'Dockerfile.next' }), 'Dockerfile.next': Dockerfile });
  await computer.core.apps.create(CLUSTER, 'staging', CONTEXT);
  assert.match(textOf(await computer.deployFromRow('staging', answering('Deploy'))), /already runs as shop/);
});
