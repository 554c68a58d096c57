import { mkdtemp, readFile, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { findGit } from '../../../src/adapters/git/findGit';
import { createRepositories } from '../../../src/adapters/git/userRepositories';
import { userSsh } from '../../../src/adapters/git/userSsh';
import { createGitClient } from '../../../src/adapters/git/gitClient';
import { createOperator } from '../../../src/core/createOperator';
import { generatePrivateKey } from '../../../src/core/ssh/keys/privateKey';
import { ClusterError, type ErrorCode } from '../../../src/core/model/errors';
import type { Journal } from '../../../src/core/model/cluster/journal';
import type { OperationContext } from '../../../src/core/model/cluster/requests';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { fromStoredNames } from '../../../src/core/model/cluster/storedNames';
import type { ClusterSpec } from '../../../src/core/model/cluster/cluster';
import type { Operator } from '../../../src/core/operator';
import { partOf } from '../../../src/core/ports/cloud';
import { describeSoftware } from '../../../src/core/watch/describe';
import type { Observer, TrackedCluster } from '../../../src/core/watch/tracked';
import { onMessage } from '../../onMessage';
import { SETTINGS } from '../../samples';
import { FakeWorld } from './fakeWorld';
import { listenOnLoopback } from '../../../src/adapters/net/listenOnLoopback';
import { createPlanner } from '../../../src/planner/createPlanner';

/** Generated once, because RSA keys are slow. */
export const OWN_KEY = { privateKey: await generatePrivateKey() };

/** Records the tracked clusters and checks nothing. The real observer has its own tests. */
export class FakeObserver implements Observer {
  readonly clusters = new Map<string, TrackedCluster>();
  /** Each step that was ever shown as running, in order. */
  readonly ran: string[] = [];

  onTrack: (cluster: TrackedCluster) => void = () => undefined;

  track(cluster: TrackedCluster): void {
    this.onTrack(cluster);
    this.clusters.set(cluster.id, cluster);
    const running = cluster.steps.find(({ state }) => state === 'running');
    if (running !== undefined && this.ran.at(-1) !== running.id) {
      this.ran.push(running.id);
    }
  }
  untrack(id: string): void {
    this.clusters.delete(id);
  }
  snapshots(): ClusterSnapshot[] {
    return [...this.clusters.values()].map((cluster) => ({
      id: cluster.id,
      name: cluster.name,
      provider: cluster.spec.provider,
      state: 'unknown',
      summary: '',
      nodes: cluster.nodes.map((node) => ({ ...node, state: 'ready', vote: 'member' })),
      units: [],
      missingUnits: [],
      software: describeSoftware(cluster.platform),
      steps: cluster.steps,
      cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
      ...(cluster.problem === undefined ? {} : { problem: cluster.problem }),
    }));
  }
  onDidChange(): { dispose(): void } {
    return { dispose: () => undefined };
  }
  watch(): { dispose(): void } {
    return { dispose: () => undefined };
  }
  refresh(): Promise<void> {
    return Promise.resolve();
  }
  dispose(): void {
    this.clusters.clear();
  }
}

export interface Window {
  readonly operator: Operator;
  readonly observer: FakeObserver;
}

/** A fake world and a storage folder, on which a test can open several windows. */
export class Harness {
  readonly #windows: Operator[] = [];

  private constructor(
    readonly world: FakeWorld,
    readonly folder: string,
  ) {}

  static async withCluster(spec: ClusterSpec): Promise<{ harness: Harness; operator: Operator; id: string }> {
    const harness = await Harness.create();
    const { operator } = await harness.open();
    return { harness, operator, id: (await operator.clusters.create(spec, context(), OWN_KEY)).id };
  }

  /** Another folder in the same world acts as another computer. */
  static async create(world = new FakeWorld()): Promise<Harness> {
    return new Harness(world, await mkdtemp(path.join(os.tmpdir(), 'deis-core-')));
  }

  async open(secrets = this.world.secrets): Promise<Window> {
    const { world, folder } = this;
    const observer = new FakeObserver();
    const operator = await createOperator({
      openProvider: () => Promise.resolve(world.provider),
      platformOf: () => world.platform,
      accountOf: () => partOf(world.provider, 'account').getAccount(),
      deployTools: { folders: folderReader, git: createGitClient(() => findGit([])) },
      planner: createPlanner(folderReader),
      userTools: { listen: listenOnLoopback, ssh: userSsh, repositories: createRepositories(() => findGit([])) },
      settings: () => SETTINGS,
      storageFolder: folder,
      secrets,
      log: world.log,
      observer,
    });
    this.#windows.push(operator);
    return { operator, observer };
  }

  /** The only cluster's journal as it is on disk. */
  async journal(id: string): Promise<Journal> {
    return fromStoredNames(JSON.parse(await readFile(this.fileOf(id), 'utf8'))) as Journal;
  }

  fileOf(id: string): string {
    return path.join(this.folder, 'clusters', `${id}.json`);
  }

  async dispose(): Promise<void> {
    this.#windows.forEach((window) => window.dispose());
    await rm(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** What a command passes to an operation. */
export function context(controller = new AbortController()): OperationContext & { readonly reports: string[] } {
  const reports: string[] = [];
  return {
    signal: controller.signal,
    report: onMessage((message) => reports.push(message)),
    reports,
  };
}

/** For assert.rejects. */
export const code =
  (wanted: ErrorCode) =>
  (error: unknown): boolean =>
    ClusterError.is(error, wanted);
