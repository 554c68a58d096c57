import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseConfigLines } from '../../../../src/core/parse/envFile';
import { decodeText } from '../../../../src/core/parse/text';
import { configKeyProblem, configValueProblem } from '../../../../src/protocol/rules';

const parse = (text: string, encoding: BufferEncoding = 'utf8') =>
  parseConfigLines({ configKeyProblem, configValueProblem }, decodeText(Buffer.from(text, encoding)));

function problemOf(text: string, encoding?: BufferEncoding): string {
  const parsed = parse(text, encoding);
  return 'problem' in parsed ? parsed.problem : '';
}

describe('The lines that set values', () => {
  it('are refused with the line whose letters are damaged, but without its text', () => {
    for (const [text, line] of [
      ['A=1\r\nSMTP_PASSWORD=Grüße§7\r\n', 2],
      ['# Schlüssel\nKEY="one\nGrün"', 3],
      ['GRÖSSE=1', 1],
    ] as const) {
      assert.match(problemOf(text, 'latin1'), new RegExp(`^Line ${line} has a character that is not UTF-8`));
      assert.doesNotMatch(problemOf(text, 'latin1'), /Gr/i);
    }
    assert.match(problemOf('A=Caf\uFFFD'), /^Line 1 .* already damaged/);
    assert.match(problemOf('\uFEFFA=1\nB=\uD83D', 'utf16le'), /^Line 2 /);
  });

  it('may have such letters where no value gets them', () => {
    assert.deepEqual(parse('# Schlüssel\nA=ü\nA=1 # Größe\n', 'latin1'), { values: { A: '1' } });
    assert.deepEqual(parse('\uFEFFA=Grüße', 'utf16le'), { values: { A: 'Grüße' } });
  });

  it('are refused with the line of a wrong name, and of the quotes that cmd.exe keeps', () => {
    assert.match(problemOf('A=1\n\nB-C=2\n'), /^Line 3: /);
    for (const text of ["'A=b' \r\n", '"A=b" \r\n']) assert.match(problemOf(text), /^Line 1 .*cmd\.exe/);
  });

  it('get a warning if one seems to have two values', () => {
    assert.match(JSON.stringify(parse('A=1 B=2\n')), /"A":"1 B=2".*Line 1 sets only A,/);
    for (const text of ['A="1 B=2"', 'OPTIONS=-Da=b -DC=d', 'DSN=host=db user=me'])
      assert.equal('warnings' in parse(text), false, text);
  });
});
