import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { hideUnstoredValues } from '../../../src/agent/apps/variables/hideOutput';
import { parseCommandLine } from '../../../src/agent/terminal/parse';
import { leadsToData } from '../../../src/core/model/data/dataVariables';
import { hideInCause } from '../../../src/core/hiding/hideInCause';
import { hideGivenValues } from '../../../src/core/hiding/hideValues';

const quote = (text: string): string => hideInCause(`"${text}"`, (part) => part);

describe("A quote of an app's output", () => {
  it('hides whole headers, and a password in quotes', () => {
    for (const text of [
      'Authorization: Token hunter22',
      'Cookie: theme=dark; sid=hunter22',
      "wrong password 'hunter22'",
    ])
      assert.doesNotMatch(quote(text), /hunter22/);
  });

  it('keeps long names of functions, and switches in JSON', () => {
    for (const text of ['db.findByIdAndUpdate is not a function', "(reading 'getUserByIdOrFail')"])
      assert.equal(quote(text), `"${text}"`);
    assert.equal(hideGivenValues('{"ok":true} FLAG=true', [['FLAG', 'true']]), '{"ok":true} FLAG=[hidden]');
  });

  it('is kept without the new values of a change that has failed', () => {
    const before = { config: { MODE: 'production' } };
    const lines = hideUnstoredValues(['production: invalid key sk_typed'], before, {
      config: { ...before.config, KEY: 'sk_typed' },
    });
    assert.deepEqual(lines, ['production: invalid key [hidden]']);
  });
});

describe('The terminal', () => {
  it("guards the address of a database, but not a pool's size", () => {
    const values = {
      RDS_HOSTNAME: 'a.example.test',
      DB_PORT: '5432',
      STORE: 'Initial Catalog=x',
      DB_POOL_SIZE: '10',
      REDIS_TTL: '90',
    };
    const guarded = Object.entries(values).flatMap(([name, value]) => (leadsToData(name, value) ? name : []));
    assert.deepEqual(guarded, ['RDS_HOSTNAME', 'DB_PORT', 'STORE']);
  });

  it('does not run a task in the only app if another is named after the command', () => {
    assert.throws(() => parseCommandLine('run npm test -a staging', 'key'), /-a must come before it/);
    assert.ok('request' in parseCommandLine('run -a shop ls -a src', 'key'));
  });
});
