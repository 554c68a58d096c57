import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildModule } from '../../scripts/build/build.mjs';
import { temporaryFolder } from '../../scripts/serve/vscode.mjs';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import * as ui from './recipes.mjs';
import { storageOf } from './savedCluster.mjs';

/** Opens a real VS Code window in which the file `name` of this folder stands in for a cluster of droplets. */
export async function launchWithCluster(name = 'standInEngine', options = {}) {
  const extension = temporaryFolder();
  const home = temporaryFolder();
  for (const each of ['package.json', 'media', 'dist/pages', 'dist/extension.js', 'dist/commands.js', 'dist/rows.js'])
    fs.cpSync(path.join(ROOT, each), path.join(extension, each), { recursive: true });
  const [real, standIn] = ['engine.js', `test/ui/${name}.mjs`].map((each) => path.join(ROOT, 'dist', each));
  await buildModule(`test/ui/${name}.ts`, standIn);
  const engine = `exports.createEngine = async (options) => (await import(${JSON.stringify(pathToFileURL(standIn))}))
      .withCluster(await require(${JSON.stringify(real)}).createEngine(options));`;
  fs.writeFileSync(path.join(extension, 'dist/engine.js'), engine);
  // The engine is loaded only if there is a cluster file.
  fs.mkdirSync(path.join(storageOf(home), 'clusters'), { recursive: true });
  fs.writeFileSync(path.join(storageOf(home), 'clusters/other.json'), '{}');
  const window = await launch({ ...options, extension, home });
  await ui.openContainer(window.page, 'Deis');
  await ui.rowSays(window.page, 'Clusters', ui.CLUSTER, 'healthy');
  return window;
}
