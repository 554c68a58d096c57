import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import timers, { setImmediate } from 'node:timers/promises';
import { sendOwnLogs } from '../../../src/agent/apps/logs/ownLogs';
import { LABEL } from '../../../src/agent/docker/containers';
import { transport } from '../../../src/agent/system/http';
import { LogCollector } from '../../../src/agent/traffic/logCollector';
import { LossWatch } from '../../../src/agent/traffic/lossWatch';
import { TrafficStore } from '../../../src/agent/traffic/trafficStore';
import { DAY, HOUR, MB, MINUTE, SECOND } from '../../../src/core/model/measures';
import { describeGaps, type LogPeriod } from '../../../src/core/model/apps/traffic';
import { logTime } from '../../../src/core/parse/appLog';
import { LIMITS } from '../../../src/protocol/rules';
import { lineAt, MIDNIGHT, openStore, recordOf } from './fakes/trafficStore';

const NOW = MIDNIGHT + 12 * HOUR;
const PART = 16_384;

function frame(source: number, ...parts: (string | Buffer)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const header = Buffer.of(source, 0, 0, 0, 0, 0, 0, 0);
  header.writeUInt32BE(body.length, 4);
  return Buffer.concat([header, body]);
}

/** As Docker sends an output that was printed at one moment. */
function framesOf(at: number, output: string, source = 1): Buffer[] {
  const bytes = Buffer.from(output);
  return Array.from({ length: Math.ceil(bytes.length / PART) }, (_, index) =>
    frame(source, `${logTime(at)} `, bytes.subarray(index * PART, (index + 1) * PART)),
  );
}

const processOf = (Id: string, createdAt: number, release: string, frames: Buffer[]) => ({
  Id,
  Created: createdAt / SECOND,
  State: 'exited',
  Status: '',
  Labels: { [LABEL.app]: 'shop', [LABEL.type]: 'web', [LABEL.version]: '2', [LABEL.generation]: `${release}-0` },
  frames,
});

function withDocker(t: TestContext, processes: ReturnType<typeof processOf>[]) {
  t.mock.timers.enable({ apis: ['Date'], now: NOW });
  const { mock } = t.mock.method(timers, 'setTimeout', async () => undefined);
  syncBuiltinESMExports();
  t.after(() => (mock.restore(), syncBuiltinESMExports()));
  const replies: Readable[] = [];
  t.mock.method(transport, 'send', async (_: unknown, path: string) => {
    const { frames } = processes.find(({ Id }) => path.includes(`/${Id}/logs`)) ?? {};
    const bytes = Buffer.concat(
      frames ?? [Buffer.from(JSON.stringify(processes.map((each) => ({ ...each, frames: 0 }))))],
    );
    // The chunks end in the middle of frames.
    const chunks = Array.from({ length: bytes.length / 9_999 + 1 }, (_, at) =>
      bytes.subarray(at * 9_999, (at + 1) * 9_999),
    );
    replies.push(Object.assign(Readable.from(chunks), { statusCode: 200 }));
    return replies.at(-1);
  });
  const opened = openStore(t, 'shop', ...Array.from({ length: 99 }, (_, index) => `app${index}`));
  return {
    ...opened,
    async collect() {
      await new LogCollector(opened.store, `${opened.root}/positions.json`).run();
      do await setImmediate();
      while (replies.some(({ destroyed }) => !destroyed));
      await setImmediate();
    },
    async readLive() {
      const texts: unknown[] = [];
      const agent = { traffic: opened.store, incidents: { list: [] } };
      const send = async (line?: { text: string }) => void texts.push(line?.text);
      await sendOwnLogs(agent as never, { app: 'shop' }, new AbortController().signal, send);
      return texts;
    },
    /** What a search for a text that no line has says about the period. */
    explain: async (period: Partial<LogPeriod>) =>
      describeGaps(
        (await opened.find('shop', { since: MIDNIGHT, until: NOW, ...period, text: 'no such text' })).gaps,
      ).join(),
  };
}

const withOutput = (t: TestContext, ...frames: Buffer[][]) =>
  withDocker(t, [processOf('a', MIDNIGHT, 'failed', frames.flat())]);

