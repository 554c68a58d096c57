import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { createHash, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { onMessage } from '../../onMessage';
import { whenFree } from '../rig/eventually';
import { context, openOperator } from '../rig/window';
import { deploy, siteOf, visit } from './apps';
import { CLUSTER, emptyCluster, withOneProcess } from './cluster';

const APP = 'killed';
const SEED = process.env['SEED'] ?? String(randomInt(1e6));
/** Each window is killed at one of these messages, up to so many milliseconds after it. */
const KILLS = [
  ['Uploading', 300],
  ['Building', 2_000],
  ['Storing', 1_000],
  ['Starting', 3_000],
] as const;

const fraction = (index: number): number =>
  createHash('sha256').update(`${SEED}/${index}`).digest().readUInt32BE() / 2 ** 32;

/** Its release would need half a minute to listen, so the kill always comes first. */
async function beWindow(id: string, message: string, delayMs: number): Promise<void> {
  const operator = await openOperator(CLUSTER);
  const report = onMessage((text) => {
    if (text.startsWith(message)) setTimeout(() => process.kill(process.pid, 'SIGKILL'), delayMs);
  });
  // The agent needs some seconds to notice a lost window and to undo its change.
  await whenFree(() =>
    deploy({ operator, id }, APP, siteOf(message, { build: 'sleep 1', first: 'sleep 30' }), { report }),
  );
  process.exit(0);
}

const [role, clusterId = '', message = '', delayMs] = process.argv.slice(2);
if (role === 'window') {
  await beWindow(clusterId, message, Number(delayMs));
} else {
  it(`A deploy whose window is killed leaves the old release running, and the next one works (SEED=${SEED})`, async (test) => {
    const cluster = await emptyCluster(test);
    const { operator, id } = cluster;
    const { address } = await deploy(cluster, APP, withOneProcess(siteOf('old')));

    const answers = new Set<string>();
    for (const [index, [at, maxMs]] of KILLS.entries()) {
      const window = fork(fileURLToPath(import.meta.url), ['window', id, at, String(fraction(index) * maxMs)]);
      const exited = once(window, 'exit');
      while ((await Promise.race([exited, sleep(200)])) === undefined) answers.add(await visit(address));
      assert.equal(window.signalCode, 'SIGKILL', at);
    }
    // A change that changes nothing ends when the last deploy is undone.
    await whenFree(() => operator.apps.setConfig(id, APP, { NONE: null }, context));
    assert.deepEqual([...answers.add(await visit(address))], ['200 old']);

    assert.equal((await deploy(cluster, APP, siteOf('new'))).release, 2);
    assert.equal(await visit(address), '200 new');
  });
}
