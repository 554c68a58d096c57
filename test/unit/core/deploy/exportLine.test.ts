import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it } from 'node:test';
import fc from 'fast-check';
import { parseConfigLines } from '../../../../src/core/deploy/env/configLines';
import { exportLine } from '../../../../src/core/deploy/env/exportLine';
import { configKeyProblem, configValueProblem } from '../../../../src/protocol/rules';

const rules = { configKeyProblem, configValueProblem };
const FOR_ALL = [
  JSON.stringify({ key: '-----BEGIN-----\nab\n' }),
  '-----BEGIN-----\nab=\n-----END-----\n',
  'C:\\new\\\\table',
  ' $HOME ${A} $(>ran) `>ran` "#" ',
  "it's 5$ \\d\n#1!",
  '${{database.host}}',
  'Müller',
  '',
];
const FOR_CONFIG_SET = ["it's `>ran`", "it's $(>ran)", '\'"\nV0=other', 'a\r\n`>ran`', 'C:\\', "a: it's\n$HOME"];
const PARTS = ["'", '"', '`', '\\', '$', '\n', '\r', ' ', '#', 'n', '=', '{', '!', 'é', '`>ran`', '$(>ran)', 'HOME'];

describe('An exported variable', () => {
  const mixed = fc.sample(fc.string({ unit: fc.constantFrom(...PARTS), maxLength: 6 }), { numRuns: 1_000, seed: 1 });
  const all = [...FOR_ALL, ...FOR_CONFIG_SET, ...mixed].map((value, at) => ({
    name: `V${at}`,
    value,
    ...exportLine(rules, `V${at}`, value),
  }));
  const text = all.map(({ line }) => line).join('');

  it('is read back by config:set, and is marked only if no spelling serves all programs', () => {
    assert.deepEqual(parseConfigLines(rules, text), {
      values: Object.fromEntries(all.map(({ name, value }) => [name, value])),
    });
    assert.deepEqual(
      all.slice(0, -mixed.length).map(({ readers }) => readers),
      [...FOR_ALL.map(() => 'all'), ...FOR_CONFIG_SET.map(() => 'configSet')],
    );
  });

  const print = [process.execPath, '--print', 'JSON.stringify(process.env)'];
  const source = ['-c', 'set -a; . ./values.env; exec "$@"', '-', ...print];
  const readers = { sh: source, bash: source, [process.execPath]: ['--env-file=values.env', ...print.slice(1)] };
  for (const [program, words] of Object.entries(readers)) {
    const skip = process.platform === 'win32' && words === source && 'needs a POSIX system';
    it(`is read the same by ${path.basename(program)}, which runs nothing`, { skip }, (test) => {
      const cwd = mkdtempSync(path.join(os.tmpdir(), 'deis-export-'));
      test.after(() => rmSync(cwd, { recursive: true }));
      writeFileSync(path.join(cwd, 'values.env'), text);
      const read = JSON.parse(execFileSync(program, words, { cwd, encoding: 'utf8' })) as Record<string, string>;
      assert.deepEqual(readdirSync(cwd), ['values.env']);
      assert.deepEqual(
        all.filter(({ name, value, readers }) => readers === 'all' && read[name] !== value),
        [],
      );
    });
  }
});
