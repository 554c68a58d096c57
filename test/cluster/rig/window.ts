/** The shipped engine, as a window of VS Code runs it. */
import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import type { ClusterSpec } from '../../../src/core/model/cluster/cluster';
import type { OperationContext } from '../../../src/core/model/cluster/requests';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { runCommand } from '../../../src/core/ssh/command';
import type { CreateEngine, Operator } from '../../../src/core/operator';
import type { EngineSettings } from '../../../src/core/ports/engine';
import type { SecretStore } from '../../../src/core/ports/host';
import { stage } from './stage';
import { approverOfApi, NO_CONSENT } from '../../../src/core/model/gate';

export const context: OperationContext = { signal: new AbortController().signal, report: () => undefined };

/** For a restore into a site whose jobs or workers run, as with `keepRunning: true`. */
export const keepingWork: OperationContext = {
  ...context,
  approver: approverOfApi({ ...NO_CONSENT, lifted: ['workRuns'] }, () => undefined),
};

/** Five nodes on this computer, named `<prefix>-1` to `<prefix>-5`. */
export const swarmSpec = (prefix: string, changes: Partial<ClusterSpec> = {}): ClusterSpec => ({
  provider: 'local',
  platform: 'swarm',
  prefix,
  regionSlug: 'local',
  sizeSlug: 'local',
  image: 'debian-13-x64',
  instances: 5,
  routerMeshSize: changes.instances ?? 5,
  bootstrap: 'static',
  swapSizeMb: 0,
  release: '1.13.4',
  installPlatform: true,
  openPorts: true,
  ...changes,
});

/** What a user's VS Code keeps: journals, secrets, and the log in `engine.log`, without its redaction. */
export const storageOf = (user: string): string => path.join(stage.folder, 'users', user);

export function secretsOf(user: string): SecretStore {
  const folder = path.join(storageOf(user), 'secrets');
  mkdirSync(folder, { recursive: true });
  const fileOf = (key: string): string => path.join(folder, encodeURIComponent(key));
  return {
    get: (key) => Promise.resolve(existsSync(fileOf(key)) ? readFileSync(fileOf(key), 'utf8') : undefined),
    store(key, value) {
      writeFileSync(`${fileOf(key)}.new`, value);
      return Promise.resolve(renameSync(`${fileOf(key)}.new`, fileOf(key)));
    },
    delete: (key) => Promise.resolve(rmSync(fileOf(key), { force: true })),
  };
}

/** Opens a window of the build in `dist`. Those of one user, in any process of the rig, see the same clusters. Dispose it. */
export async function openOperator(
  user: string,
  apiUrl = 'http://127.0.0.1:9',
  dist = 'dist',
  settings: Partial<EngineSettings> = {},
): Promise<Operator> {
  const { createEngine } = createRequire(import.meta.url)(path.resolve(dist, 'engine.js')) as {
    createEngine: CreateEngine;
  };
  const write = (message: string): void =>
    appendFileSync(path.join(storageOf(user), 'engine.log'), `${new Date().toISOString()} ${message}\n`);
  return await createEngine({
    storagePath: storageOf(user),
    practiceMain: path.resolve(dist, 'practice/main.mjs'),
    settings: () => ({
      apiUrl,
      discoveryUrl: '',
      installerUrl: '',
      mirrorUrl: '',
      practiceSpeed: 1,
      practiceCatalogue: 'today',
      ...settings,
    }),
    secrets: secretsOf(user),
    log: { debug: write, info: write, warn: write, error: write },
  });
}

export interface OpenCluster {
  readonly operator: Operator;
  readonly id: string;
  /** Reads the cluster again. */
  look(): Promise<ClusterSnapshot>;
  /** Runs a command as `core`, over SSH. Gives what it printed. */
  onNode(name: string, ...command: string[]): Promise<string>;
}

export const openCluster = (operator: Operator, id: string): OpenCluster => ({
  operator,
  id,
  async look() {
    await operator.refresh(id);
    const cluster = operator.snapshots().find((each) => each.id === id);
    if (cluster === undefined) throw new Error(`There is no cluster ${id}.`);
    return cluster;
  },
  async onNode(name, ...command) {
    const node = await operator.nodes.connect(id, name);
    try {
      return (await runCommand(node, command, { timeoutMs: 180_000 })).trim();
    } finally {
      node.dispose();
    }
  },
});

/**
 * A cluster that test files share, with all nodes on and this build's agent. The first file creates it from `swarmSpec(name, changes)`.
 * It belongs to the user of the same name. Dispose the operator.
 */
export async function sharedCluster(name = 'shared', changes: Partial<ClusterSpec> = {}): Promise<OpenCluster> {
  const operator = await openOperator(name);
  try {
    const [known] = operator.snapshots();
    if (known === undefined)
      return openCluster(operator, (await operator.clusters.create(swarmSpec(name, changes), context)).id);
    const cluster = openCluster(operator, known.id);
    const off = (await cluster.look()).nodes.filter(({ state }) => state === 'off');
    await Promise.all(off.map((node) => operator.nodes.power(known.id, node.name, 'power_on', context)));
    await operator.clusters.resume(known.id, context);
    return cluster;
  } catch (error) {
    operator.dispose();
    throw error;
  }
}
