import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isUnderstood, parseState, withLastReadable } from '../../../src/agent/cluster/state';
import { describeChecks } from '../../../src/agent/health/checkSpec';
import { nextRestartSeconds } from '../../../src/agent/health/crashLoop';
import { HealthWatch } from '../../../src/agent/health/healthWatch';
import { Incidents } from '../../../src/agent/cluster/incidents';
import type { Container } from '../../../src/protocol';

/** `run` takes the failures in a row of each process by id, and gives the ids that were replaced. Ids with a star are starting. */
function watch() {
  const incidents = new Incidents();
  let failures: Record<string, number> = {};
  const replaced: string[] = [];
  const own = {
    list: [] as Container[],
    failures: (id: string) => failures[id] ?? 0,
    replace: async (id: string) => void replaced.push(id),
  };
  const health = new HealthWatch(own, incidents);
  return async (counts: typeof failures, secondsSinceRestart = 0) => {
    failures = counts;
    own.list = Object.entries(counts).map(([id, count]) => ({
      id,
      app: 'shop',
      type: 'web',
      number: 1,
      version: 1,
      state: id.endsWith('*') ? 'starting' : 'up',
      health: count === 0 ? undefined : count === 1 ? 'missed' : 'failing',
    }));
    const time = (incidents.list.at(-1)?.at ?? 0) + secondsSinceRestart * 1_000;
    await health.run({ containers: own.list, incidents: incidents.list }, time);
    return replaced.splice(0).join();
  };
}

describe('A process that fails its health check', () => {
  it('is replaced at its second failure while another passes, however often that happens', async () => {
    const run = watch();
    for (const id of ['b', 'c'])
      assert.deepEqual([await run({ a: 0, [id]: 1 }), await run({ a: 0, [id]: 2 })], ['', id]);
  });

  it('is the only one to restart if all fail, with growing pauses', async () => {
    const run = watch();
    assert.equal(await run({ a: 2, b: 2, c: 1 }), 'a');
    assert.equal(await run({ b: 9, c: 9, 'd*': 0 }, 100), '');
    assert.equal(await run({ b: 9, c: 9, 'd*': 2 }, 20), 'd*');
    assert.equal(await run({ b: 9, c: 9, 'e*': 2 }, 39), '');
    assert.equal(await run({ b: 9, c: 9, 'e*': 2 }, 40), 'e*');
  });

  it('gets one more check when another process has just recovered', async () => {
    const run = watch();
    assert.deepEqual([await run({ a: 0, b: 9 }), await run({ a: 0, b: 9 }), await run({ a: 0, b: 10 })], ['', '', 'b']);
  });
});

describe('The delay before a restart', () => {
  const next = (restartSeconds: number, running: number, ends: number[], time = 10) =>
    nextRestartSeconds({ restartSeconds, running, count: 1, writtenAt: 5 }, ends, time);

  it('grows to a minute while all processes keep ending', () => {
    assert.deepEqual(
      [2, 10, 30, 60].map((seconds) => next(seconds, 0, [6, 7, 8])),
      [10, 30, 60, 60],
    );
  });

  it('stays while a process runs, and counts no end twice', () => {
    assert.deepEqual([next(2, 1, [6, 7, 8]), next(10, 0, [3, 4, 8])], [2, 10]);
  });

  it('is short again when the processes have run for a while', () => {
    assert.deepEqual([next(60, 1, [8], 70_000), next(60, 1, [8], 130_000)], [60, 2]);
  });

  it('stays long if the change would erase the data of those processes', () => {
    const service = { restartSeconds: 60, running: 1, count: 1, writtenAt: 5, mayHaveData: true };
    assert.equal(nextRestartSeconds(service, [8], 130_000), 60);
  });
});

describe('A record that the agent cannot read', () => {
  const app = { kind: 'app', name: 'shop', releases: [], configNames: [], scale: {}, restarts: {} };
  const stateOf = (record: string) =>
    parseState([
      { ID: '1', Version: { Index: 1 }, Spec: { Name: 'deis.app.shop', Data: '', Labels: { 'deis.record': record } } },
    ]);
  const last = stateOf(JSON.stringify({ ...app, settings: { addedLater: 1 } }));

  for (const record of ['', '{"kind":', 'null', '{"kind":"database"}', JSON.stringify({ ...app, scale: 3 })])
    it(`is named, stops the clean-up and keeps its route: ${record}`, () => {
      const state = stateOf(record);
      assert.deepEqual([state.unreadable, isUnderstood(state), isUnderstood(last)], [['deis.app.shop'], false, true]);
      assert.equal(withLastReadable(state, last).apps[0]?.name, 'shop');
    });
});

it('A check that was killed with its container does not hide the check that failed', () => {
  const killed = { ExitCode: 137, Output: '' };
  assert.deepEqual(describeChecks([{ ExitCode: 1, Output: 'no answer\n' }, killed]), ['no answer']);
  assert.deepEqual(describeChecks([killed, killed]), ['The check exited with code 137.']);
});

it('A process that closes its port when it is stopped does not hide the check that failed', () => {
  const skipped = { ExitCode: 111, Output: '' };
  assert.deepEqual(describeChecks([{ ExitCode: 1, Output: 'no answer\n' }, skipped, skipped]), ['no answer']);
  assert.deepEqual(describeChecks([{ ExitCode: 0, Output: 'fine\n' }, skipped]), []);
  assert.deepEqual(describeChecks([skipped]), []);
});
