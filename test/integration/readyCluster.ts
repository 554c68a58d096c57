import assert from 'node:assert/strict';
import { createHash, randomUUID } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { MAX_WAIT_MS } from '../../practice/test/integration/support';
import { aloneAsync } from '../../scripts/shared/lock.mjs';
import type { EngineSettings } from '../../src/core/ports/engine';
import type { ClusterSpec } from '../../src/core/model/cluster/cluster';
import type { Operator } from '../../src/core/operator';
import type { SecretStore } from '../../src/core/ports/host';
import { PRACTICE_SPEC } from '../samples';
import { Computer, context } from './core/window';

/** Of each kind of cluster one is created for a build, and saved here. */
const FOLDER = 'dist/test/ready';

/** The guide's five nodes without the platform. */
export const BARE: ClusterSpec = { ...PRACTICE_SPEC, installPlatform: false, openPorts: false };

/** The guide's cluster from today's catalogue. */
export const DEBIAN: ClusterSpec = {
  ...PRACTICE_SPEC,
  provider: 'practice-today',
  image: 'debian-13-x64',
  sizeSlug: 's-1vcpu-1gb',
  bootstrap: 'static',
};

interface Opened {
  readonly operator: Operator;
  readonly id: string;
}

export type ReadyCluster = Opened & { readonly computer: Computer };

/** A computer with a healthy practice cluster, opened from a saved copy. That takes two seconds instead of a whole create. */
export async function openReadyCluster(
  spec: ClusterSpec = PRACTICE_SPEC,
  settings: Partial<EngineSettings> = {},
): Promise<ReadyCluster> {
  const computer = new Computer(fileSecrets);
  try {
    return { computer, ...(await openReadyClusterOn(computer, spec, settings)) };
  } catch (error) {
    await computer.dispose(); // Its windows would keep the test process running.
    throw error;
  }
}

/** The same on a computer that has `fileSecrets` and no cluster yet. */
export async function openReadyClusterOn(
  computer: Computer,
  spec: ClusterSpec = PRACTICE_SPEC,
  settings: Partial<EngineSettings> = {},
): Promise<Opened> {
  cpSync(await saveReadyCluster(spec), computer.folder, { recursive: true });
  const operator = await computer.open(settings);
  const id = await healthyCluster(operator);
  // The controller answers a moment after its unit has started. Reading the apps waits for it.
  if (spec.installPlatform) await operator.apps.list(id, context().signal);
  // The first healthy snapshot may have its units from the cache.
  const end = performance.now() + MAX_WAIT_MS;
  do {
    assert.ok(performance.now() < end, 'the cluster is healthy');
    await operator.refresh(id);
  } while (operator.snapshots().find((each) => each.id === id)?.state !== 'healthy');
  return { operator, id };
}

/** fleet needs a moment after the practice cloud has started again. */
function healthyCluster(operator: Operator): Promise<string> {
  return new Promise((resolve) => {
    const check = (): void => {
      const cluster = operator.snapshots().find(({ state }) => state === 'healthy');
      if (cluster === undefined) return;
      subscription.dispose();
      watching.dispose();
      resolve(cluster.id);
    };
    const subscription = operator.onDidChange(check);
    const watching = operator.watch();
  });
}

/** Resolves with the saved storage folder, which has the secrets in `secrets.json`. */
export async function saveReadyCluster(spec: ClusterSpec = PRACTICE_SPEC): Promise<string> {
  const build = createHash('sha256').update(JSON.stringify(spec));
  for (const file of ['dist/engine.js', 'dist/practice/main.mjs']) build.update(readFileSync(file));
  const folder = path.resolve(FOLDER, build.digest('hex').slice(0, 16));
  mkdirSync(FOLDER, { recursive: true });
  if (!existsSync(folder)) await aloneAsync(`${folder}.lock`, () => createOnce(spec, folder));
  return folder;
}

async function createOnce(spec: ClusterSpec, folder: string): Promise<void> {
  if (existsSync(folder)) return; // Another test file has created it meanwhile.
  const computer = new Computer(fileSecrets);
  try {
    await (await computer.open()).clusters.create(spec, context());
    await computer.closeAll();
    const part = `${folder}.${randomUUID()}`;
    cpSync(computer.folder, part, { recursive: true });
    renameSync(part, folder);
  } finally {
    await computer.dispose();
  }
}

/** Secrets in a file, so that they are copied with the folder. */
export function fileSecrets(folder: string): SecretStore {
  const file = path.join(folder, 'secrets.json');
  const read = (): Record<string, string> =>
    existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>) : {};
  const change = (key: string, value: string | undefined): Promise<void> => {
    writeFileSync(file, JSON.stringify({ ...read(), [key]: value }));
    return Promise.resolve();
  };
  return { get: (key) => Promise.resolve(read()[key]), store: change, delete: (key) => change(key, undefined) };
}
