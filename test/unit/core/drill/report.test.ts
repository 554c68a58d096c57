import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import fc from 'fast-check';
import type { DrillMeasurement } from '../../../../src/core/drill/measurement';
import { createReport } from '../../../../src/core/drill/createReport';
import type { Sample } from '../../../../src/core/drill/samples';
import { PRACTICE_SPEC, SPEC } from '../../../samples';
import { drillSupport } from '../../../../src/platforms/deis/drill/drillSupport';
import { parseStartTime } from '../../../../src/core/ssh/systemctl';
import { unit } from './units';
import { DEIS } from '../../../software';

const ON = '192.0.2.3';
const OFF = '192.0.2.2';
const OFF_AT = 100_000;
const probe = (isAnswered: (second: number) => boolean, detours = 0): Sample[] =>
  Array.from({ length: 300 }, (_, i) => ({
    sentAt: i * 1000,
    isAnswered: isAnswered(i),
    detours: i > 100 && i % 2 === 0 ? detours : 0,
  }));

function measure(web: Sample[], app?: string): DrillMeasurement {
  return {
    cluster: { name: 'deis', software: DEIS },
    support: drillSupport,
    plan: {
      nodes: ['deis-2', 'deis-4'],
      reason: 'deis-2 (etcd leader) and deis-4 (controller)',
      quorum: '',
      minutes: [5, 15],
      moving: ['deis-controller.service'],
      stopping: ['deis-router@2.service'],
      probed: 'shop.example.com',
      ...(app === undefined ? {} : { app }),
    },
    placement: {
      before: [unit('deis-controller.service', 4), unit('deis-router@2.service', 2)],
      off: ['deis-2', 'deis-4'],
      on: ['deis-3'],
    },
    target: { routers: ['192.0.2.1', '192.0.2.2'], ...(app === undefined ? {} : { host: `${app}.example.com` }) },
    visited: {
      name: `${app ?? 'deis'}.example.com`,
      addresses: [ON],
      nodes: new Map([
        [ON, 'deis-3'],
        [OFF, 'deis-2'],
      ]),
      isManaged: false,
    },
    nameChanges: [],
    startedAt: 0,
    offAt: OFF_AT,
    onAt: 200_000,
    endedAt: 300_000,
    notMoved: [],
    notBack: [],
    samples: {
      web,
      livingRouters: probe(() => true, 1),
      routers: probe((second) => second < 102 || second >= 140),
      controller: probe((second) => second < 101 || second > 160),
      etcd: probe(() => true),
    },
    moved: [
      { name: 'deis-controller.service', node: 'deis-3', noticedAt: OFF_AT + 45_000, startedAt: OFF_AT + 41_000 },
    ],
  };
}

