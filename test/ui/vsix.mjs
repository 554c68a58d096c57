import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { temporaryFolder } from '../../scripts/serve/vscode.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';

/** Gives the path of a new .vsix. Packaging builds in a folder of its own, so it does not touch the dist/ that other tests use. */
export function packageExtension() {
  const cwd = temporaryFolder();
  execFileSync(process.execPath, [path.join(ROOT, 'scripts/build/package.mjs')], { cwd });
  return path.join(cwd, 'deis-cheap-cluster.vsix');
}
