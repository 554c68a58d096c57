import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { answerSearch } from '../../../src/agent/traffic/searchFiles';
import { HOUR, SECOND } from '../../../src/core/model/measures';
import { parseLog } from '../../../src/core/parse/appLog';
import { lineAt, MIDNIGHT, openStore } from './fakes/trafficStore';

/** The lines are printed a millisecond apart. */
function withLog(t: TestContext, texts: readonly string[], start = MIDNIGHT) {
  const opened = openStore(t, 'shop');
  opened.open('shop').log.append(texts.map((text, index) => lineAt(start + index, text)));
  return { ...opened, searchFor: (text: string, lines = 1_000) => opened.search('shop', { text, lines }) };
}

describe('A search of the kept log', () => {
  it('matches what the document shows, also in the files of version 0.5.0', async (t) => {
    const { open, search } = openStore(t, 'shop');
    const texts = ['POST /basket \x1b[31m502\x1b[0m', 'ΟΔΟΣΑ \x1b[', 'order=\x1b]8;;link\x0788\r12'];
    mkdirSync(open('shop').folder, { recursive: true });
    const stored = texts.map((text, index) => `2026-03-14T00:00:0${index}.777123456Z web.1 v2: ${text}\n`);
    writeFileSync(`${open('shop').folder}/2026-03-14T00.1773446400000.log`, stored.join(''));

    const hits = { '/BASKET 502': 0, οδος: 1, '00:00:01Z web.1 v2': 1, 'order=8812': 2 };
    for (const [text, index] of Object.entries(hits)) assert.deepEqual(await search('shop', { text }), [texts[index]]);
    for (const text of ['31m', '777123', 'link', '502 ']) assert.deepEqual(await search('shop', { text }), [], text);
  });

  it('gives an answer that an agent of version 5 can read', async (t) => {
    const { open } = withLog(t, ['TypeError: no', '    at total (cart.js:2)']);
    let answer = '';
    const filter = { since: 0, until: 4e12, text: 'TypeError', lines: 9 };
    for await (const text of answerSearch(open('shop'), filter, new AbortController().signal)) answer += text;
    assert.deepEqual(parseLog(answer), [lineAt(MIDNIGHT, 'TypeError: no')]);
  });

  const TRACES = {
    'Node.js': `TypeError: boom\n\x1b[90m    at total (/app/cart.js:2:21)\x1b[39m\n    at async run (/app/a.js:9:3) {\n  code: 'E'\n}`,
    Python: `ERROR in app: Exception on /cart [GET]\nTraceback (most recent call last):\n  File "a.py", line 2, in total\n    return a[0]\nKeyError: 0\n\nDuring handling of the above exception, another exception occurred:\n\nTraceback (most recent call last):\n  File "a.py", line 4, in run\npsycopg.errors.UndefinedTable: boom`,
    Java: `ERROR Request failed\njava.lang.IllegalStateException: boom\n\tat a.Cart.total(Cart.java:2)\nCaused by: java.io.IOException\n\t... 5 more`,
    Go: `panic: boom\n\ngoroutine 1 [running]:\nmain.(*Cart).total(0x0)\n\t/app/main.go:12 +0x1d\ncreated by main.run in goroutine 1\n\t/app/main.go:7 +0x2`,
    Rails: `NoMethodError (boom):\n  \napp/models/cart.rb:5:in 'Cart#total'\napp/controllers/a.rb:3:in \`show'`,
    PHP: `PHP Fatal error:  Uncaught Exception: boom\nStack trace:\n#0 /app/a.php(3): total()\n#1 {main}\n  thrown in /app/a.php on line 2`,
  };
  for (const [language, trace] of Object.entries(TRACES))
    it(`brings a whole stack trace of ${language} for its message or a frame, and nothing else`, async (t) => {
      const lines = trace.split('\n');
      const { searchFor } = withLog(t, ['GET / 200', ...lines, 'Ready', ' GET /next 200']);
      const expected = lines.filter((line) => line.trim() !== '');
      for (const text of ['boom', 'total']) assert.deepEqual(await searchFor(text, 1), expected);
      assert.deepEqual(await searchFor('GET / '), ['GET / 200']);
      assert.deepEqual(await searchFor('ready'), ['Ready']);
    });

  it('keeps to the process and the moment of a trace, also across two files', async (t) => {
    const { open, search } = openStore(t, 'shop');
    const at = MIDNIGHT + HOUR;
    open('shop').log.append([
      lineAt(at - 2, 'Error: boom'),
      lineAt(at - 1, '    at other (b.js:1)', 'web.2'),
      lineAt(at + 1, '    at total (a.js:1)'),
      lineAt(at + 9 * SECOND, '    later'),
    ]);
    for (const text of ['boom', 'total'])
      assert.deepEqual(await search('shop', { text }), ['Error: boom', '    at total (a.js:1)']);
  });

  it('brings other indented lines only with the line that they follow', async (t) => {
    const texts = ['Started GET /', '  User Load', '  Cart Load'];
    const { searchFor } = withLog(t, texts);
    assert.deepEqual(await searchFor('started'), texts);
    assert.deepEqual(await searchFor('cart'), ['  Cart Load']);
  });

  it('counts only matches against its limit, and leaves no part of an earlier trace', async (t) => {
    const trace = (id: number) => ['Traceback (most recent call last):', `  File "${id}.py"`, `KeyError: ${id}`];
    const { find, searchFor } = withLog(t, [1, 2, 3].flatMap(trace));
    assert.deepEqual(await searchFor('KeyError', 2), [2, 3].flatMap(trace));
    const isTruncated = async (lines: number) => (await find('shop', { text: 'KeyError', lines })).isTruncated;
    assert.deepEqual([await isTruncated(2), await isTruncated(3)], [true, false]);
  });
});
