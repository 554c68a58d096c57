/** Deploys to a Deis V1 cluster whose controller is a fake. */
import { after, before, beforeEach } from 'node:test';
import { createDeployOperations, type Deployed } from '../../../../../src/core/deploy/deployOperations';
import { adminSecret } from '../../../../../src/core/model/cluster/secretKeys';
import type { OperatorParts } from '../../../../../src/core/operations/operatorParts';
import type { DeploySource } from '../../../../../src/core/ports/apps';
import type { Run } from '../../../../../src/core/ports/step';
import { onMessage } from '../../../../onMessage';
import { SETTINGS, SPEC } from '../../../../samples';
import { Harness } from '../../../fakes/harness';
import { FakeController } from '../apps/fakeController';

interface DeisV1 {
  harness: Harness;
  /** Each test gets a new one. */
  controller: FakeController;
  run: Omit<Run, 'signal'>;
  /** Stands for git, and what it prints. */
  push: (signal: AbortSignal, write: (text: string) => void) => Promise<number>;
  /** The files with uncommitted changes. */
  changes: string[];
  /** Called with each message of the progress. */
  onReport: (message: string) => void;
}

/** Call it in a suite. */
export function useDeisV1() {
  const v1 = {} as DeisV1;
  before(async () => {
    const { id, harness } = await Harness.withCluster({ ...SPEC, installPlatform: false, openPorts: false });
    const { provider, platform, secrets, log } = harness.world;
    await secrets.store(adminSecret(id), JSON.stringify({ username: 'ann', password: 'p' }));
    const journal = { data: await harness.journal(id) } as unknown as Run['journal'];
    v1.harness = harness;
    v1.run = { clusterId: id, provider, platform, journal, secrets, log, settings: SETTINGS, report: () => undefined };
  });
  beforeEach(() => {
    v1.controller = new FakeController();
    v1.changes = [];
    v1.onReport = () => undefined;
    Object.assign(v1.harness.world.platform.clients, { controllers: v1.controller.api });
    v1.harness.world.cluster.etcdKeys.set('/deis/registry/host', '10.132.0.1');
  });
  after(() => v1.harness.dispose());

  const deployTools = {
    folders: {
      list: () => Promise.resolve([]),
      readText: () => Promise.resolve(undefined),
      withDockerfile: () => ({ readText: () => Promise.resolve('FROM nginx\nRUN make\n') }),
    },
    git: {
      read: () => Promise.resolve({ hasCommits: true, changes: v1.changes }),
      push: (_push: unknown, signal: AbortSignal, write: (text: string) => void) => v1.push(signal, write),
    },
  };

  function deploy(
    stop = new AbortController(),
    source: DeploySource = { kind: 'image', image: 'nginx:1.17' },
    tools: object = deployTools,
  ): Promise<Deployed> {
    // Only the parts that a deploy uses.
    const parts = {
      deps: { observer: { refresh: () => Promise.resolve() }, deployTools: tools },
      runner: { open: (_id: string, signal: AbortSignal) => Promise.resolve({ ...v1.run, signal }) },
      operations: { beside: (_id: string, signal: AbortSignal, work: (s: AbortSignal) => unknown) => work(signal) },
      snapshotOf: (id: string) => ({ id, provider: 'practice', software: { title: 'Deis V1' } }),
      changed: () => undefined,
    } as unknown as OperatorParts;
    return createDeployOperations(parts, {} as never).deploy(v1.run.clusterId, 'shop', source, {
      signal: stop.signal,
      report: onMessage((message) => v1.onReport(message)),
      write: () => undefined,
    });
  }

  return { v1, deploy };
}
