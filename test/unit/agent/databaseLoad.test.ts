import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { CopyReport } from '../../../src/agent/cluster/databaseServerRecord';
import { ROOM } from '../../../src/agent/limits/databaseRoom';
import { planDiskLimits, type DiskLimits } from '../../../src/agent/database/server/diskLimits';
import { findRunaways, planQueryMemory } from '../../../src/agent/database/server/queryMemory';
import { patienceMs, planRebuild } from '../../../src/agent/database/server/rebuildPlan';
import { MB } from '../../../src/agent/limits/budget';

const GB = 1024 * MB;

describe("The database's limits on the disk", () => {
  const plan = (freeBytes: number, logBytes = 0, before?: DiskLimits) =>
    planDiskLimits({ freeBytes, logBytes, isKeptForAbsent: false }, before);

  it('follow the free disk, and are never below those of the last release', () => {
    assert.deepEqual(plan(50 * GB), { log: 48 * GB, temporary: 24 * GB });
    assert.deepEqual(plan(GB), { log: 512 * MB, temporary: 512 * MB });
    assert.equal(planDiskLimits({ freeBytes: 50 * GB, logBytes: 0, isKeptForAbsent: true }).log, 24 * GB);
  });

  it('keep the log of a bulk write until the room is used up, change seldom, and stop before apps would', () => {
    for (const disk of [4 * GB, 20 * GB, 500 * GB]) {
      let limits = plan(disk);
      let logBytes = 0;
      let changes = 0;
      // The table grows as fast as the log.
      for (; logBytes <= limits.log; logBytes += 16 * MB) {
        const next = plan(disk - 2 * logBytes, logBytes, limits);
        changes += Number(next.log !== limits.log || next.temporary !== limits.temporary);
        limits = next;
      }
      const free = disk - 2 * logBytes;
      assert.ok(free < ROOM.reserve + 256 * MB && free > ROOM.readOnly + 512 * MB, `${free / MB} MB are free.`);
      assert.ok(changes < 100, `${changes} changes`);
    }
  });

  it('stay while the free disk only wavers', () => {
    for (const free of [3 * GB, 8 * GB])
      for (const by of [-100 * MB, 100 * MB]) assert.deepEqual(plan(free + by, 0, plan(free)), plan(free));
  });
});

describe('The rebuild of standbys', () => {
  const primaryWith = (standbys: string[]) => ({
    timeline: 1,
    standbys,
    awaited: 1,
    connections: 50,
    isReadOnly: false,
    sizes: { app_shop: 5 * GB },
  });
  const stalled = (name: string, position: number, freeBytes = 20 * GB) => ({
    name,
    position,
    freeBytes,
    dataBytes: 5 * GB,
  });

  /** Plays the rounds until nothing changes. Gives what each standby did, in order. */
  function play(all: ReturnType<typeof stalled>[]): string[] {
    const reports = new Map<string, CopyReport>(
      all.map(({ name, position }) => [name, { name, rebuild: { stage: 'waiting', position } }]),
    );
    const current: string[] = [];
    const done: string[] = [];
    for (let round = 0; round < 20; round++) {
      const plans = all
        .filter(({ name }) => !current.includes(name))
        .map((own) => {
          const others = [...reports.values()].filter(({ name }) => name !== own.name);
          return { ...own, plan: planRebuild(own, others, primaryWith(current), all.length + 1) };
        });
      assert.ok(plans.filter(({ plan }) => plan === 'replace' || plan === 'moveAside').length <= 1);
      for (const { name, position, plan } of plans) {
        const waits = plan === 'waiting' || plan === 'noRoom';
        reports.set(name, { name, ...(waits && { rebuild: { stage: plan, position } }) });
        if (waits) continue;
        current.push(name);
        done.push(`${name} ${plan}`);
      }
    }
    return done;
  }

  it('takes one at a time, the oldest first, and deletes a copy only when two others are current', () => {
    assert.deepEqual(play([stalled('a', 9), stalled('b', 5), stalled('c', 5), stalled('d', 7)]), [
      'b moveAside',
      'c moveAside',
      'd replace',
      'a replace',
    ]);
  });

  it('waits while another node takes a copy', () => {
    assert.equal(
      planRebuild(stalled('a', 1), [{ name: 'b', rebuild: { stage: 'copying' } }], primaryWith([]), 5),
      'waiting',
    );
  });

  it("without room for two copies, gives up only one that another standby's contains", () => {
    assert.deepEqual(play([stalled('a', 9, 3 * GB), stalled('b', 5, 3 * GB)]), ['b replace', 'a replace']);
    assert.deepEqual(play([stalled('a', 9, 3 * GB)]), []);
    assert.deepEqual(play([stalled('a', 9, 3 * GB), stalled('b', 5, 0)]), []);
  });

  it('passes over a node without room for one copy', () => {
    assert.deepEqual(play([stalled('a', 1, 0), stalled('b', 5)]), ['b moveAside']);
  });

  it('is put off while the primary still has the log', () => {
    const minutes = [
      patienceMs(5, { oldestLog: 6 }),
      patienceMs(6, { oldestLog: 6 }),
      patienceMs(undefined, {}),
      patienceMs(6, {}),
    ];
    assert.deepEqual(
      minutes.map((ms) => ms / 60_000),
      [1, 5, 5, 1],
    );
  });
});

describe('The memory of queries', () => {
  it('grows with the node, while nothing else needs it', () => {
    const inMb = (kind: 'droplet' | 'local', memory: number, available: number) =>
      Object.values(planQueryMemory({ kind, memory: memory * MB, available: available * MB })).map(
        (bytes) => bytes / MB,
      );
    assert.deepEqual(inMb('droplet', 960, 300), [352, 416]);
    assert.deepEqual(inMb('droplet', 1970, 900), [608, 672]);
    assert.deepEqual(inMb('droplet', 8000, 4000), [2000, 2064]);
    assert.deepEqual(inMb('droplet', 8000, 500), [2000, 672]);
    assert.deepEqual(inMb('local', 16_000, 9000), [352, 416]);
  });

  /** A negative size is that of a restore, which beyond 500 copies a large row. */
  const ended = (...sizes: number[]): number[] =>
    findRunaways(
      sizes.map((size) => ({
        pid: size,
        database: 'app',
        isOwn: size < 0,
        copiesRows: size < -500,
        bytes: Math.abs(size) * MB,
      })),
      416 * MB,
    ).map(({ pid }) => pid);

  it('ends the largest sessions, and no more than it must', () => {
    assert.deepEqual(ended(5, 300, 100), []);
    assert.deepEqual(ended(5, 200, 300, 210), [300]);
    assert.deepEqual(ended(5, 220, 300, 210), [300, 220]);
  });

  it('spares a restore and ordinary sessions', () => {
    assert.deepEqual(ended(-270, 160), [160]);
    assert.deepEqual(ended(-900, 160), []);
    assert.deepEqual(ended(-340, 40, 40), [-340]);
    assert.deepEqual(ended(...Array<number>(50).fill(10)), []);
  });
});
