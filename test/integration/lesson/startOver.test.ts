import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, describe, it } from 'node:test';
import type { ClusterSpec } from '../../../src/core/model/cluster/cluster';
import type { Operator } from '../../../src/core/operator';
import { SETTINGS } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { fails, one, SMALL, World } from '../faults/world';

describe('Start Over', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  let id: string;
  before(async () => {
    ({ operator, id } = await world.openReady(SMALL));
  });
  after(() => world.dispose());

  /** What the command replaces when it runs without a choice. */
  const start = async (window: Operator): Promise<string | ClusterSpec> =>
    (await window.lessons.unfinished()) ?? window.snapshots()[0]?.id ?? SMALL;

  it('Start Over replaces a broken cluster by a healthy one with the same specification, and ends the simulated failures', async () => {
    await operator.faults.start('practice', { kind: 'node-hangs', dropletId: await world.dropletId('small-2') });

    const cluster = await operator.lessons.startOver(id, context());

    assert.notEqual(cluster.id, id);
    assert.equal(cluster.state, 'healthy');
    assert.deepEqual(operator.snapshots().length, 1);
    assert.deepEqual(operator.faults.active(), []);
    assert.deepEqual(await world.holdings(), one(SMALL));
    assert.deepEqual([...operator.lessons.reached()], ['create'], 'the destroy belongs to Start Over');
  });

  it('Start Over refuses to replace a cluster that is billed', async () => {
    const spec: ClusterSpec = { ...SMALL, provider: 'digitalocean' };

    await fails(operator.lessons.startOver(spec, context()), 'invalidInput', /Destroy Cluster/);
    assert.deepEqual(await world.holdings(), one(SMALL));
  });

  /** Runs in a process of its own, which dies at the first line of its progress that matches. */
  async function killedAt(line: RegExp): Promise<void> {
    const settings = JSON.stringify({ ...SETTINGS, practiceSpeed: 'max' });
    const args = [
      path.resolve('test/integration/lesson/window.mjs'),
      world.computer.folder,
      operator.snapshots()[0]?.id ?? '',
      settings,
    ];
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    const ended = once(child, 'exit');
    let wasThere = false;
    for await (const message of createInterface({ input: child.stdout })) {
      if (!line.test(message)) continue;
      wasThere = true;
      child.kill('SIGKILL');
    }
    await ended;
    assert.ok(wasThere, `never came to ${String(line)}`);
  }

  const MOMENTS = {
    'while it deletes the droplets': /^Delete the droplets/,
    'between the destroy and the create': /^Checking the account/,
    'while it creates the droplets': /^Create the droplets/,
  };
  for (const [moment, line] of Object.entries(MOMENTS)) {
    it(`Start Over can be run again after the window was killed ${moment}, and leaves nothing behind`, async () => {
      await killedAt(line);

      const next = await world.open();
      const cluster = await next.lessons.startOver(await start(next), context());

      assert.equal(cluster.state, 'healthy');
      assert.equal(next.snapshots().length, 1);
      assert.deepEqual(await world.holdings(), one(SMALL));
      assert.equal(await next.lessons.unfinished(), undefined);
      await operator.refresh();
    });
  }
});
