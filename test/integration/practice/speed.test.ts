import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { after, before, describe, it } from 'node:test';
import type { NodeSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import type { Speed } from '../../../src/core/ports/provider';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { openReadyCluster, type ReadyCluster } from '../readyCluster';
import { SMALL } from '../faults/world';

/** Longer than the limits of calls, heartbeats and keepalives. */
const PAUSE_MS = 11_000;
/** Each turn of a starved event loop takes this long. */
const TURN_MS = 500;

/** Resolves when the window knows of the speed. */
function speedIs(window: Operator, speed: Speed): Promise<void> {
  return new Promise((resolve) => {
    const look = (): void => {
      if (window.speeds.current('practice') !== speed) return;
      subscription.dispose();
      resolve();
    };
    const subscription = window.onDidChange(look);
    look();
  });
}

describe('the speed of the practice cloud in several windows', SUITE_LIMIT, () => {
  let ready: ReadyCluster;
  before(async () => (ready = await openReadyCluster()));
  after(() => ready.computer.dispose());

  it('A window knows the speed once the practice cloud is open, and hears of changes by other windows', async () => {
    const first = ready.operator;
    const second = await ready.computer.open();
    assert.equal(first.speeds.current('practice'), 'max');
    assert.equal(second.speeds.current('practice'), undefined);
    await second.clusters.choices('practice');
    assert.equal(second.speeds.current('practice'), 'max');

    await second.speeds.change('practice', 5);

    await speedIs(first, 5);
    assert.equal(first.speeds.current('practice-today'), undefined);
    assert.equal(first.speeds.current('digitalocean'), undefined);
    await first.speeds.change('practice', 'max');
  });

  it('A speed that is not possible is refused with the speeds that are', async () => {
    for (const speed of [0, -5, 'fast', 1e6, undefined]) {
      await assert.rejects(ready.operator.speeds.change('practice', speed), /from 0\.1 to 10000, or "max"/);
    }
    await assert.rejects(
      ready.operator.speeds.change('digitalocean', 5),
      /The speed can be changed only in the practice cloud/,
    );
  });

  it(
    'A practice cloud that gets no processor says so, and no node looks dead for it',
    { skip: process.platform === 'win32' && 'needs a POSIX system' },
    async (t) => {
      const { operator, computer, id } = ready;
      const { pid } = JSON.parse(readFileSync(path.join(computer.folder, 'practice/process.json'), 'utf8')) as {
        pid: number;
      };
      const states = new Set<string>();
      const note = (): void =>
        operator
          .snapshots()
          .forEach(({ nodes }) =>
            nodes.forEach(({ state, vote }) => states.add(vote === 'down' ? 'etcd down' : state)),
          );
      await operator.refresh(id);
      const handles = [operator.watch(), operator.onDidChange(note)];
      t.after(() => handles.forEach((each) => each.dispose()));

      process.kill(pid, 'SIGSTOP');
      try {
        await sleep(PAUSE_MS);
        assert.equal(operator.speeds.slowedTo?.('practice'), 0);
      } finally {
        process.kill(pid, 'SIGCONT');
      }
      await operator.refresh(id);

      assert.deepEqual([...states], ['ready']);
    },
  );

  it('A window that gets little processor slows the practice cloud down, and no node looks dead for it', async (t) => {
    const window = await ready.computer.open();
    await window.speeds.change('practice', 60);
    const states = new Set<string>();
    const nodes = () => window.snapshots().flatMap((cluster) => (cluster.state === 'unknown' ? [] : cluster.nodes));
    const note = (): void => nodes().forEach(({ state, vote }) => states.add(vote === 'down' ? 'etcd down' : state));
    const cell = new Int32Array(new SharedArrayBuffer(4));
    const starving = setInterval(() => Atomics.wait(cell, 0, 0, TURN_MS), 1);
    t.after(async () => {
      clearInterval(starving);
      ready.computer.close(window);
      await ready.operator.speeds.change('practice', 'max');
    });

    // The logins need the most exchanges.
    const began = Date.now();
    const handles = [window.watch(), window.onDidChange(note)];
    t.after(() => handles.forEach((each) => each.dispose()));
    const hasAnswered = ({ seenAt = 0, state }: NodeSnapshot): boolean => seenAt > began || state !== 'ready';
    while (nodes().filter(hasAnswered).length < 5) await sleep(1);

    assert.deepEqual([...states], ['ready']);
    assert.ok((window.speeds.slowedTo?.('practice') ?? 60) <= 20);
  });

  it('A cluster is created while the speed changes again and again', async () => {
    const speeds: readonly Speed[] = [60, 'max', 300, 20];
    const { signal } = context();
    let changes = 0;
    const report = (): void => {
      void ready.operator.speeds.change('practice', speeds[changes++ % speeds.length]);
    };
    const cluster = await ready.operator.clusters.create(SMALL, { signal, report });

    assert.ok(changes > speeds.length);
    assert.equal(cluster.state, 'healthy');
  });

  it('A fault drill goes on while the speed changes, and its times are those of the practice cloud', async () => {
    const speeds: readonly Speed[] = [20, 60, 40];
    let changes = 0;
    await ready.operator.speeds.change('practice', 60);
    const report = (): void => {
      void ready.operator.speeds.change('practice', speeds[changes++ % speeds.length]);
    };

    const { signal } = context();
    const result = await ready.operator.drills.run(ready.id, { allowDegraded: true }, { signal, report });

    assert.ok(changes > speeds.length);
    assert.deepEqual(result.notBack, []);
    assert.ok(result.moved.length > 0);
    for (const { unit, afterSeconds } of result.moved) {
      assert.ok(afterSeconds > 5 && afterSeconds < 300, `${unit} moved after ${afterSeconds} s`);
    }
  });
});
