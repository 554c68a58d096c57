import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { globSync } from '../shared/files.mjs';
import { relativePath, ROOT } from '../shared/root.mjs';
import { FAILED, skipped } from './results.mjs';

/** These scripts are older than the check. Add none. */
const EXEMPT = [
  /^src\/platforms\/deis\/bases\/\w+\/(setup|deisctl|getImage|preseed)\.sh$/,
  /^src\/providers\/servers\/(exemptions|firewall|kept|marks|probe|server|undo)\.sh$/,
  /^scripts\/cluster\/(images|rig)\.sh$/,
  /^test\/cluster\/(rig\/machine|servers\/firewallLab)\.sh$/,
];

export function checkShellScripts() {
  const scripts = ['src', 'scripts', 'test']
    .flatMap((folder) => globSync(path.join(ROOT, folder), (file) => file.endsWith('.sh')))
    .map(relativePath)
    .filter((file) => !file.startsWith('test/fixtures/') && !EXEMPT.some((pattern) => pattern.test(file)));
  const { error, status } = spawnSync('shellcheck', ['.ci/run', ...scripts], { cwd: ROOT, stdio: 'inherit' });
  if (error !== undefined) return skipped('ShellCheck is not installed.');
  return status === 0 ? { passed: 1, failed: 0, skipped: 0 } : FAILED;
}
