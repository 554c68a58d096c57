import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { buildModule } from '../build/build.mjs';
import { ROOT } from '../shared/root.mjs';
import { enter, withRig } from './rig.mjs';

/** Bundles a TypeScript program, runs it in a rig of its own, and gives the JSON that it prints. Its stderr is shown. */
export async function runInRig(source, words, needs = []) {
  const bundle = path.join(ROOT, 'dist', source.replace(/\.ts$/, '.mjs'));
  await buildModule(source, bundle);
  return await withRig(async (rig) => {
    const node = [
      process.execPath,
      `--require=${path.join(ROOT, 'test', 'electronCrypto.cjs')}`,
      '--enable-source-maps',
    ];
    const [program, ...args] = [...enter(rig), ...node, bundle, ...words.map(String)];
    const running = promisify(execFile)(program, args);
    running.child.stderr.pipe(process.stderr);
    return JSON.parse((await running).stdout);
  }, needs);
}
