import assert from 'node:assert/strict';
import { it } from 'node:test';
import { RowWriter } from '../../../../src/core/drill/rowWriter';
import type { Span } from '../../../../src/core/drill/samples';
import type { Run } from '../../../../src/core/ports/step';
import { FakeClock } from '../../fakes/fakeClock';

it('A drill notes when writes failed, apart from the time in which it did not reach the node', async () => {
  const clock = new FakeClock();
  const start = clock.now();
  const secondOf = (at: number): number => (at - start) / 1000;
  const isBetween = (from: number, to: number): boolean => secondOf(clock.now()) >= from && secondOf(clock.now()) < to;
  const run = {
    signal: new AbortController().signal,
    journal: { data: { nodes: [{ name: 'a', publicAddress: '192.0.2.1', hostKeys: ['key'] }] } },
    secrets: { get: () => Promise.resolve('key') },
    provider: { clock, nodes: { connect: () => Promise.resolve({ dispose: () => undefined }) } },
  } as unknown as Run; // Only what the writer uses.
  const drillRows = {
    begin: () => Promise.resolve(),
    write: () => (isBetween(7, 8) ? Promise.reject(new Error('offline')) : Promise.resolve(!isBetween(2, 5))),
    read: () => Promise.resolve([]),
    end: () => Promise.resolve(),
  };
  const writer = new RowWriter(run, { drillRows, read: () => Promise.resolve(undefined) }, ['a']);

  await writer.start();
  await clock.sleep(10_000);
  const { report, gaps, unmeasured } = await writer.finish(0, () => undefined);

  const inSeconds = ({ from, to }: Span): number[] => [from, to].map(secondOf);
  assert.deepEqual(gaps.map(inSeconds), [[2, 5]]);
  assert.deepEqual(unmeasured.map(inSeconds), [[7, 8]]);
  assert.equal(report.secondsWithoutWrites, 3);
});
