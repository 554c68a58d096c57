import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { after, before, beforeEach, describe, it } from 'node:test';
import { buildImage } from '../../../../../src/platforms/deis/deploy/buildImage';
import { buildWithDocker } from '../../../../../src/platforms/deis/deploy/dockerBuild';
import type { Run } from '../../../../../src/core/ports/step';
import type { ExecResult } from '../../../../../src/core/ports/nodeConnection';
import { onMessage } from '../../../../onMessage';
import { SETTINGS, SPEC } from '../../../../samples';
import { context, Harness, OWN_KEY } from '../../../fakes/harness';

const REGISTRY = '/deis/registry/host';

/** The names of images on a node, and the one registry that answers. */
class FakeDocker {
  readonly names = new Set<string>();
  registry = '';
  /** Called before each push. */
  onPush: () => void = () => undefined;

  exec([program, verb = '', ...args]: readonly string[]): ExecResult {
    assert.equal(program, 'docker');
    const done = (exitCode: number, stdout = ''): ExecResult => ({ exitCode, signal: null, stdout, stderr: '' });
    const [first = '', second = ''] = args;
    switch (verb) {
      case 'build':
        this.names.add(args[args.indexOf('-t') + 1] ?? '');
        return done(0);
      case 'push':
        this.onPush();
        return this.names.has(first) && first.startsWith(`${this.registry}:5000/`) ? done(0) : done(1, 'i/o timeout');
      case 'tag':
        if (!this.names.has(first)) return done(1);
        this.names.add(second);
        return done(0);
      case 'rmi':
        return done(args.filter((name) => !this.names.delete(name)).length);
      default:
        return done(0, [...this.names].join('\n'));
    }
  }
}

describe('A build on a node', () => {
  let harness: Harness;
  let run: Run;
  let docker: FakeDocker;
  before(async () => {
    harness = await Harness.create();
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(
      { ...SPEC, installPlatform: false, openPorts: false },
      context(),
      OWN_KEY,
    );
    const { provider, secrets, log } = harness.world;
    const journal = { data: await harness.journal(id) } as unknown as Run['journal'];
    const { signal } = new AbortController();
    run = {
      clusterId: id,
      provider,
      platform: harness.world.platform,
      journal,
      secrets,
      log,
      settings: SETTINGS,
      report: () => undefined,
      signal,
    };
  });
  beforeEach(() => {
    docker = new FakeDocker();
    for (const node of harness.world.cluster.running()) node.exec = (command) => docker.exec(command);
  });
  after(() => harness.dispose());

  /** Builds while the registry has the address 10.0.0.1. Resolves with the released images. */
  async function build(report: (message: string) => void = () => undefined): Promise<string[]> {
    const folder = {
      files: 1,
      bytes: 1,
      names: [],
      ignored: [],
      broughtBack: [],
      isFolder: () => false,
      replacing: () => assert.fail('Nothing is replaced.'),
      findDatabases: () => Promise.resolve([]),
      open: () => Readable.from(['x']),
    };
    const released: string[] = [];
    const { etcdKeys } = harness.world.cluster;
    etcdKeys.set(REGISTRY, '10.0.0.1');
    await buildImage(
      run,
      { app: 'shop', nodeName: 'deis-1', registry: '10.0.0.1:5000', builder: buildWithDocker(folder, '') },
      { ...context(), report: onMessage(report), write: () => undefined },
      ({ name }) => Promise.resolve(void released.push(name)),
    );
    return released;
  }

  it('An image is pushed to the node on which the registry starts again, and keeps one name', async () => {
    const { etcdKeys } = harness.world.cluster;
    docker.onPush = () => etcdKeys.delete(REGISTRY);
    let waits = 0;
    const released = await build((message) => {
      // Two minutes, as after a power-off.
      if (message !== 'Waiting for the registry' || ++waits < 12) return;
      docker.onPush = () => undefined;
      docker.registry = '10.0.0.2';
      etcdKeys.set(REGISTRY, docker.registry);
    });

    assert.equal(released.length, 1);
    assert.deepEqual([...docker.names], [`10.0.0.2:5000/${released[0]}`]);
  });

  it('An image that the registry keeps refusing is removed, and the error has the reason', async () => {
    await assert.rejects(build(), { code: 'commandFailed', message: /i\/o timeout/ });
    assert.deepEqual([...docker.names], []);
  });
});
