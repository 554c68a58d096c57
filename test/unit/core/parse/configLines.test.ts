import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseConfigLines } from '../../../../src/core/deploy/env/configLines';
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

  it('arrive as their writer meant them', () => {
    for (const [line, value] of [
      ['A="${APP_NAME} mail"', 'Shop mail'],
      ['A=https://$APP_NAME/${MISSING:-en}', 'https://Shop/en'],
      ['A=1\nA=${A}2', '12'],
      ["A='${APP_NAME} $HOME #1'", '${APP_NAME} $HOME #1'],
      ['A="\\${APP_NAME}"', '${APP_NAME}'],
      ['A="one\\ntwo \\\\bin"', 'one\ntwo \\bin'],
      ['A="^\\d+\\.\\d+$"', '^\\d+\\.\\d+$'],
      ['A="1 B=2"', '1 B=2'],
    ])
      assert.deepEqual(parse(`APP_NAME=Shop\n${line}`), { values: { APP_NAME: 'Shop', A: value } }, line);
  });

  it('keep a value that only looks like a reference, a comment or a second value', () => {
    for (const A of [
      '$2b$10$ABC/def.$',
      '$argon2id$v=19$m=65536,t=3,p=4$SALT$HASH',
      'pa$$word$APP#1',
      'django-insecure-$(x+!$a',
      '${{database.url}}?ssl=true',
      '{"room": "orders #5", "id": 7}',
      '-Da=b -DC=d',
      'Server=db;User ID=sa;',
      'C:\\new\\bin',
    ])
      assert.deepEqual(parse(`A=${A}`), { values: { A } }, A);
  });

  it('are refused with the line and the cure if programs would read them in different ways', () => {
    for (const [line, cure] of [
      ['Mail:Host=hunter2', /Mail__Host/],
      ['A=${hunter2}', /no line above it gives that value/],
      ['A=hunter2:$HOME/bin', /no line above/],
      ['A=hunter2$B\nB=1', /no line above/],
      ['A=${Z:?hunter2}', /no line above/],
      ['A=hunter2 #5', /single quotes/],
      ['A= #fill in hunter2', /single quotes/],
      ["A={'a': 'hunter2 # 5'}", /single quotes/],
      ['A=hunter2 B=2', /its own line/],
      ['A=“hunter2”', /typographic/],
      ['A="C:\\temp\\hunter2"', /control character/],
      ['A="\\bhunter2\\b"', /control character/],
      ['A=\\$2b\\$10\\$hunter2', /a shell would remove/],
      ['export A=hunter2;', /a shell would remove/],
      ['export A=$(cat hunter2)', /only a shell would run/],
      ['export A=`cat hunter2`', /only a shell would run/],
    ] as const) {
      const problem = problemOf(`Z=1\n${line}`);
      assert.match(problem, new RegExp(`^Line 2 .*${cure.source}`), line);
      assert.doesNotMatch(problem, /hunter2/);
    }
  });

  it('do not grow without end through references', () => {
    assert.match(problemOf(`A=12345678\n${'A=$A$A\n'.repeat(60)}`), /^Line \d+/);
  });
});
