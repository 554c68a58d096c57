import assert from 'node:assert/strict';
import { it } from 'node:test';
import { aliasFor, writeAlias } from '../../../src/core/git/alias';

it('The alias is a function on Windows, which passes arguments and input to the same ssh', () => {
  const alias = writeAlias('deis-git@example.com', 2222);
  assert.equal(aliasFor('darwin', alias), "alias deis='ssh -T -p 2222 deis-git@example.com --'");
  assert.match(
    aliasFor('win32', alias),
    /^function deis \{[^]*UTF8Encoding[^]*\$input \| ssh -T -p 2222 deis-git@example\.com -- @args/,
  );
});
