#!/usr/bin/env node
/**
 * `npm run faults`: breaks create, replace and destroy in every way we know of, and proves that nothing is lost. Exit code 1 when
 * something was. The options:
 *   --short       a few of each kind, in about half a minute
 *   --only TEXT   only what has this text in its name, such as "destroy" or "POST /v2/droplets / 500"; repeatable
 *   --only cluster   instead: breaks a Swarm cluster of real nodes for 30 minutes, or twice with --short; needs root
 *   --only redis     instead: breaks only the Redis of such a cluster for 10 minutes, or three times with --short
 *   --seed N      other random moments (default 1)
 *   --lanes N     how many run at once (default: one more than there are cores)
 *   --table FILE  write the result there, as Markdown
 */
import '../shared/dependencies.mjs';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { ROOT } from '../shared/root.mjs';
import '../../test/electronCrypto.cjs';

/** Resolves with {passed, failed, skipped, failures}. */
export async function runFaults({
  short = false,
  only = [],
  seed = 1,
  lanes = os.availableParallelism() + 1,
  table,
  isBuilt = false,
} = {}) {
  const { buildExtension, buildModule } = await import('../build/build.mjs');
  if (!isBuilt) await buildExtension();
  if (only.includes('cluster') || only.includes('redis')) {
    const { runClusterFaults } = await import('../../test/faults/cluster/run.mjs');
    return await runClusterFaults({ short, seed, only });
  }
  await buildModule('test/faults/malformed.ts', 'dist/test/faults/malformed.mjs');
  const { run } = await import(pathToFileURL(path.join(ROOT, 'test', 'faults', 'run.mjs')).href);
  return { ...(await run({ short, only, seed, lanes, table })), skipped: 0 };
}

function readNumber(name, text) {
  if (text === undefined) return undefined;
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  console.error(`--${name} must be a whole number from 1, not "${text}".`);
  process.exit(2);
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  process.chdir(ROOT);
  const text = { type: 'string' };
  const { values } = parseArgs({
    options: { short: { type: 'boolean' }, only: { ...text, multiple: true }, seed: text, lanes: text, table: text },
  });
  const seed = readNumber('seed', values.seed);
  const lanes = readNumber('lanes', values.lanes);
  const alone = values.only?.find((word) => ['cluster', 'redis'].includes(word));
  if (alone !== undefined && (values.only.length > 1 || values.table !== undefined)) {
    console.error(`"--only ${alone}" runs alone, and prints its figures. Leave out --table and any other --only.`);
    process.exit(2);
  }
  const { failed } = await runFaults({ ...values, seed, lanes });
  process.exit(failed > 0 ? 1 : 0);
}
