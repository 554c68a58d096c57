/** When a deploy without deis.jsonc says that it has not applied an edit, and when it keeps quiet. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { updateApp } from '../../../src/agent/cluster/records';
import { answering, Computer, textOf, type Files, type Shown } from './computer';
import { CRASHES, MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM base\nCOPY . .\nEXPOSE 80\nCMD ["serve"]';
const compose = (values: string, ...others: string[]): Files => ({
  'compose.yaml': ['services:', `web: { build: ., ports: [80], environment: { ${values} } }`, ...others].join('\n  '),
});
const unappliedIn = (shown: readonly Shown[]) => /not applied: (.*?)\. To apply/.exec(textOf(shown))?.[1];

async function deployed(t: TestContext, files: Files, ...answers: string[]) {
  const cluster = await MemoryCluster.start(t);
  const clone = () => Object.assign(new Computer(t, cluster, { Dockerfile, ...files }), { writesAppFile: false });
  const computer = clone();
  assert.match(textOf(await computer.deploy('', answering(...answers, 'Deploy'))), /is running/);
  const deployWith = async (more: Files = {}, from = computer) => {
    from.write(more);
    return unappliedIn(await from.deployAsProgram('shop'));
  };
  return { cluster, computer, clone, deployWith };
}

describe('The notice of edits that were not applied', () => {
  const WITH_JOBS = compose('COLOR: red', 'jobs: { build: ., command: work }');

  it('does not name what the user has left out of the plan, until that is edited', async (t) => {
    const { deployWith } = await deployed(t, WITH_JOBS, 'jobs', 'Leave Out', 'COLOR', 'Leave Out');

    assert.equal(await deployWith(), undefined);

    assert.equal(await deployWith(compose('COLOR: blue', 'jobs: { build: ., command: work }')), 'COLOR');
  });

  it('does not name a worker that was left out in version 0.8.0, which kept no hash of it', async (t) => {
    const { cluster, clone, deployWith } = await deployed(t, WITH_JOBS, 'jobs', 'Leave Out');
    await cluster.onAgent(() =>
      updateApp('shop', (record) => {
        const plan = structuredClone(record.plan);
        assert.ok(plan?.apps['shop']?.hashes['command/jobs'] !== undefined);
        delete plan.apps['shop'].hashes['command/jobs'];
        return { ...record, plan };
      }),
    );

    assert.equal(await deployWith({}, clone()), undefined);
  });

  it('does not name a release command that the app has got, and that the plan now only offers', async (t) => {
    const { cluster, computer, deployWith } = await deployed(t, {
      Dockerfile: 'FROM node:22\nCOPY . .\nRUN npm ci\nEXPOSE 80\nCMD ["serve"]',
      'package.json': '{ "dependencies": { "express": "4", "knex": "3", "pg": "8" } }',
      'knexfile.js': 'module.exports = { client: "pg", connection: process.env.DATABASE_URL };',
      'migrations/1_users.js': '',
    });
    assert.deepEqual(cluster.record('shop').settings?.commands, ['release: npx knex migrate:latest']);
    computer.remove('migrations');

    assert.equal(await deployWith(), undefined);
  });

  it('is not repeated because another clone without the edit has deployed in between', async (t) => {
    const { clone, deployWith } = await deployed(t, compose('COLOR: red'));
    assert.equal(await deployWith(compose('COLOR: blue')), 'COLOR');
    await deployWith({}, clone());

    assert.equal(await deployWith(), undefined);
  });

  it('counts from the last text that the app has got by a command', async (t) => {
    const { computer, deployWith } = await deployed(t, compose('COLOR: red, SIZE: small'));
    await computer.setConfig('shop', { COLOR: 'blue', SIZE: 'large' });
    await deployWith(compose('COLOR: blue, SIZE: large'));
    await computer.setConfig('shop', { SIZE: 'mine' });

    assert.equal(await deployWith(compose('COLOR: red, SIZE: large')), 'COLOR');
  });

  it('names a new value of .env once, but none that the user has seen in the plan', async (t) => {
    const { computer, clone } = await deployed(t, { '.dockerignore': '.env', '.env': 'OLD=1' });
    assert.deepEqual([await computer.deployAsProgram('shop'), await clone().deployAsProgram('shop')], [[], []]);
    computer.write({ '.env': 'OLD=1\nSTRIPE_KEY=private' });

    assert.equal(
      textOf(await computer.deployAsProgram('shop')),
      'These values of .env were not sent: STRIPE_KEY. To send them, run Set App Configuration.',
    );

    assert.deepEqual(await computer.deployAsProgram('shop'), []);
  });

  it("is part of a program's error, because the release may have failed for the lack of the edit", async (t) => {
    const { deployWith } = await deployed(t, compose('COLOR: red'));

    assert.equal(await deployWith({ [CRASHES]: '', ...compose('COLOR: red, SIZE: small') }), 'SIZE');
  });
});
