/** Durations of single parts: a busy machine misses these limits, so that no test asserts them. */
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildModule, buildPractice } from '../../scripts/build/build.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';

export async function measure() {
  await buildPractice();
  const file = path.join(ROOT, 'dist', 'test', 'bench', 'durations.mjs');
  await buildModule('test/bench/durations.ts', file);
  const { measure: measureAll } = await import(pathToFileURL(file).href);
  return await measureAll();
}