describe('The output of a process', () => {
  it('keeps long lines whole, although Docker cuts them and stderr comes between', async (t) => {
    const cyrillic = `{"id":17,"text":"${'я'.repeat(21_000)}","error":"late"}`;
    const equal = 'A'.repeat(80_000);
    const [first = assert.fail(), ...others] = framesOf(MIDNIGHT + 1, `${cyrillic}\r\n`);
    const between = framesOf(MIDNIGHT + 2, 'between\n', 2);
    const rest = [framesOf(MIDNIGHT + 3, `${equal}\n`), framesOf(MIDNIGHT + 4, 'no end')];
    const { collect, search, readLive } = withOutput(t, [first], between, others, ...rest);
    await collect();
    assert.deepEqual(await search('shop'), [cyrillic, 'between', equal, 'no end']);
    assert.deepEqual(await search('shop', { text: '"id":17' }), [cyrillic]);
    assert.deepEqual(await readLive(), ['between', cyrillic, equal, 'no end']);
  });

  const TRACE = ['Traceback (most recent call last):', '  File "/worker.py", line 6, in <module>', "KeyError: 'price'"];

  for (const text of ['Traceback', 'v2: KeyError'])
    it(`keeps a trace on stderr together while stdout goes on, in a search for ${text}`, async (t) => {
      const frames = TRACE.flatMap((line, index) => [
        framesOf(MIDNIGHT + 2 * index, `${line}\n`, 2),
        framesOf(MIDNIGHT + 2 * index + 1, 'GET / 200\n'),
      ]);
      const { collect, search } = withOutput(t, ...frames);
      await collect();
      assert.deepEqual(await search('shop', { text }), TRACE);
    });

  it('is found with its trace in a file of version 0.6.0', async (t) => {
    const { open, search } = withOutput(t);
    const { folder } = open('shop');
    const lines = TRACE.map((line, index) => `${logTime(MIDNIGHT + index)} web.1 v2: ${line}\n`);
    fs.mkdirSync(folder, { recursive: true });
    fs.writeFileSync(`${folder}/2026-03-14T00.1.log`, lines.join(''));
    assert.deepEqual(await search('shop', { text: 'KeyError' }), TRACE);
  });

  it('is split beyond the limit, and loses no letter, also if it is stored twice', async (t) => {
    const { collect, search } = withOutput(t, framesOf(MIDNIGHT + 1, `${'A'.repeat(3 * LIMITS.logLineLength)}\n`));
    await collect();
    await collect();
    const lengths = (await search('shop')).map(({ length }) => length);
    assert.deepEqual(lengths, [16 * PART, 16 * PART, 3 * LIMITS.logLineLength - 32 * PART]);
  });

  it("is not shown under a new app with its app's name, whatever the clocks say", async (t) => {
    const createdAt = MIDNIGHT + HOUR;
    const { collect, search, readLive, state } = withDocker(t, [
      processOf('a', MIDNIGHT, `of${MIDNIGHT}`, framesOf(NOW - 3, 'destroyed\n')),
      processOf('b', createdAt - MINUTE, `of${createdAt}`, framesOf(NOW - 2, 'on a slow clock\n')),
      processOf('c', createdAt + MINUTE, 'failed', framesOf(NOW - 1, 'of a failed release\n')),
    ]);
    state.apps = [recordOf('shop', createdAt)];
    await collect();
    for (const texts of [await search('shop'), await readLive()])
      assert.deepEqual(texts, ['on a slow clock', 'of a failed release']);
  });
});

describe('A search says that lines may be missing', () => {
  it("in a period that was trimmed, also after the agent's restart, but not in a later one", async (t) => {
    const { open, explain, view, root } = withOutput(t);
    open('shop').log.append([lineAt(MIDNIGHT + HOUR, "last night's error")]);
    assert.equal(await explain({}), '');
    for (let file = 0; file < 6; file++)
      open('shop').log.append([lineAt(MIDNIGHT + (3 + file) * HOUR, 'x'.repeat(MB))]);

    const night = { since: MIDNIGHT, until: MIDNIGHT + 2 * HOUR };
    assert.match(await explain(night), /between 2026-03-14 01:00 and 2026-03-14 02:00 UTC, because the log outgrew/);
    assert.equal(new TrafficStore(view as never, root).find('shop')?.gaps.within(night).length, 1);
    assert.equal(await explain({ since: MIDNIGHT + 8 * HOUR }), '');
  });

  it('in a period that has expired', async (t) => {
    const { explain } = withOutput(t);
    assert.match(
      await explain({ since: NOW - 9 * DAY }),
      /and 2026-03-07 00:00 UTC, because lines are kept for 7 days/,
    );
    assert.equal(await explain({ since: NOW - 7 * DAY }), '');
  });

  it('during a flood', async (t) => {
    const { collect, explain } = withOutput(
      t,
      Array(9_000)
        .fill(framesOf(NOW - SECOND, 'x\n'))
        .flat(),
    );
    await collect();
    assert.match(await explain({}), /printed faster/);
  });

  it('in the middle of the time in which the disk was full', async (t) => {
    const { open, explain } = withOutput(t);
    const { mock } = t.mock.method(fs, 'statfsSync', () => ({ bavail: 1, bsize: MB }));
    syncBuiltinESMExports();
    assert.throws(() => open('shop').log.append([lineAt(MIDNIGHT, 'lost')]));
    mock.restore();
    assert.match(await explain({ since: MIDNIGHT + HOUR, until: MIDNIGHT + 2 * HOUR }), /disk was nearly full/);
  });

  it("after an entry that Docker can't read, and so does the live log", async (t) => {
    const error = frame(3, 'Error grabbing logs: unexpected EOF\n');
    const { collect, explain, readLive } = withOutput(t, framesOf(MIDNIGHT + HOUR, 'last\n'), [error]);
    await collect();
    assert.match(await explain({ since: NOW - HOUR }), /Docker can't read.*deis ps:restart/);
    assert.equal(await explain({ until: MIDNIGHT + HOUR }), '');
    assert.match((await readLive()).join(), /^last,\[deis\] Lines are missing/);
  });

  it('before a node left the cluster, and around a sudden stop but no other', async (t) => {
    const { view, store, root, explain } = withOutput(t);
    const sign = `${root}/running`;
    const start = () => {
      const watch = new LossWatch(view as never, store, sign);
      watch.run();
      return watch;
    };
    start().stop();
    start();
    assert.equal(await explain({}), '');
    fs.utimesSync(sign, new Date(NOW - HOUR), new Date(NOW - HOUR));
    const watch = start();
    assert.match(await explain({}), /^[^,]*10:59 and 2026-03-14 12:00 UTC, because a node or its agent stopped/);

    view.known.members = view.known.members.map((member) => ({ ...member, id: 'its successor' }));
    watch.run();
    assert.match(await explain({ until: MIDNIGHT + HOUR }), /a node has left the cluster/);
  });
});
