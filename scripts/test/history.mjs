/** What git knows about the files of a checkout. */
import { execFileSync } from 'node:child_process';
import { ROOT } from '../shared/root.mjs';

const gitPaths = (folder, command, ...words) =>
  execFileSync('git', [command, '-z', ...words], { cwd: folder, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 28 })
    .split('\0')
    .filter((file) => file !== '');

/** Includes new files. Empty without git or outside a repository. */
export function listFiles(folder = ROOT) {
  try {
    const deleted = gitPaths(folder, 'ls-files', '--deleted');
    const files = gitPaths(folder, 'ls-files', '--cached', '--others', '--exclude-standard');
    return files.filter((file) => !deleted.includes(file)).sort();
  } catch {
    return [];
  }
}

/** The files that the commits of a range such as `main..HEAD` have changed. */
export function listChanged(range, folder = ROOT) {
  if (!/^(?!-).*\.\./.test(range)) throw new Error(`"${range}" is not a range of commits, such as main..HEAD.`);
  try {
    return gitPaths(folder, 'diff', '--name-only', '--no-renames', range.replace(/\.{2,3}/, '...'), '--');
  } catch (error) {
    throw new Error(`git can't list the commits of ${range}: ${error.stderr?.trim() || error.message}`);
  }
}
