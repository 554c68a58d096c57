/** Creates the cluster of this folder, so the rig must not have it yet. */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { createHash, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { eventually } from '../../rig/eventually';
import { nodesOf } from '../../rig/nodes';
import { context, openCluster, openOperator, swarmSpec } from '../../rig/window';
import { assertCertificatesLast } from '../../setup/certificates';
import { assertFormed, namesOf } from '../../setup/formed';
import { CLUSTER, SIZE } from './cluster';

const SEED = process.env['SEED'] ?? String(randomInt(1e6));
/** Each window is killed in one of these steps, up to so many milliseconds after it has begun. */
const KILLS = [
  ['droplets', 1_500],
  ['ssh', 2_000],
  ['agent', 1_000],
  ['agent', 3_000],
  ['swarm', 1_000],
  ['swarm', 3_000],
  ['configure', 200],
] as const;

const fraction = (index: number): number =>
  createHash('sha256').update(`${SEED}/${index}`).digest().readUInt32BE() / 2 ** 32;

/** Creates the cluster or resumes its setup, and kills this process during `step`. */
async function beWindow(step: string, delayMs: number): Promise<void> {
  const operator = await openOperator(CLUSTER);
  operator.onDidChange(() => {
    if (operator.snapshots()[0]?.steps.some(({ id, state }) => id === step && state === 'running') === true)
      setTimeout(() => process.kill(process.pid, 'SIGKILL'), delayMs);
  });
  const [known] = operator.snapshots();
  await (known === undefined
    ? operator.clusters.create(swarmSpec(CLUSTER, SIZE), context)
    : operator.clusters.resume(known.id, context));
  process.exit(0);
}

const [role, step = '', delayMs] = process.argv.slice(2);
if (role === 'window') {
  await beWindow(step, Number(delayMs));
} else {
  it(`A setup whose window is killed again and again ends with one cluster (SEED=${SEED})`, async (test) => {
    let kills = 0;
    for (const [index, [id, maxMs]] of KILLS.entries()) {
      const window = fork(fileURLToPath(import.meta.url), ['window', id, String(fraction(index) * maxMs)]);
      const [code, signal] = (await once(window, 'exit')) as [number | null, string | null];
      // On a fast computer, the setup may end before the kill.
      assert.ok(signal === 'SIGKILL' || code === 0, `The window for ${id} failed.`);
      if (code !== 0) kills += 1;
    }
    assert.ok(kills >= 3, `Only ${kills} windows were killed.`);

    const operator = await openOperator(CLUSTER);
    test.after(() => operator.dispose());
    const [{ id } = assert.fail('There is no cluster.'), ...others] = operator.snapshots();
    assert.deepEqual(others, []);
    await operator.clusters.resume(id, context);

    const cluster = openCluster(operator, id);
    await eventually(() => assertFormed(cluster, namesOf(CLUSTER, SIZE.instances)), 30_000);
    assert.equal((await nodesOf(id)).length, SIZE.instances);
    await assertCertificatesLast(cluster);
  });
}
