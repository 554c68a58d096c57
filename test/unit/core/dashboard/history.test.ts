import assert from 'node:assert/strict';
import { appendFile, mkdtemp, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { evaluatePeriods, findPeriods, formatShare } from '../../../../src/core/dashboard/availability';
import { findClosestToLimit } from '../../../../src/core/dashboard/closestToLimit';
import { toCsv } from '../../../../src/core/dashboard/csv';
import { HistoryFiles, MAX_FILE_BYTES } from '../../../../src/core/dashboard/historyFile';
import { thin } from '../../../../src/core/dashboard/thin';
import { toLine, type NodeSample, type Sample } from '../../../../src/core/dashboard/sample';
import { removeFolder } from '../../../integration/removeFolder';
import { thirtyDays } from './samples';

const NOW = Date.UTC(2026, 11, 21, 8);
const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;

const node = (change: Partial<NodeSample> = {}): NodeSample => ({
  memoryUsedMb: 400,
  memoryTotalMb: 500,
  swapUsedMb: 1000,
  swapTotalMb: 4000,
  diskUsedMb: 9000,
  diskTotalMb: 18000,
  load: 1,
  ...change,
});
/** A sample some minutes after NOW. `coversMs` is the time since the one before. */
const sample = (minute: number, change: Partial<Sample> = {}): Sample => ({
  at: NOW + minute * MINUTE,
  coversMs: MINUTE,
  nodes: { 'deis-1': node() },
  up: ['router/1'],
  down: [],
  ...change,
});
const DOWN = { up: [], down: ['router/1'] };

describe('The file of a history', () => {
  let files: HistoryFiles;
  before(async () => {
    files = new HistoryFiles(path.join(await mkdtemp(path.join(os.tmpdir(), 'deis-history-')), 'history'));
  });
  after(() => removeFolder(path.dirname(files.folder)));

  it('The history file returns what was written, and nothing for an unknown cluster', async () => {
    const samples = [sample(0, { coversMs: 0 }), sample(1, DOWN), sample(2, { nodes: {} })];
    for (const each of samples) await files.append('deis-a', each);

    assert.deepEqual(await files.read('deis-a', NOW + DAY), samples);
    assert.deepEqual(await files.last('deis-a', NOW + DAY), samples[2]);
    assert.deepEqual(await files.read('deis-none', NOW + DAY), []);
  });

  it('The history file loses only the line that was cut off when VS Code was killed during a write', async () => {
    await files.append('deis-b', sample(0));
    const line = (await readFile(files.fileOf('deis-b'), 'utf8')).trim();
    await appendFile(files.fileOf('deis-b'), `\n${line.slice(0, -9)}`);

    assert.deepEqual(await files.read('deis-b', NOW + DAY), [sample(0)]);

    await files.append('deis-b', sample(1));
    assert.deepEqual(await files.read('deis-b', NOW + DAY), [sample(0), sample(1)]);
  });

  it('The history ignores samples of the future after the clock was set back, and has them again when it is set forward', async () => {
    const samples = [sample(0), sample(1), sample(60)];
    for (const each of samples) await files.append('deis-e', each);
    const now = NOW + 10 * MINUTE;

    await files.compact('deis-e', now);

    assert.deepEqual(await files.read('deis-e', now), samples.slice(0, 2));
    assert.deepEqual(await files.last('deis-e', now), samples[1]);
    assert.deepEqual(await files.read('deis-e', NOW + DAY), samples);
  });

  it('The history file stays below its limit, even if every sample has a new outage', async () => {
    const names = Array.from({ length: 60 }, (_, i) => `app/a-rather-long-name-of-an-app-${i}`);
    const lines = Array.from({ length: 2_500 }, (_, i) =>
      JSON.stringify([(NOW - DAY) / 1000 + i * 30, 30, {}, names.slice(i % 9), names.slice(0, i % 9)]),
    );
    await writeFile(files.fileOf('deis-c'), lines.join('\n'));
    assert.ok((await stat(files.fileOf('deis-c'))).size > MAX_FILE_BYTES);

    await files.compact('deis-c', NOW);

    assert.ok((await stat(files.fileOf('deis-c'))).size < MAX_FILE_BYTES);
    assert.equal((await files.last('deis-c', NOW + DAY))?.at, NOW - DAY + 2_499 * 30_000);
  });

  it('The history file is deleted with its cluster', async () => {
    await files.append('deis-d', sample(0));

    await files.removeOthers(['deis-d']);

    assert.deepEqual(await readdir(files.folder), ['deis-d.history']);
  });
});

describe('Thinning of old samples', () => {
  it('Thinning keeps 30 days of five nodes in less than 1 MB and changes neither availability nor outages', () => {
    const samples = thirtyDays({ now: NOW, hasNights: true });
    const thinned = thin(samples, NOW);

    assert.ok(thinned.map(toLine).join('\n').length < 1_000_000);
    for (const [target, periods] of findPeriods(samples)) {
      const kept = findPeriods(thinned).get(target) ?? [];
      assert.deepEqual(evaluatePeriods(kept, 0, NOW), evaluatePeriods(periods, 0, NOW));
    }
  });

  it('Thinning keeps the highest values and drops samples older than 30 days', () => {
    const high = { nodes: { 'deis-1': node({ diskUsedMb: 17_000 }) } };
    const old = [sample(0), sample(1, high), sample(2)];

    assert.deepEqual(thin(old, NOW + 5 * DAY), [{ ...sample(2, high), coversMs: 3 * MINUTE }]);
    assert.deepEqual(thin(old, NOW + 31 * DAY), []);
  });
});

describe('Availability', () => {
  const evaluate = (...samples: Sample[]): ReturnType<typeof evaluatePeriods> =>
    evaluatePeriods(findPeriods(samples).get('router/1') ?? [], 0, samples.at(-1)?.at ?? 0);

  it('Availability is the share of the measured time, and an outage has a beginning and an end', () => {
    const { share, outages } = evaluate(sample(1), sample(2, DOWN), sample(3, DOWN), sample(4));

    assert.equal(share, 0.5);
    assert.deepEqual(outages, [{ from: NOW + MINUTE, to: NOW + 3 * MINUTE, isStartKnown: true, end: 'known' }]);
  });

  it('Availability does not count the time in which VS Code was closed', () => {
    const reopened = { coversMs: 0 };
    const { share, measuredMs, outages } = evaluate(sample(1), sample(2, DOWN), sample(600, reopened), sample(601));

    assert.equal(measuredMs, 3 * MINUTE);
    assert.equal(share, 2 / 3);
    assert.deepEqual(outages, [{ from: NOW + MINUTE, to: NOW + 2 * MINUTE, isStartKnown: true, end: 'unknown' }]);
  });

  it('Availability shows 100% only without an outage', () => {
    assert.deepEqual([1, 0.99999, 0.5].map(formatShare), ['100%', '99.99%', '50.00%']);
  });
});

describe('The node closest to a limit', () => {
  it('The node closest to a limit has a remedy that fits, once it is needed', () => {
    const full = node({ diskUsedMb: 17_000 });
    const bare = node({ memoryUsedMb: 480, swapUsedMb: 0, swapTotalMb: 0 });
    const busy = node({ memoryUsedMb: 490, swapUsedMb: 3_900 });
    const remedyOf = (worst: NodeSample, hasSwapUnit = true): unknown => {
      const closest = findClosestToLimit({ 'deis-1': node(), 'deis-2': worst }, hasSwapUnit);
      return [closest?.node, closest?.resource, closest?.remedy];
    };

    assert.deepEqual(remedyOf(full), ['deis-2', 'disk', 'removeImages']);
    assert.deepEqual(remedyOf(bare), ['deis-2', 'memory', 'registerSwap']);
    assert.deepEqual(remedyOf(bare, false), ['deis-2', 'memory', 'largerSize'], 'the cluster was created without swap');
    assert.deepEqual(remedyOf(busy), ['deis-2', 'memory', 'largerSize']);
    assert.deepEqual(remedyOf(node({ diskUsedMb: 9_001 })), ['deis-2', 'disk', undefined]);
    assert.equal(findClosestToLimit({}, true), undefined);
  });
});

describe('The exported history', () => {
  it('An exported history opens in spreadsheets as text, whatever a node or app is called', () => {
    const names = ['=HYPERLINK("x")', '+1', '-1', '@a', '\tb', 'a,b', 'Zürich'];
    const csv = toCsv([sample(0, { nodes: { 'deis-1': node() }, up: names.map((name) => `app/${name}`), down: [] })]);
    const lines = csv.split('\r\n');

    assert.ok(csv.startsWith('\uFEFFtime,kind,name,state'));
    assert.equal(lines[1], '2026-12-21T08:00:00.000Z,node,deis-1,up,60,400,500,1000,4000,9000,18000,1');
    assert.deepEqual(
      lines.slice(2, -1).map((line) => line.replace(/^[^,]*,app,(.*),up,60,,,,,,,$/, '$1')),
      [`"'=HYPERLINK(""x"")"`, "'+1", "'-1", "'@a", "'\tb", '"a,b"', 'Zürich'],
    );
  });
});