describe('The report of a fault drill', () => {
  for (const [second, address, got, words] of [
    [
      101,
      ON,
      'noPage',
      /11 requests got no page within 10 s from deis-3, most likely .* processes on deis-4\.\s+\*\*What would help:.*Scale App/,
    ],
    [101, OFF, 'noConnection', /11 requests went to deis-2, which had been powered off\./],
    [
      210,
      ON,
      502,
      /11 requests got the status 502 from deis-3 while the nodes were coming back\.\s+\*\*What would help/,
    ],
  ] as const)
    it(`A gap gets its cause if the requests have ended with ${got}`, () => {
      const web = probe((each) => each < second || each > second + 10).map((sample) =>
        sample.isAnswered ? sample : { ...sample, miss: { address, got } },
      );
      const measured = measure(web, 'shop');
      const processes = [3, 4].map((node) => ({
        ...unit(`shop_v2.web.${node}.service`, node),
        isWeb: true,
        app: 'shop',
      }));
      const placement = { ...measured.placement, before: processes };

      const { markdown, summary } = createReport({ ...measured, placement }, 'deis', SPEC);
      assert.match(markdown, words);
      assert.match(summary, got === 502 ? /^Visitors got an error or no answer / : /^Visitors got no answer /);
    });

  for (const [store, label] of [
    ['database', 'Writes to the database'],
    ['redis', 'Writes to Redis'],
  ] as const)
    it(`The timeline has the line "${label}", which is red while writes failed`, () => {
      const report = { rowsAcknowledged: 9, rowsLost: 0, secondsWithoutWrites: 34, primary: 'deis-3', copies: 5 };
      const writes = { report, gaps: [{ from: OFF_AT, to: OFF_AT + 34_000, hasFailed: true }], unmeasured: [] };
      const created = createReport({ ...measure(probe(() => true)), [store]: writes }, 'deis', SPEC);
      const timeline = Buffer.from(/base64,([^)]+)/.exec(created.markdown)?.[1] ?? '', 'base64').toString();
      const line = new RegExp(`>${label}<(.*?)>failed for 34 s<`).exec(timeline)?.[1];

      assert.match(line ?? '', /<rect x="350" y="\d+" width="54\.4" height="12" fill="#cf222e"/);
      assert.deepEqual(created[store], report);
    });

  it('The text names each gap in the writes, and tells slow writes from failed ones', () => {
    const report = { rowsAcknowledged: 9, rowsLost: 0, secondsWithoutWrites: 31, primary: 'deis-3', copies: 5 };
    const gaps = [
      { from: OFF_AT - 200, to: OFF_AT + 28_000, hasFailed: true },
      { from: 205_000, to: 207_400, hasFailed: false },
    ];
    const writes = { report, gaps, unmeasured: [] };
    for (const store of ['database', 'redis']) {
      const { markdown } = createReport({ ...measure(probe(() => true)), [store]: writes }, 'deis', SPEC);
      assert.match(markdown, /^- Beginning at the power-off, writes failed for 28 s\.$/m);
      assert.match(markdown, /^- Beginning 5 s after the power-on, writes were slow for 2 s, but none failed\.$/m);
      assert.match(markdown, /nodes that are starting can slow down the writes/);
      const timeline = Buffer.from(/base64,([^)]+)/.exec(markdown)?.[1] ?? '', 'base64').toString();
      assert.match(
        timeline,
        />Writes to [^<]+<\/text><rect [^>]+><rect [^>]+#d4a72c"\/><rect [^>]+><[^>]+>failed for 28 s</,
      );
    }
    const { summary } = createReport({ ...measure(probe(() => true)), database: writes }, 'deis', SPEC);
    assert.match(summary, /took no writes for 31 seconds in 2 separate gaps, and lost 0 of 9 rows/);
  });

  it('On own servers it says that services were stopped, also in the timeline', () => {
    const measured = measure(probe((second) => second < 150));
    const { summary, markdown } = createReport(measured, 'deis', { ...SPEC, provider: 'servers' });
    const timeline = Buffer.from(/base64,([^)]+)/.exec(markdown)?.[1] ?? '', 'base64').toString();

    assert.match(summary, /deis-4 were stopped/);
    assert.match(timeline, />stop<.*>start</);
    assert.doesNotMatch(markdown, /power(ed |-)o|DigitalOcean|reserved IP/i);
  });

  it('The drill report says first that a visitor got every answer, and that the one node of the name stayed on', () => {
    const report = createReport(
      measure(
        probe(() => true),
        'shop',
      ),
      'deis',
      SPEC,
    );
    assert.deepEqual([report.keptAnswering, report.livingRouters.answeredByAnother], [true, 99]);
    const [, summary, name] = report.markdown.split('\n\n');
    assert.equal(summary, '**shop kept answering while deis-2 and deis-4 were powered off.**');
    assert.match(
      name ?? '',
      /points only to deis-3, which stayed on\. While that node is off, no visitor gets an answer\./,
    );
    assert.match(report.markdown, /Powered-off droplets are still billed\./);
  });

  it('The drill report says why visitors got no answer, and what would help', () => {
    const measured = measure(
      probe((second) => second < 100),
      'shop',
    );
    const reportOf = (addresses: string[], isManaged = false, more: Partial<DrillMeasurement> = {}): string =>
      createReport({ ...measured, visited: { ...measured.visited, addresses, isManaged }, ...more }, 'deis', SPEC)
        .markdown;

    assert.match(reportOf([OFF]), /points only to deis-2, which was off\.\n\n.*would help.*Configure Platform/);
    assert.match(reportOf([OFF, ON]), /deis-2 was off, and a browser waits .*\n\n.*Remove the address of a lost node/);
    assert.match(
      reportOf([OFF, ON], true, { nameChanges: [{ at: OFF_AT + 80_000, addresses: [ON] }] }),
      /80 s after the power-off, the name pointed to deis-3\.\n\n.*only while the Clusters view is open/,
    );
    assert.match(reportOf([]), /for 200 seconds, because shop\.example\.com does not resolve.*Run Check DNS/s);
    assert.match(reportOf(['198.51.100.1']), /198\.51\.100\.1 \(outside of this cluster\).*Run Check DNS/s);
    const processesOn = (...nodes: number[]): Partial<DrillMeasurement> => ({
      placement: {
        ...measured.placement,
        before: nodes.map((node, i) => unit(`shop_v2.cmd.${i + 1}.service`, node)),
      },
    });
    assert.match(reportOf([ON], false, processesOn(2, 4)), /no process on a node that stayed on/);
    assert.doesNotMatch(reportOf([ON], false, processesOn(2, 3)), /no process/);
  });

  it('The drill report does not call it a recovery when every other request still fails', () => {
    const everyOther = probe((second) => second < 100 || second > 240 || second % 2 === 1);
    assert.equal(createReport(measure(everyOther, 'shop'), 'deis', SPEC).parts[0]?.recoveredAfterSeconds, null);
  });

  it('The drill report begins with one sentence that gives the seconds without an answer', () => {
    const report = createReport(
      measure(
        probe((second) => second < 110 || second >= 133),
        'shop',
      ),
      'deis',
      SPEC,
    );
    assert.equal(report.keptAnswering, false);
    assert.match(
      report.summary,
      /^Visitors got no answer from shop for 23 seconds after deis-2 and deis-4 were powered off\.$/,
    );
    assert.match(
      report.markdown,
      /As a visitor \| 200 \| 23 \| 23 s .*surviving routers \| 200 \| 0 .*happened to 99 /s,
    );
  });

  it('The verdict adds up several outages', () => {
    const web = probe((second) => second < 110 || (second >= 180 && second < 210) || second >= 250);
    assert.match(createReport(measure(web, 'shop'), 'deis', SPEC).summary, /for 110 seconds in total/);
  });

  it('The drill report does not blame the power-off for requests that had failed before', () => {
    const flaky = probe((second) => second < 50 || second > 52);
    const { keptAnswering, parts, markdown } = createReport(measure(flaky, 'shop'), 'deis', SPEC);
    assert.deepEqual([keptAnswering, parts[0]?.failed, parts[0]?.gaps], [true, 0, []]);
    assert.match(markdown, /Before the power-off, 3 of 100 requests to `http:\/\/shop\.example\.com\/` failed\./);
  });

  it('The drill report says how long was not measured because this computer was asleep or offline', () => {
    const asleep = probe(() => true).map((sample, i) =>
      i >= 120 && i < 150 ? { ...sample, isAnswered: false, isUnmeasured: true as const } : sample,
    );
    const { keptAnswering, summary, notMeasuredSeconds } = createReport(measure(asleep, 'shop'), 'deis', SPEC);
    assert.deepEqual([keptAnswering, notMeasuredSeconds], [true, 30]);
    assert.match(summary, /kept answering .*, not counting 30 seconds in which this computer was asleep/);
  });

  it('The drill report names the error page that counts as an answer, because the app always gives it', () => {
    const measured = measure(
      probe(() => true),
      'api',
    );
    const target = { ...measured.target, status: 404 };
    assert.match(
      createReport({ ...measured, target }, 'deis', SPEC).markdown,
      /a failure, except for status 404, which/,
    );
  });

  it('The drill report says at the top how fast the time of a practice cloud runs', () => {
    const methodAt = (speed: number): string =>
      createReport(measure(probe(() => true)), 'deis', PRACTICE_SPEC, speed).markdown.split('\n\n')[1] ?? '';
    assert.match(methodAt(1), /^_Simulated time: .* on its own clock, which runs as fast as real time\./);
    assert.match(methodAt(60), /on its own clock, which runs at up to 60 times the speed of real time\./);
  });

  it('The drill report names each part, each move with its time, and what could not move', () => {
    const { parts, moved, notMoved, markdown } = createReport(measure(probe(() => true)), 'deis', PRACTICE_SPEC);
    assert.deepEqual(
      parts.map(({ part, failed, recoveredAfterSeconds }) => [part, failed, recoveredAfterSeconds]),
      [
        ['web', 0, 0],
        ['controller', 60, 61],
        ['etcd', 0, 0],
      ],
    );
    assert.deepEqual(moved, [{ unit: 'deis-controller.service', from: 'deis-4', to: 'deis-3', afterSeconds: 41 }]);
    assert.deepEqual(notMoved, ['deis-router@2.service']);
    assert.match(markdown, /No app is deployed/);
    assert.match(markdown, /\| `deis-controller` \| deis-4 \| deis-3 \| 41 s \|/);
  });

  it('The drill report says when the routers had recovered, beside an app that kept answering', () => {
    const web = probe(() => true);
    const { parts, markdown } = createReport(measure(web, 'shop'), 'deis', SPEC);
    assert.deepEqual(
      parts.map(({ part, recoveredAfterSeconds }) => [part, recoveredAfterSeconds]),
      [
        ['web', 0],
        ['routers', 40],
        ['controller', 61],
        ['etcd', 0],
      ],
    );
    assert.match(markdown, /\| Health of the routers \| 200 \| 38 \| 38 s \| 40 s \|/);
  });

  it("The drill report says whether all of the platform's data is replicated, or how much of it", () => {
    const reportWith = (replicatedPercent: number | null): string =>
      createReport({ ...measure(probe(() => true)), data: { replicatedPercent, afterSeconds: 900 } }, 'deis', SPEC)
        .markdown;
    assert.match(reportWith(100), /All of the platform's data is fully replicated\./);
    assert.match(
      reportWith(83),
      /Only 83% of the platform's data was fully replicated 15 min after the power-on\. Wait/,
    );
    assert.match(reportWith(null), /Ceph, the platform's storage, did not answer 15 min after the power-on/);
    assert.doesNotMatch(createReport(measure(probe(() => true)), 'deis', SPEC).markdown, /Ceph|replicated/);
  });

  it('The drill report has a timeline as an image that VS Code shows: a data URI with valid XML', () => {
    const { markdown } = createReport(
      measure(
        probe(() => true),
        'shop',
      ),
      'deis',
      SPEC,
    );
    const [, data = ''] = /!\[[^\]]+\]\(data:image\/svg\+xml;base64,([A-Za-z0-9+/=]+)\)/.exec(markdown) ?? [];
    const svg = Buffer.from(data, 'base64').toString();
    assert.match(svg, /^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg".*deis-2 and deis-4 off for 1 min 40 s.*<\/svg>$/);
    assert.doesNotMatch(svg, /NaN|undefined/);
  });

  it('The numbers of a drill report agree with each other, whatever was measured', () => {
    const sample = fc.record({
      // Crowded around the power-off, the power-on and the end, where requests are on their way.
      sentAt: fc
        .tuple(
          fc.constantFrom(OFF_AT, 150_000, 200_000, 300_000),
          fc.constantFrom(1, 30, 3000),
          fc.integer({ min: -9, max: 9 }),
        )
        .map(([near, step, steps]) => near + step * steps),
      tookMs: fc.constantFrom(0, 20, 10_000),
      kind: fc.constantFrom('answered', 'answered', 'failed', 'failed', 'unmeasured'),
    });
    const samples = fc.array(
      sample.map(({ sentAt, tookMs, kind }): Sample => ({
        sentAt,
        endedAt: sentAt + tookMs,
        isAnswered: kind === 'answered',
        ...(kind === 'unmeasured' ? { isUnmeasured: true } : {}),
      })),
      { maxLength: 30, size: 'max' },
    );
    const measured = measure([], 'shop');
    fc.assert(
      fc.property(samples, (web) => {
        const { parts, keptAnswering, summary, markdown } = createReport(
          { ...measured, samples: { web, livingRouters: web, routers: [], controller: [], etcd: [] } },
          'deis',
          SPEC,
        );
        assert.ok(parts[0] !== undefined);
        const { requests, failed, gaps, longestGapSeconds: longest, recoveredAfterSeconds: recovered } = parts[0];
        const [, ...cells] = /As a visitor \| (\d+) \| (\d+) \| (.+) \| (.+) \|/.exec(markdown) ?? [];
        const [, , gap = '', again = ''] = cells;

        assert.deepEqual(cells.slice(0, 2).map(Number), [requests, failed]);
        assert.equal(keptAnswering, requests > 0 && failed === 0);
        assert.equal(summary.includes('kept answering'), keptAnswering);
        assert.equal(again === 'did not stop', keptAnswering);
        assert.deepEqual([longest > 0, gaps.length > 0, gap !== 'none'], Array(3).fill(failed > 0));
        assert.ok(gaps.length <= failed && failed <= requests);
        assert.ok(gaps.every(({ from, to }) => from >= 0 && (to ?? 200) >= from));
        // Each of the three numbers is rounded to a tenth.
        assert.ok(longest <= Math.max(0, ...gaps.map(({ from, to }) => (to ?? 200) - from + 0.21)));
        assert.ok(!summary.includes(' 0 s') && gap !== '0 s' && !again.startsWith('0 s'));
        if (failed === 0) return;
        const [, total = '1'] =
          /^Visitors got no answer from shop for (?:(\d+)|less than a) second[^.]*\.$/.exec(summary) ??
          assert.fail(summary);
        assert.ok(Number(total) >= longest - 0.6 && Number(total) <= gaps.length * (longest + 0.1) + 1, summary);
        assert.ok(again.includes('the power-on') || (recovered !== null && longest <= recovered && recovered <= 100));
      }),
      { seed: 2016, numRuns: 500 },
    );
  });

  it('The verdict and the table round a gap to the same number', () => {
    const web = probe((second) => second < 110 || second >= 138).map((sample, second) =>
      second === 138 ? { ...sample, sentAt: 138_470 } : sample,
    );
    const { summary, markdown } = createReport(measure(web, 'shop'), 'deis', SPEC);

    assert.match(summary, /for 29 seconds/);
    assert.match(markdown, /As a visitor \| 200 \| 28 \| 29 s/);
  });

  it('A fault drill reads the start time of a unit only in UTC', () => {
    assert.equal(
      parseStartTime('ActiveEnterTimestamp=Mon 2016-12-05 08:43:56 UTC\n'),
      Date.UTC(2016, 11, 5, 8, 43, 56),
    );
    assert.equal(parseStartTime('ActiveEnterTimestamp=Mon 2016-12-05 08:43:56 CET\n'), undefined);
    assert.equal(parseStartTime('ActiveEnterTimestamp=\n'), undefined);
  });
});
