import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { describe, it } from 'node:test';
import pLimit from 'p-limit';
import { readUnpacked } from '../../../src/agent/deploy/archive';
import { CALLS, encodeRequest, STREAMS, VERSION } from '../../../src/protocol';
import { parseRequest } from '../../../src/agent/daemon/requests';
import { splitRequest } from '../../../src/agent/daemon/socketServer';
import { readAll } from '../../../src/agent/system/http';
import { lines } from '../../../src/agent/system/lines';
import { runUnlessAborted } from '../../../src/agent/system/queue';

const byteByByte = (data: string | Buffer): Readable =>
  Readable.from([...Buffer.from(data)].map((byte) => Buffer.of(byte)));

async function all(texts: AsyncIterable<string>): Promise<string[]> {
  const found: string[] = [];
  for await (const text of texts) found.push(text);
  return found;
}

describe('A request to the agent', () => {
  it('keeps any text in a config value', () => {
    const input = { app: 'shop', values: { A: 'é😀\n{{x}} $y', B: null } };
    assert.deepEqual(parseRequest(encodeRequest('setConfig', input), STREAMS).input, input);
  });

  for (const value of ['secret\0', 'secret\uD83D', 'secret'.repeat(6_000)])
    it(`is refused without showing the value ${JSON.stringify(value.slice(0, 8))}`, () => {
      const line = encodeRequest('setConfig', { app: 'shop', values: { A: value } });
      assert.throws(() => parseRequest(line, STREAMS), { code: 'invalidInput', message: /^A (?!.*secret)/ });
    });

  for (const domain of [
    'a.test }',
    'a.test\nbind :22',
    '-m',
    '*.test',
    'a*.a.test',
    '*.*.a.test',
    '*.a.test }',
    'a..test',
    '10.0.0.1',
  ])
    it(`is refused for the domain ${JSON.stringify(domain)}`, () => {
      assert.throws(() => parseRequest(encodeRequest('addDomain', { app: 'shop', domain }), CALLS), {
        code: 'invalidInput',
      });
    });

  it('says which side is too old; status is served to both', () => {
    const line = (name: string, version: number, oldestAgent: number) =>
      JSON.stringify({ name, version, oldestAgent, input: {} });
    assert.throws(() => parseRequest(line('leave', 2, 1), CALLS), /Update the extension/);
    assert.throws(() => parseRequest(line('disableHttps', 9, 1), CALLS), /Update the extension/);
    assert.equal(parseRequest(line('apps', 3, 1), CALLS).name, 'apps');
    assert.throws(() => parseRequest(line('apps', 99, VERSION + 1), CALLS), {
      code: 'incompatible',
      message: /agent is too old/,
    });
    assert.throws(() => parseRequest(line('toString', 99, 1), CALLS), { code: 'incompatible' });
    assert.equal(parseRequest(line('status', 0, VERSION + 1), CALLS).name, 'status');
  });

  it('is parted from its archive wherever the chunks end', async () => {
    for (const stream of [byteByByte('é\ntar\n'), Readable.from([Buffer.from('é\ntar\n')])]) {
      const { line, body } = await splitRequest(stream);
      assert.deepEqual([line, (await readAll(body)).toString()], ['é', 'tar\n']);
    }
  });

  it('gives up its place in a queue when it is cancelled', async () => {
    const queue = pLimit(1);
    const cancel = new AbortController();
    let finish = (): void => undefined;
    const first = queue(() => new Promise<void>((resolve) => (finish = resolve)));
    const second = runUnlessAborted(queue, () => assert.fail('ran'), cancel.signal);
    const third = queue(() => Promise.resolve(queue.activeCount + queue.pendingCount));
    cancel.abort();
    await assert.rejects(second, { name: 'AbortError' });
    finish();
    assert.deepEqual([await first.then(() => 'done'), await third], ['done', 1]);
  });
});

describe('What the agent reads', () => {
  it('is split into lines of a limited length', async () => {
    assert.deepEqual(await all(lines(byteByByte('é\r\n\nabcdefg\nend'), 4)), ['é', '', 'abcd', 'efg', 'end']);
  });

  it(
    'is never a file outside the deployed folder',
    { skip: process.platform === 'win32' && 'needs a POSIX system' },
    async (t) => {
      const root = await mkdtemp(path.join(tmpdir(), 'deis-agent-'));
      t.after(() => rm(root, { recursive: true }));
      const folder = path.join(root, 'app');
      await mkdir(folder);
      await writeFile(path.join(root, 'app-secret'), 'secret');
      await writeFile(path.join(folder, 'real'), 'FROM a');
      await symlink('real', path.join(folder, 'Dockerfile'));
      await symlink('../app-secret', path.join(folder, 'Procfile'));
      assert.equal(await readUnpacked(folder, 'Dockerfile'), 'FROM a');
      await assert.rejects(readUnpacked(folder, 'Procfile'), /not a file inside the folder/);
    },
  );
});
