import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildModule } from '../scripts/build/build.mjs';
import { ROOT } from '../scripts/shared/root.mjs';

/** For the tests that drive a window, which are not bundled. `file` is relative to the root of the project. */
export async function importTypeScript(file) {
  const bundle = path.join(ROOT, 'dist', file.replace(/\.ts$/, '.mjs'));
  await buildModule(file, bundle);
  return await import(pathToFileURL(bundle).href);
}
