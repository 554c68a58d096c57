/** What the deis.jsonc of a first deploy carries, and what its comments say. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { deployApp } from '../../../src/ui/deploy/deploy';
import { Target } from '../../../src/ui/target';
import { answering, askedIn, CLUSTER, Computer, CONTEXT, textOf, type Files } from './computer';
import { CODE, fileOf, open } from './declaredSite';
import { MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM node\nCOPY . .\nEXPOSE 80\nCMD ["serve"]\n';

async function draft(t: TestContext, files: Files, ...answers: string[]) {
  const cluster = await MemoryCluster.start(t);
  const computer = Object.assign(new Computer(t, cluster, files), { writesAppFile: true });
  await computer.deploy('', answering(...answers));
  return { cluster, computer, text: readFileSync(path.join(computer.folder, 'deis.jsonc'), 'utf8') };
}

describe('The drafted deis.jsonc', () => {
  it('carries a command of several lines through a deploy, a push and a rollback', async (t) => {
    const compose = String.raw`services: { web: { build: ., ports: ['80:80'], command: [sh, -c, "prepare\nserve one"] } }`;
    const { cluster, computer, text } = await draft(t, { Dockerfile, 'compose.yaml': compose }, 'Edit as File');
    const services = (): string => JSON.stringify(cluster.nodes.swarm.services.rows);
    await computer.deploy('', answering('Deploy'));
    assert.match(services(), /prepare\\nserve one/);

    const [{ version } = assert.fail()] = cluster.record('shop').releases;
    computer.write({ 'deis.jsonc': text.replace('serve one', 'serve two') });
    await computer.push('shop');
    assert.match(services(), /prepare\\nserve two/);
    await computer.rollBack('shop', version);
    assert.deepEqual(cluster.record('shop').settings?.commands, ["web: sh -c 'prepare\nserve one'"]);
  });

  it('is deployed under the name that the user has chosen before the edit', async (t) => {
    const { cluster, computer } = await draft(t, { Dockerfile }, 'Change Name', 'news', 'Edit as File');
    await computer.deploy('', answering('Deploy'));
    assert.deepEqual(
      cluster.records.map(({ name }) => name),
      ['news'],
    );
  });

  it('says why a line is off, and that a path is only an example', async (t) => {
    const files = {
      Dockerfile,
      'package.json': '{ "dependencies": { "pg": "8", "multer": "1", "cloudinary": "2" } }',
      'index.js': "require('multer')({ dest: folder });",
      'schema.sql': "CREATE TABLE users (password text);\nINSERT INTO users (password) VALUES ('admin');\n",
    };
    const { text } = await draft(t, files, "Don't Run It", 'Edit as File');
    assert.match(text, /\/\/ "init": .*because schema\.sql inserts rows/);
    assert.match(text, /\/\/ "uploads": .*only an example/);
  });

  it('has no health path from a file that git ignores', async (t) => {
    const ignored = { '.gitignore': 'fly.toml', 'fly.toml': '[[http_service.checks]]\npath = "/up/Summer2026"\n' };
    assert.doesNotMatch((await draft(t, { Dockerfile, ...ignored }, 'Edit as File')).text, /Summer2026/);
  });

  it('explains the address "/."', async (t) => {
    const files = {
      'client/package.json': '{ "scripts": { "build": "vite build" }, "devDependencies": { "vite": "6" } }',
      'client/index.html': '',
      'client/src/main.js': "fetch(`${import.meta.env.VITE_API_URL || 'http://localhost:3000'}/api/notes`);",
      'server/package.json': '{ "scripts": { "start": "node index.js" }, "dependencies": { "express": "5" } }',
      'server/index.js': "app.get('/api/notes', list);\napp.listen(3000);",
    };
    assert.match((await draft(t, files, 'Edit as File')).text, /"VITE_API_URL": "\/\.".* \/\/ .*own address/);
  });

  it('keeps a secret that the user has gone without, and does not ask for it again', async (t) => {
    const compose = "services: { web: { build: ., ports: ['80:80'], environment: { STRIPE_KEY: '${STRIPE_KEY:?}' } } }";
    const { computer, text } = await draft(t, { Dockerfile, 'compose.yaml': compose }, 'Deploy', '', 'Without It');
    assert.match(text, /"STRIPE_KEY": \{ "ask": true \}/);
    assert.equal(textOf(askedIn(await computer.deploy())), '');
  });
});

describe('A second app from another Dockerfile of the folder', () => {
  const FILE = { 'deis.jsonc': '{ "apps": { "site": {} } }' };
  async function start(t: TestContext, files: Files) {
    const computer = new Computer(t, await MemoryCluster.start(t), {
      Dockerfile,
      'Dockerfile.docs': Dockerfile,
      ...files,
    });
    await computer.deployAsApiCaller('shop');
    async function builtAgain(app: string): Promise<string | undefined> {
      assert.equal(textOf(await computer.deployAsApiCaller(app), 'error'), '');
      return (await computer.core.plans.read(CLUSTER, app, CONTEXT)).origin?.dockerfile;
    }
    return { computer, builtAgain };
  }

  for (const hasFile of [true, false])
    it(`leaves the first app's build alone, ${hasFile ? 'with' : 'without'} a deis.jsonc`, async (t) => {
      const { computer, builtAgain } = await start(t, hasFile ? FILE : {});

      const shown = await computer.deploy('Dockerfile.docs', answering('New app', 'docs', 'Deploy'));

      assert.equal(textOf(shown, 'error'), '');
      assert.deepEqual([await builtAgain('shop'), await builtAgain('docs')], ['Dockerfile', 'Dockerfile.docs']);
      assert.equal(existsSync(path.join(computer.folder, 'deis.jsonc')), hasFile);
      assert.equal(shown.find(({ kind }) => kind === 'dialog')?.choices.includes('Edit as File'), !hasFile);
    });
});

describe('A second copy of a folder that runs without a deis.jsonc', () => {
  const withVariables = (values: string): Files => ({
    'compose.yaml': `services: { web: { build: ., ports: [80], environment: { ${values} } } }`,
  });

  it('saves no file, which the next deploy would apply to the first copy', async (t) => {
    const { computer } = await open(t, { Dockerfile, ...withVariables('MODE: live') });
    await computer.deployAsApiCaller('shop');
    computer.write(withVariables('MODE: sandbox'));
    await computer.core.apps.create(CLUSTER, 'staging', CONTEXT);

    const shown = await computer.deployFromRow('staging', answering('Deploy', 'Deploy as Staging Copy'));
    await computer.deployAsApiCaller('shop');

    assert.match(textOf(shown, 'dialog'), /The plan will not be saved/);
    assert.ok(shown.every(({ choices }) => !choices.includes('Edit as File')));
    assert.equal((await computer.readConfig('staging'))['MODE'], 'sandbox');
    assert.equal((await computer.readConfig('shop'))['MODE'], 'live');
  });

  for (const [what, other, deployedAs, first] of [
    ['that this window has deployed', { processes: [{ app: 'store' }] }, 'store', 'store'],
    ['that has the name of the folder', { processes: [{ app: 'shop' }] }, undefined, 'shop'],
    ['that does not answer', { state: 'unreachable' }, 'store', 'store'],
    ['that has been destroyed', { processes: [{ app: 'blog' }] }, 'store', undefined],
  ] as const)
    it(`saves ${first ? 'no' : 'its'} file beside an app on another cluster ${what}`, async (t) => {
      const { computer } = await open(t, { Dockerfile, ...withVariables('MODE: sandbox') });
      const { folder, core } = computer;
      computer.otherClusters.push({ ...core.snapshot(), id: 'two', name: 'production', ...other });
      const last = {
        kind: 'docker',
        folder,
        dockerfile: 'Dockerfile.prod',
        clusterId: 'two',
        app: deployedAs,
        isReleased: true,
      };
      computer.workspace.set('deploy.last', deployedAs ? [last] : []);
      await core.apps.create(CLUSTER, 'staging', CONTEXT);

      const shown = await computer.deployFromRow('staging', answering('Deploy'));

      assert.equal((await computer.readConfig('staging'))['MODE'], 'sandbox');
      assert.equal(await core.deploys.hasAppFile(folder), first === undefined);
      assert.equal(/would also apply to (\w+) on production/.exec(textOf(shown, 'dialog'))?.[1], first);
      assert.ok(shown.some(({ choices }) => choices.includes('Edit as File')));
    });

  it('leaves the folder with its app on another cluster if it is renamed in the plan', async (t) => {
    const { cluster, computer } = await open(t, { Dockerfile });
    computer.otherClusters.push({ ...computer.core.snapshot(), id: 'two', processes: [{ app: 'shop' }] });
    const usual = [{ kind: 'docker', folder: computer.folder, clusterId: 'two', app: 'shop', isReleased: true }];
    computer.workspace.set('deploy.last', usual);
    const user = answering('Change Name', 'staging', 'Deploy');

    await computer.run(deployApp, new Target(CLUSTER), (shown) =>
      shown.text.startsWith('What do you') ? shown.choices[0] : user(shown),
    );

    assert.ok(cluster.running('staging'));
    assert.deepEqual(computer.workspace.get('deploy.last'), usual);
  });
});

describe('The subfolder of an app that the deis.jsonc above keeps private', () => {
  for (const [how, more] of Object.entries({ 'with a plan': { plan: true }, 'without a plan': {} }))
    it(`is refused to a program ${how}`, async (t) => {
      const { cluster, computer } = await open(t, { ...CODE, ...fileOf() });
      const shown = await computer.deployAsApiCaller('api', 'server', more);
      assert.match(textOf(shown, 'error'), /keeps this folder's app private/);
      assert.deepEqual(cluster.records, []);
    });

  it('gets a warning in its plan, which the subfolder of a public app does not', async (t) => {
    const { computer } = await open(t, { ...CODE, ...fileOf() });
    const dialogOf = async (folder: string) => textOf(await computer.deploy(folder, () => undefined), 'dialog');
    assert.match(await dialogOf('server'), /Warning: .* keeps this folder's app private/);
    assert.doesNotMatch(await dialogOf('client'), /Warning/);
  });
});
