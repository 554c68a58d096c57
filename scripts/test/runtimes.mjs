/** Runs test/runtimes: the shipped engine on programs that stand in for desktop VS Code and for Windows. */
import { execFileSync, spawnSync } from 'node:child_process';
import path from 'node:path';
import { cached } from '../base/cache.mjs';
import { runNodeTests } from './node.mjs';
import { skipped } from './results.mjs';

const BUN = { name: '@oven/bun-linux-x64', version: '1.5.0' };
/** Node 24 does not start under Wine 8. */
const WINDOWS_NODE = 'nodejs=22';

function installBun() {
  const folder = cached('bun', [BUN.version], (into) =>
    execFileSync('npm', ['install', '--prefix', into, '--no-save', '--no-audit', `${BUN.name}@${BUN.version}`]),
  );
  return path.join(folder, 'node_modules', BUN.name, 'bin', 'bun');
}

function installWindowsNode() {
  const options = ['--yes', '--platform=win-64', '--override-channels', '--channel=conda-forge'];
  const folder = cached('windows', [WINDOWS_NODE], (into) =>
    execFileSync('micromamba', ['create', ...options, '--prefix', path.join(into, 'node'), WINDOWS_NODE]),
  );
  return path.join(folder, 'node', 'node.exe');
}

export async function runRuntimeTests(part, { needs, ...options }) {
  if (process.platform !== 'linux' || process.arch !== 'x64') return skipped('these tests need Linux on amd64.');
  const env = {};
  if (needs.includes('bun')) env.DEIS_TEST_BUN = installBun();
  if (needs.includes('wine')) {
    const missing = ['wine', 'micromamba'].find((program) => spawnSync(program, ['--version']).status !== 0);
    if (missing !== undefined) return skipped(`${missing} is not installed.`);
    env.DEIS_TEST_WINDOWS_NODE = installWindowsNode();
  }
  return await runNodeTests('runtimes', part, { ...options, env, lanes: 1 });
}
