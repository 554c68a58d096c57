/** The traces are what real programs have printed. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { foldFrames, foldFramesIn, withoutFrames } from '../../../src/core/parse/foldFrames';

const read = (name: string): string[] =>
  readFileSync(`test/fixtures/failures/processes/${name}.txt`, 'utf8').split('\n');

describe('A folded stack trace', () => {
  for (const [name, expected] of Object.entries({
    'spring-refused':
      /BeanCreationException[^]*left out[^]*Shop\.java:5[^]*Orders\.java:7[^]*Connection to localhost:1 refused[^]*Caused by: java\.net/,
    'python-chained': /left out\)\n[^]*json\.loads[^]*JSONDecodeError: [^]*RuntimeError: The settings/,
    'go-deep': /^panic: [^]*main\.go:3 [^]*\(11 frames are left out\)/,
    'ruby-library': /JSON::ParserError[^]*lib\/shop\.rb:3[^]*left out/,
    'rust-backtrace': /JWT_SECRET must be set[^]*left out\)\nnote: /,
    'node-require': /Error[^]*left out/,
  }))
    it(`of ${name} keeps its errors and the app's own frames`, () => {
      const lines = read(name);
      const folded = foldFramesIn(lines);
      assert.match(folded.join('\n'), expected);
      assert.ok(folded.length < lines.length);
      assert.deepEqual(
        withoutFrames(lines).filter((line) => !folded.includes(line)),
        [],
      );
    });

  it('is the same if two processes print at once', () => {
    const texts = read('spring-refused');
    const mixed = texts.flatMap((text) => ['web.1', 'web.2'].map((process) => ({ process, text })));
    const ofSecond = foldFrames(mixed).filter(({ process }) => process === 'web.2');
    assert.deepEqual(
      ofSecond.map(({ text }) => text),
      foldFramesIn(texts),
    );
  });

  it('leaves other indented lines alone', () => {
    const lines = [...read('spring-description'), 'SELECT *', '    from orders', ...Array<string>(9).fill('  1: 2,')];
    assert.deepEqual(foldFramesIn(lines), lines);
  });

  it('can lose all its frames, for the last lines of a message', () => {
    assert.deepEqual(withoutFrames(read('php-library')).filter(Boolean).slice(1), [
      'Stack trace:',
      '  thrown in /app/vendor/acme/db/Db.php on line 4',
    ]);
  });
});
