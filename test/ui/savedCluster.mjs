/** Clusters of the practice cloud that are written to a window's storage folder instead of created in it. */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryFolder } from '../../scripts/serve/vscode.mjs';
import { launch } from '../../scripts/serve/window.mjs';
import { SPEC } from '../bench/laboratory.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import { importTypeScript } from '../importTypeScript.mjs';
import * as ui from './recipes.mjs';

export const EXTENSION_ID = 'deis-cheap-cluster.deis-cheap-cluster';

/** `home` is the folder for `launch()`. */
export const storageOf = (home) => path.join(home, 'data', 'User', 'globalStorage', EXTENSION_ID);

/** Opens a window whose Clusters view shows the guide's cluster, healthy. It is the one that the integration tests save. */
export async function launchWithCluster({ reservedIp = false, ...options } = {}) {
  const { saveReadyCluster } = await importTypeScript('test/integration/readyCluster.ts');
  const { PRACTICE_SPEC } = await importTypeScript('test/samples.ts');
  const home = temporaryFolder();
  cpSync(await saveReadyCluster({ ...PRACTICE_SPEC, ...(reservedIp && { reservedIp }) }), storageOf(home), {
    recursive: true,
  });
  const file = path.join(storageOf(home), 'secrets.json');
  const secrets = Object.entries(JSON.parse(readFileSync(file, 'utf8'))).map(([key, value]) => ({
    extensionId: EXTENSION_ID,
    key,
    value,
  }));
  rmSync(file);
  const window = await launch({ extension: ROOT, home, secrets, ...options });
  try {
    await ui.openContainer(window.page, 'Deis');
    await ui.rowSays(window.page, 'Clusters', ui.CLUSTER, 'healthy · 2 may fail');
    await ui.rowSays(window.page, 'Clusters', 'Platform', '41 of 41 running');
    return window;
  } catch (error) {
    await window.close();
    throw error;
  }
}

/** A cluster with 30 days of history, whose droplets do not exist. Returns the file of the history. */
export async function writeSavedCluster(home, id, options = {}) {
  const storage = storageOf(home);
  const nodes = Array.from({ length: SPEC.instances }, (_, i) => ({
    name: `deis-${i + 1}`,
    dropletId: i + 1,
    publicAddress: `203.0.113.${i + 10}`,
    hostKeys: [],
  }));
  const journal = { version: 1, id, spec: { ...SPEC, prefix: id }, createdAt: Date.now(), accountUuid: 'saved', nodes };
  mkdirSync(path.join(storage, 'clusters'), { recursive: true });
  writeFileSync(
    path.join(storage, 'clusters', `${id}.json`),
    JSON.stringify({ ...journal, isDestroying: false, steps: [], wasSetUp: true }),
  );
  const { writeThirtyDays } = await importTypeScript('test/unit/core/dashboard/samples.ts');
  await writeThirtyDays(path.join(storage, 'history'), id, { now: Date.now(), ...options });
  return path.join(storage, 'history', `${id}.history`);
}
