import assert from 'node:assert/strict';
import { it } from 'node:test';
import { RowWriter } from '../../../../src/core/drill/rowWriter';
import type { Span } from '../../../../src/core/drill/samples';
import type { Run } from '../../../../src/core/ports/step';
import { FakeClock } from '../../fakes/fakeClock';

it('A drill notes when writes failed or were slow, but counts neither a slow login nor a node that it did not reach', async () => {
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
    async write() {
      if (isBetween(7, 8)) throw new Error('offline');
      // The first two take as long, but only the commit of the first is slow. The third is from an agent that can't tell.
      for (const [second, statementMs] of [
        [9, 2_700],
        [13, 40],
        [17, undefined],
      ] as const) {
        if (!isBetween(second, second + 1)) continue;
        await clock.sleep(2_800);
        return { isAcknowledged: true, statementMs };
      }
      return { isAcknowledged: !isBetween(2, 5) };
    },
    read: () => Promise.resolve([]),
    end: () => Promise.resolve(),
  };
  const writer = new RowWriter(run, { drillRows, read: () => Promise.resolve(undefined) }, ['a']);

  await writer.start();
  await clock.sleep(22_000);
  const { report, gaps, unmeasured } = await writer.finish(0, () => undefined);

  const inSeconds = ({ from, to }: Span): number[] => [from, to].map(secondOf);
  assert.deepEqual(gaps.map(inSeconds), [
    [2, 5],
    [9, 12],
    [17, 20],
  ]);
  assert.deepEqual(
    gaps.map(({ hasFailed }) => hasFailed),
    [true, false, false],
  );
  assert.deepEqual(unmeasured.map(inSeconds), [[7, 8]]);
  assert.equal(report.secondsWithoutWrites, 9);
});
