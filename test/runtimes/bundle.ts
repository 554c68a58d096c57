import path from 'node:path';
import { pathToFileURL } from 'node:url';

/** Gives the bundle's path, relative to the checkout. */
export async function bundle(source: string): Promise<string> {
  const { buildModule } = await import(pathToFileURL(path.resolve('scripts/build/build.mjs')).href);
  const file = `dist/test/runtimes/${path.basename(source, '.ts')}.mjs`;
  await buildModule(source, file);
  return file;
}
