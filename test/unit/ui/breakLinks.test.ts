import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import fc from 'fast-check';
import { linkAddresses } from '../../../src/ui/breakLinks';

describe('Addresses in messages', () => {
  it('become links without the punctuation around them', () => {
    for (const address of ['http://shop.localhost:8080/', 'https://example.com/a?b=c#d', 'http://192.0.2.1']) {
      for (const sentence of ['Open X.', 'It runs (at X), too', 'Is "X" up?', 'X: refused']) {
        const linked = sentence.replace('X', `[${address}](${address})`);
        assert.equal(linkAddresses(sentence.replace('X', address)), linked);
        assert.equal(linkAddresses(linked), linked);
      }
    }
  });

  it('stay text if they are incomplete or disguise their host', () => {
    const text = 'https:// or https://*.example.com or https://bank.example@other.example or https://ex\u0430mple.com';
    assert.equal(linkAddresses(text), text);
  });

  it('are the only links, whatever an app prints', () => {
    const piece = fc.constantFrom('[', ']', '(', ')', '](', ' ', '"', 'a', 'https://a', 'command:b', 'file:///c');
    fc.assert(
      fc.property(fc.array(piece, { maxLength: 20, size: 'max' }), (pieces) => {
        const rest = linkAddresses(pieces.join('')).replace(/\[(https:[^\s()[\]]+)\]\(\1\)/g, 'link');
        assert.ok(!rest.includes(']('), rest);
      }),
      { seed: 1, numRuns: 2000 },
    );
  });
});
