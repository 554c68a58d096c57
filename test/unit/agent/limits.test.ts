import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MB, planBudget, planBuildHeapMb, SERVICES_BYTES, type NodeKind } from '../../../src/agent/limits/budget';
import { findFillers } from '../../../src/agent/limits/disk';
import { Growth } from '../../../src/agent/limits/memory';

describe('The memory of apps', () => {
  const plan = (kind: NodeKind, memory: number, { available = memory, members = 5 } = {}) =>
    planBudget({
      kind,
      members,
      memory: memory * MB,
      available: available * MB,
      availableSwap: 1024 * MB,
      tasks: 4000,
    });

  it('leaves room for the services of the smallest droplet, and most of its swap for builds', () => {
    const { memory, withoutBuild, withBuild } = plan('droplet', 464);
    assert.deepEqual([memory / MB, withoutBuild / MB, withBuild / MB], [200, 450, 1008]);
  });

  it("is at most 2 GB on this computer, and all nodes fit into Docker's memory", () => {
    const { memory, swap } = plan('local', 64_000);
    assert.equal(memory + swap, 2048 * MB);
    for (const members of [3, 5, 9])
      assert.ok(members * (plan('local', 4000, { members }).memory + SERVICES_BYTES) < 4000 * MB);
  });

  it('lets a build on this computer use what Docker has free, while processes keep their share', () => {
    const { withoutBuild, withBuild } = plan('local', 3900, { available: 1900 });
    assert.ok(withBuild > 1140 * MB && withBuild < 1900 * MB);
    assert.ok(withoutBuild < (3900 / 5) * MB);
  });

  it("leaves another node's full share alone when a build takes all that it may", () => {
    for (const dockerMb of [3900, 7900, 24_000]) {
      const freeMb = dockerMb / 2;
      const { memoryWithBuild, withoutBuild } = plan('local', dockerMb, { available: freeMb });
      const other = plan('local', dockerMb, { available: freeMb + (withoutBuild - memoryWithBuild) / MB });
      assert.equal(other.withoutBuild, withoutBuild);
    }
  });

  it('gives Node most of the memory of a build as heap, and never less than it would take itself', () => {
    assert.equal(planBuildHeapMb('droplet', 464 * MB, 1024 * MB), 768);
    for (const kind of ['droplet', 'server', 'local'] as const)
      for (const mb of [464, 3900, 16_000]) assert.ok(planBuildHeapMb(kind, mb * MB, 0) >= mb / 2);
  });

  it("yields to the user's other programs", () => {
    for (const kind of ['server', 'local'] as const) assert.ok(plan(kind, 8000, { available: 900 }).memory < 500 * MB);
  });
});

describe('The process that is blamed for a lack of memory', () => {
  type Megabytes = (second: number) => number;
  const DAY = 86_400;
  function blame(seconds: number, megabytes: Megabytes): number {
    const growth = new Growth(0, 0);
    for (let second = 1; second <= seconds; second++) growth.update(megabytes(second) * MB, second * 1000);
    return growth.blame;
  }
  const lateLeak: Megabytes = (second) => 30 + 25 * Math.max(0, second - 595);
  const cases: [string, number, Megabytes, Megabytes][] = [
    ['a fast leak, not a much larger neighbour', 600, lateLeak, () => 1500],
    ['a leak, not a neighbour that has just loaded its data', 600, lateLeak, (s) => (s < 590 ? 30 : 1500)],
    ['a leak, not a neighbour that collects garbage', 600, lateLeak, (s) => 1000 + 20 * ((s - 1) % 10)],
    ['a leak that follows an earlier peak', 600, (s) => (s < 10 ? 900 : lateLeak(s)), () => 1500],
    ['a leak of a day, not a process that is starting', DAY, (s) => 30 + s / 200, (s) => (s < DAY ? 0 : 100)],
    ['a leak in bursts, not a larger neighbour', 600, (s) => 30 + 10 * Math.floor(s / 40), () => 1500],
    ['the largest, if none grows', 600, () => 300, () => 100],
  ];
  for (const [name, seconds, guilty, innocent] of cases)
    it(`is ${name}`, () => assert.ok(blame(seconds, guilty) > blame(seconds, innocent)));
});

describe('The containers that are blamed for a full disk', () => {
  /** The first letter of an id is the app. */
  const written = (sizes: Record<string, number>) =>
    Object.entries(sizes).map(([id, megabytes]) => ({
      id,
      process: { id, app: id.charAt(0), type: 'web', number: 1, version: 1 },
      workload: undefined,
      hasEnded: false,
      amount: megabytes * MB,
    }));
  const blamed = (before: Record<string, number>, now: Record<string, number>) =>
    findFillers('bytes', written(before), written(now), 200 * MB).map(({ id }) => id);

  it('are those of the app that writes most, not of the one that holds most', () => {
    assert.deepEqual(blamed({ a1: 3000, b3: 10 }, { a1: 3080, b1: 60, b2: 60, b3: 10 }), ['b1', 'b2']);
  });

  it("are none if a build or the user's own program fills it", () => {
    assert.deepEqual(blamed({ a1: 3000 }, { a1: 3005, b1: 30 }), []);
  });
});
