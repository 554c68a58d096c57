/** How the line that ssh sends is parsed or refused. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseCommandLine } from '../../../src/agent/terminal/parse';
import { GIT_KEY } from './memoryCluster';

describe('A line from a terminal', () => {
  const parse = (line: string) => parseCommandLine(line, GIT_KEY);

  for (const [line, message] of Object.entries({
    'relases -a shop': /no command "relases"\. The nearest is releases/,
    'scale web=2': /nearest is ps:scale/,
    'help domain:add': /nearest is domains:add/,
    constructor: /no command/,
    'logs --folow': /no flag "--folow"\. The nearest is --follow/,
    'logs --since yesterday': /such as 30m/,
    'logs -n 10001': /from 0 to 10000/,
    'info shop': /does not take "shop"\. Write: deis info -a APP/,
    psql: /no command "psql"\. To open psql.*deis pg:psql/,
    enter: /deis console/,
    restore: /deis pg:restore.*Restore Database/,
    'pg:copy': /deis pg:dump -a FROM \| deis pg:restore/,
    ps: /"deis info" shows/,
    'config:get A': /deis config:export/,
    'drains:add': /"drains:add"\. Run "deis help"/,
    'ps:restore': /"ps:restore"\. Run "deis help"/,
    'redis:export': /"redis:export"\. Run "deis help"/,
    'pipelines:create': /"pipelines:create"\. Run "deis help"/,
    'pg:restore --force': /always needs -a/,
    'console node -a shop': /-a must come before it/,
    'db:dump': /deis pg:dump/,
    'run --binary cat': /no flag "--binary"\. Write/,
    frobnicate: /no command "frobnicate"\. Run "deis help"/,
    'info -a': /-a needs a value/,
    'info -a one -a two': /twice/,
    rollback: /needs a release/,
    'ps:scale web=-1': /whole number/,
    'ps:restart --force=no': /takes no value/,
    'run -a shop': /needs a command/,
    [`run ${'a'.repeat(10_000)}`]: /limit is/,
  }))
    it(`is refused with a next step: ${line.slice(0, 30)}`, () => assert.throws(() => parse(line), message));

  it('never has a value repeated in its refusal', () => {
    for (const line of [
      'config:set A=sesame',
      'config:unset A=sesame',
      'A=sesame',
      'info --token=sesame',
      'info A=sesame',
    ])
      assert.throws(
        () => parse(line),
        ({ message }: Error) => !message.includes('sesame'),
      );
  });

  it('gives the rest of a run to the container as it is', () => {
    const command = `echo 'a  b' -a "$C" --help\nls`;
    for (const start of ['run -a shop', 'run --app=shop --', ' run  --app shop ']) {
      const { request } = parse(`${start} ${command}`) as { request: { app: string; line: string } };
      assert.deepEqual([request.app, request.line], ['shop', command]);
    }
  });

  it('gets help without the agent', () => {
    assert.match(JSON.stringify(parse('')), /deis config:set -a APP < values\.env.*reach every variable/);
    assert.deepEqual(parse('rollback --help'), parse('help rollback'));
  });
});
