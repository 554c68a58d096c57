import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { after, describe, it } from 'node:test';
import type { ClusterSpec } from '../../../src/core/model/cluster/cluster';
import type { Operator } from '../../../src/core/operator';
import { context, slowDownBeforeStart } from '../core/window';
import { NOTHING, one, SMALL, World } from './world';
import { PRACTICE_SPEC, SETTINGS } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';

describe('a window killed in the middle', SUITE_LIMIT, () => {
  const world = new World();
  after(() => world.dispose());

  /**
   * Creates in a process of its own, which dies at the first line of its progress that matches. `operator` is a window that keeps
   * the practice cloud running.
   */
  async function killedAt(operator: Operator, spec: ClusterSpec, line: RegExp): Promise<void> {
    const window = path.resolve('test/integration/faults/window.mjs');
    const settings = { ...SETTINGS, practiceSpeed: 'max' };
    const args = [window, world.computer.folder, JSON.stringify(spec), JSON.stringify(settings)];
    const child = spawn(process.execPath, args, {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const ended = once(child, 'exit');
    let wasThere = false;
    for await (const message of createInterface({ input: child.stdout })) {
      slowDownBeforeStart(operator, message);
      if (line.test(message)) {
        wasThere = true;
        child.kill('SIGKILL');
      }
    }
    await ended;
    await operator.speeds.change('practice', 'max');
    assert.ok(wasThere, `never came to ${String(line)}`);
  }

  const idOf = (operator: Operator, spec: ClusterSpec): string =>
    operator.snapshots().find(({ id }) => id.startsWith(`${spec.prefix}-`))?.id ?? '';

  async function startsOf(operator: Operator, id: string): Promise<number> {
    let starts = 0;
    for (const { name } of operator.snapshots().find((cluster) => cluster.id === id)?.nodes ?? []) {
      const node = await operator.nodes.connect(id, name);
      const { stdout } = await node.exec(['journalctl', '-u', 'deis-start-platform', '--no-pager']);
      starts += stdout.split('\n').filter((text) => text.includes('systemd[1]: Started ')).length;
      node.dispose();
    }
    return starts;
  }

  it('after a window was killed while droplets were created, the next one finds them and creates no others', async () => {
    const keepsPractice = await world.open();
    await killedAt(keepsPractice, SMALL, /^Create the droplets/);

    const operator = await world.open();
    const id = idOf(operator, SMALL);
    assert.equal((await operator.clusters.resume(id, context())).state, 'healthy');
    assert.deepEqual(await world.holdings(), one(SMALL));
    await operator.clusters.destroy(id, context());
    assert.deepEqual(await world.holdings(), NOTHING);
    world.computer.close(keepsPractice);
  });

  it('after a window was killed while the platform started, the next one follows the same start', async () => {
    const spec = { ...PRACTICE_SPEC, instances: 3, routerMeshSize: 3, openPorts: false };
    const keepsPractice = await world.open();
    await killedAt(keepsPractice, spec, /^Start the platform: [1-9]/);

    const operator = await world.open();
    const id = idOf(operator, spec);
    const cluster = await operator.clusters.resume(id, context());

    assert.deepEqual([cluster.state, cluster.problem], ['healthy', undefined]);
    assert.equal(await startsOf(operator, id), 1);
    assert.deepEqual(await world.holdings(), one(spec));
    world.computer.close(keepsPractice);
  });
});
