import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { evaluateSamples, recoveryMs, type Sample } from '../../../../src/core/drill/samples';

/** `.` is an answer, `x` a failure, `~` an answer from the second router, `?` not measured: one each second, which takes 0.9 s. */
const samples = (text: string): Sample[] =>
  Array.from(text, (sign, i) => ({
    sentAt: i * 1000,
    endedAt: i * 1000 + 900,
    isAnswered: sign !== 'x' && sign !== '?',
    ...(sign === '~' ? { detours: 1 } : {}),
    ...(sign === '?' ? { isUnmeasured: true } : {}),
  }));

describe('Evaluating the probes of a fault drill', () => {
  it('A fault drill counts requests that another router answered apart from those that failed', () => {
    const { sent, failed, detoured, longestOutageMs } = evaluateSamples(samples('..~~xx~...x.'), {
      offAt: 1500,
      endedAt: 12_000,
    });
    assert.deepEqual(
      { sent, failed, detoured, longestOutageMs },
      { sent: 11, failed: 3, detoured: 3, longestOutageMs: 2000 },
    );
  });

  it('A fault drill does not count failures before the power-off', () => {
    const { sent, failed, before, outages } = evaluateSamples(samples('.xx.......'), { offAt: 5000, endedAt: 10_000 });
    assert.deepEqual([sent, failed, outages], [5, 0, []]);
    assert.deepEqual([before.sent, before.failed], [5, 2]);
  });

  it('A fault drill counts no time in which this computer was asleep or offline', () => {
    const evaluated = evaluateSamples(samples('...x??????x..????.'), { offAt: 2000, endedAt: 18_000 });
    const { sent, failed, longestOutageMs, longestPauseMs, unmeasuredMs } = evaluated;
    assert.deepEqual(
      { sent, failed, longestOutageMs, longestPauseMs, unmeasuredMs },
      { sent: 6, failed: 2, longestOutageMs: 2000, longestPauseMs: 1000, unmeasuredMs: 10_000 },
    );
  });

  it('A fault drill measures the recovery from the power-off to the first answer after the last failure', () => {
    const { outages } = evaluateSamples(samples('....xx.xx....'), { offAt: 3500, endedAt: 13_000 });
    assert.equal(recoveryMs(outages, 3500, 13_000), 5500);
    assert.equal(recoveryMs(outages, 3500, 8000), undefined, 'the nodes were powered on before it recovered');
    assert.equal(recoveryMs(outages, 9500, 13_000), 0, 'it did not fail after that');
  });

  it('An outage begins with the power-off when the request was already on its way', () => {
    const { outages } = evaluateSamples(samples('..xxx.'), { offAt: 2500, endedAt: 6000 });
    assert.deepEqual(outages, [{ from: 2500, to: 5000, precisionMs: 1000 }]);
  });

  it('An outage does not end with the answer to a request that was sent before the power-off', () => {
    const hanging = { sentAt: -1000, endedAt: 9000, isAnswered: false };
    const { failed, longestOutageMs } = evaluateSamples([hanging, ...samples('...')], { offAt: 500, endedAt: 9000 });
    assert.deepEqual([failed, longestOutageMs], [1, 500]);
  });

  it('The end of an outage is as uncertain as the answer that ended it was slow', () => {
    const answered = { sentAt: 5000, endedAt: 8000, isAnswered: true };
    const { outages } = evaluateSamples([...samples('..xxx'), answered], { offAt: 1500, endedAt: 9000 });
    assert.deepEqual(outages, [{ from: 2000, to: 5000, precisionMs: 3000 }]);
  });

  it('A fault drill keeps an outage open that lasts to the end, in whatever order the answers came', () => {
    const { outages, longestOutageMs } = evaluateSamples(samples('...xx').reverse(), { offAt: 0, endedAt: 9000 });
    assert.deepEqual(outages, [{ from: 3000, precisionMs: 1000 }]);
    assert.equal(longestOutageMs, 6000);
  });
});
