import fs from 'node:fs';
import path from 'node:path';
import { ROOT } from '../../scripts/shared/root.mjs';

const LEFT_OUT = ['.git', '.cache', '.vscode-test', 'dist', 'node_modules', 'test', 'test-results'];

/** Another checkout of the project, without its tests. A build there does not touch the dist/ that other tests use. */
export function copyCheckout(folder) {
  const filter = (file) => !LEFT_OUT.includes(path.relative(ROOT, file));
  fs.cpSync(ROOT, folder, { recursive: true, filter });
  fs.symlinkSync(path.join(ROOT, 'node_modules'), path.join(folder, 'node_modules'), 'junction');
  return folder;
}
