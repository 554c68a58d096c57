import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseEnvFile } from '../../../../src/core/parse/envFile';

function read(text: string): Record<string, string> | string {
  const parsed = parseEnvFile(text);
  return 'problem' in parsed ? parsed.problem : Object.fromEntries(parsed.values);
}

describe('an .env file', () => {
  it('comments, quotes and several lines are read as Compose, dotenv and shells read them', () => {
    for (const [line, value] of [
      ['A=4 # one per core', '4'],
      ['A="Corner Shop" # title', 'Corner Shop'],
      ["A='Corner Shop'# title", 'Corner Shop'],
      ['A="a # b" # say "c"', 'a # b'],
      ['A=a#b', 'a#b'],
      ['A=#fff', '#fff'],
      ['A = #fff', '#fff'],
      ['  export A = two words  ', 'two words'],
      ['A: http://a/?b=c', 'http://a/?b=c'],
      ['A={"a": "b"}', '{"a": "b"}'],
      ['A=`a "b" #c`', 'a "b" #c'],
      ['A={"room": "orders #5"} # chat', '{"room": "orders #5"}'],
      ['A=5" disk # or 3"', '5" disk'],
      [`export A='Ada'\\''s shop'`, "Ada's shop"],
      [`A='Ada'"'"'s'`, "Ada's"],
      ['A="{\\"a\\": 1}"', '{"a": 1}'],
      ['A="a\\tb\\n\\\\n\\q\\0123\\$"', 'a\tb\n\\n\\qS$'],
      ["A='a\\tb\\'c\\\\'", "a\\tb'c\\\\"],
      ['A=a\\tb', 'a\\tb'],
      ['A="one\n# two\nC=three"', 'one\n# two\nC=three'],
      ['A=', ''],
      ['A=""', ''],
      ['A=1\nA=2', '2'],
    ] as const) {
      assert.deepEqual(read(`# C=it's off\n${line}\nexported=1`), { A: value, exported: '1' }, line);
    }
  });

  it('$ is never expanded', () => {
    assert.deepEqual(read('A=1\nB=$A\nC="${A:-2} $$"'), { A: '1', B: '$A', C: '${A:-2} $$' });
  });

  it('a comment after a tab or in place of the value is no part of the value', () => {
    assert.deepEqual(read('A=1\t# one\nB= # fill in\nC=   #'), { A: '1', B: '', C: '' });
  });

  it('the kind of line ends changes nothing', () => {
    for (const end of ['\r\n', '\r']) {
      assert.deepEqual(read(`A=1 # one${end}B="2"${end}`), { A: '1', B: '2' });
    }
  });

  it('a wrong line is named by its number, and not shown', () => {
    for (const [text, problem] of [
      ['A="1\n2"\nhunter2', /^Line 3 has no "="/],
      ['A=1\r\nB="hunter2\r\nC=3', /^Line 2 has a quote that is not closed/],
      ['A="say"hunter2=="', /^Line 1 has text after the closing quote/],
      ['A=1\n\0B\0=\0hunter2', /^Line 2 .*UTF-16/],
      ['A="say "hunter2""', /^Line 1 has text after the closing quote/],
      [`A=${'hunter2'.repeat(200_000)}`, /the limit is 1000000/],
    ] as const) {
      const answer = JSON.stringify(read(text));
      assert.match(JSON.parse(answer) as string, problem);
      assert.ok(!answer.includes('hunter2'));
    }
  });
});
