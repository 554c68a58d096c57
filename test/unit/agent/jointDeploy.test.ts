import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { prepare, releasePrepared } from '../../../src/agent/apps/deploys/jointDeploy';
import { createAppRecord, updateApp, type AppRecord } from '../../../src/agent/cluster/appRecord';
import { tagOf } from '../../../src/agent/deploy/registry';
import { VERSION, type AgentEvent } from '../../../src/protocol';
import { FakeCluster, UNREAD_STREAM } from './fakes/fakeCluster';

const app = 'shop';
const Id = `sha256:${'a'.repeat(64)}`;

/** Gives the warnings of a deploy whose release command is skipped. The app gets `added` between the build and the release. */
async function deploy(test: TestContext, { Volumes = {}, release = 'true' }, added: Partial<AppRecord> = {}) {
  const cluster = new FakeCluster(test);
  cluster.intercept(/^GET \/images\/.+\/json/, () => ({
    Id,
    Size: 1,
    Config: { Cmd: ['serve'], ExposedPorts: { '80/tcp': {} }, Volumes },
  }));
  for (const node of cluster.nodes) {
    Object.assign(node.agent, {
      builder: { makeRoom: async () => undefined, pull: async () => ({}) },
      images: { stored: new Set(), add: async () => undefined },
      router: { served: { routes: [] } },
    });
    node.report = { agentVersion: VERSION };
    node.progress = { tags: [tagOf(Id)], routed: { hosts: [], ids: ['', '', ''] } };
  }
  await cluster.run(() => createAppRecord(app));
  await cluster.start();
  await cluster.pass(5);

  const warnings: string[] = [];
  const stream = {
    ...UNREAD_STREAM,
    send: (event: AgentEvent) => event.event === 'warning' && warnings.push(event.text),
  };
  const changes = { values: {}, replaces: {}, settings: { commands: [`release: ${release}`] } };
  await cluster.run(async (agent) => {
    const { id } = await prepare(agent, stream, { app, image: 'shop', changes });
    await updateApp(app, (old) => ({ ...old, ...added }));
    await releasePrepared(agent, stream, { apps: [{ app, id, changes, skipReleaseCommand: true }] });
  });
  return warnings.join('\n');
}

describe('The release of a built image', () => {
  it('warns only of the volumes that have not become the shared folder since the build', async (test) => {
    const folder = { id: 'a'.repeat(24), app, path: '/app/uploads' };
    assert.match(
      await deploy(test, { Volumes: { '/app/uploads/': {}, '/data': {} } }, { folder }),
      /VOLUME \(\/data\)/,
    );
  });

  it('says after Apply Schema that the rest of the command has not run', async (test) => {
    assert.match(await deploy(test, { release: 'npx prisma db push && npm run seed' }), /other steps have not run/);
  });

  it('says so too if the rest is on another line', async (test) => {
    assert.match(await deploy(test, { release: 'npx prisma db push\nnpm run seed' }), /other steps have not run/);
  });

  it('says nothing after Apply Schema if the command has no other step', async (test) => {
    assert.equal(await deploy(test, { release: 'cd web && npx prisma db push' }), '');
  });
});
