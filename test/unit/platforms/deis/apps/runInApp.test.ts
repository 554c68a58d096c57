import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import type { AppOperations } from '../../../../../src/core/apps/appOperations';
import { commandWords } from '../../../../../src/platforms/deis/apps/runInApp';
import { ClusterError, isCancelled } from '../../../../../src/core/model/errors';
import type { ExecResult, NodeConnection, NodeGateway } from '../../../../../src/core/ports/nodeConnection';
import { adminSecret } from '../../../../../src/core/model/cluster/secretKeys';
import { SPEC } from '../../../../samples';
import { context, Harness, OWN_KEY } from '../../../fakes/harness';
import { FakeController, type FakeApp } from './fakeController';

const result = (stdout = '', exitCode = 0): ExecResult => ({ exitCode, signal: null, stdout, stderr: '' });
const lost = new ClusterError('The connection was lost.', { code: 'sshClosed' });

describe('Run Command in App', () => {
  let harness: Harness;
  let apps: AppOperations;
  let id: string;
  let shop: FakeApp;
  /** Each command that a user's container ran with: entrypoint, image and arguments. */
  let started: string[][];
  let docker: Record<'pull' | 'probe' | 'run' | 'rm', () => ExecResult | Promise<ExecResult>>;

  const exec: NodeConnection['exec'] = async (command) => {
    if (command[1] === 'pull' || command[1] === 'rm') return await docker[command[1]]();
    if (command.at(-1)?.startsWith('command -v') === true) return await docker.probe();
    started.push(command.slice(command.indexOf('--entrypoint') + 1));
    return await docker.run();
  };

  before(async () => {
    harness = await Harness.create();
    const { operator } = await harness.open();
    ({ apps } = operator);
    ({ id } = await operator.clusters.create(
      { ...SPEC, installPlatform: false, openPorts: false },
      context(),
      OWN_KEY,
    ));
    const { provider, secrets, cluster } = harness.world;
    await secrets.store(adminSecret(id), JSON.stringify({ username: 'ann', password: 'p' }));
    cluster.etcdKeys.set('/deis/registry/host', '10.132.0.4');
    const { nodes } = provider;
    const connect: NodeGateway['connect'] = async (...args) => {
      const node = await nodes.connect(...args);
      return {
        ...node,
        exec: (command, options) =>
          (command.join(' ').includes('docker ') ? exec : node.exec.bind(node))(command, options),
      };
    };
    Object.assign(provider, { nodes: { ...nodes, connect } });
  });
  beforeEach(() => {
    const controller = new FakeController();
    Object.assign(harness.world.platform.clients, { controllers: controller.api });
    shop = controller.add('shop', 1);
    shop.images = [{ types: ['web', 'cmd'], releases: [2, 3] }];
    started = [];
    docker = { pull: result, probe: () => result('/usr/bin/bash\n'), run: result, rm: result };
  });
  after(() => harness.dispose());

  const IMAGE = '10.132.0.4:5000/shop:v3';

  it('uses the release that runs, not a later one that failed', async () => {
    shop.releases.unshift({ version: 4, summary: '' });
    shop.images.push({ types: ['web'], releases: [4] });

    await apps.run(id, 'shop', 'date +%s', context());

    assert.deepEqual(started, [['/usr/bin/bash', IMAGE, '-c', 'date +%s']]);
  });

  it("goes through the start script of a buildpack's image, which sets its environment", async () => {
    shop.images = [{ types: ['web'], releases: [2, 3] }];

    await apps.run(id, 'shop', 'rake db:migrate', context());

    assert.deepEqual(started, [['/runner/init', IMAGE, 'rake db:migrate']]);
  });

  it('starts the program itself in an image without a shell', async () => {
    docker.probe = () => result('exec: "/bin/sh": stat /bin/sh: no such file or directory', 127);

    await apps.run(id, 'shop', `/server migrate --to 'a b'`, context());

    assert.deepEqual(started, [['/server', IMAGE, 'migrate', '--to', 'a b']]);
  });

  it('says why an image can not be pulled or started', async () => {
    docker.probe = () => result("docker: no space left on device.\nSee 'docker run --help'.\n", 125);
    await assert.rejects(apps.run(id, 'shop', 'env', context()), /exit code 125\): "docker: no space left on device\./);

    docker.pull = () => result('Tag v3 not found in repository\n', 1);
    await assert.rejects(apps.run(id, 'shop', 'env', context()), /Can't pull v3 of shop on .*: "Tag v3 not found/);
    assert.deepEqual(started, []);
  });

  it('tries another node before the command has started, and never runs it twice', async () => {
    docker.pull = () => {
      docker.pull = result;
      throw lost;
    };
    docker.run = () => Promise.reject(lost);

    await assert.rejects(apps.run(id, 'shop', 'rake db:migrate', context()), /It may have completed/);

    assert.equal(started.length, 1);
  });

  it('removes a container that Docker makes only after the cancel', async () => {
    const stop = new AbortController();
    let removals = 0;
    docker.run = () =>
      new Promise((resolve) => {
        docker.rm = () => {
          if (++removals === 1) return result('No such container', 1);
          resolve(result('', 137));
          return result();
        };
        setImmediate(() => stop.abort());
      });

    await assert.rejects(apps.run(id, 'shop', 'sleep 1000', context(stop)), isCancelled);

    assert.equal(removals, 2);
  });

  it('reads quotes without a shell, and refuses what needs one', () => {
    const command = String.raw` /app/x  'a $b' "c \"d\" \n"e f\ g '' --rate=5% `;
    assert.deepEqual(commandWords('shop', command), ['/app/x', 'a $b', 'c "d" \\ne', 'f g', '', '--rate=5%']);

    for (const text of ['a | b', 'a>b', 'a $B', 'a "$B"', 'a *.js', 'a; b', 'a\nb', 'A=1 b', "a 'b", 'a # b']) {
      assert.throws(() => commandWords('shop', text), /has no shell/, text);
    }
  });
});
