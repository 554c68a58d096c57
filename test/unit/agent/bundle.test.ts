import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { readBundle } from '../../../src/agent/https/bundle';
import { makeAuthority, makeCertificate, type Made } from '../../certificates';

describe("The owner's certificate", () => {
  const { root, issuer, issue } = makeAuthority();
  const leaf = issue(['*.Shop.test', 'shop.test', 'a.test }\nbind :22']);
  const read = (...parts: string[]) => readBundle(parts.join(''), root.certificate, Date.now());
  const whole = ({ certificate, key }: Made): string => certificate + issuer.certificate + key;

  it('is put in order, whatever else the file has, and keeps only names that a router may get', () => {
    const other = makeCertificate('Other').certificate;
    const text = ['Bag Attributes\n', leaf.key, other, issuer.certificate, leaf.certificate].join('');
    const { pem, names, isTrusted } = read(text.replaceAll('\n', '\r\n'));
    assert.deepEqual([pem, names, isTrusted], [whole(leaf), ['*.shop.test', 'shop.test'], true]);
  });

  it('may come from a private authority whose root is in the file, or sign itself', () => {
    const alone = makeCertificate('Alone', { domains: ['shop.test'] });
    for (const text of [whole(leaf) + root.certificate, alone.certificate + alone.key])
      assert.equal(readBundle(text, '', Date.now()).isTrusted, false);
  });

  const oldIssuer = makeCertificate('Old Issuer', { by: root, days: [-9, -1] });
  const namesake = makeCertificate(issuer.name, { by: root });
  const encrypted = leaf.privateKey.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'a' });
  const ofOld = issue(['shop.test'], { by: oldIssuer });
  const REFUSED: Record<string, readonly [string, RegExp]> = {
    'an empty text': ['', /no certificate/],
    'no key': [leaf.certificate, /no private key/],
    'another key': [whole({ ...leaf, key: root.key }), /does not belong/],
    'two keys': [whole(leaf) + root.key, /several private keys/],
    'an encrypted key': [leaf.certificate + String(encrypted), /passphrase/],
    'a cut key': [whole({ ...leaf, key: leaf.key.replace(/\n.*/, '') }), /key is damaged/],
    'a past date': [whole(issue(['shop.test'], { days: [-9, -1] })), /expired on/],
    'a future date': [whole(issue(['shop.test'], { days: [1, 9] })), /valid only from/],
    'no intermediate': [leaf.certificate + leaf.key, /lacks .*"Test Issuer"/],
    'an intermediate that has only the name': [leaf.certificate + namesake.certificate + leaf.key, /lacks/],
    'an expired intermediate': [whole(ofOld) + oldIssuer.certificate, /lacks .*"Old Issuer"/],
  };
  for (const [what, [text, message]] of Object.entries(REFUSED))
    it(`is refused with ${what}, without a quote`, () => {
      assert.throws(() => read(text), { code: 'invalidInput', message });
      assert.throws(
        () => read(text),
        (error: Error) => !/[\w+/]{40}/.test(error.message),
      );
    });
});
