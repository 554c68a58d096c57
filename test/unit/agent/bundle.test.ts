import assert from 'node:assert/strict';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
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

  it('is read from JSON and from a web page, and may name its key usage', () => {
    const text = whole(issue(['shop.test'], { usage: 0xa0, rsaBits: 2_048 }));
    for (const copy of [JSON.stringify(text).replaceAll('/', '\\/'), text.replaceAll(' ', '\u00a0')])
      assert.equal(read(copy).pem, text);
  });

  it('may come from a private authority whose root is in the file, or sign itself', () => {
    const alone = makeCertificate('Alone', { domains: ['shop.test'] });
    for (const text of [whole(leaf) + root.certificate, alone.certificate + alone.key])
      assert.equal(readBundle(text, '', Date.now()).isTrusted, false);
  });

  const orders = (parts: readonly string[]): string[] =>
    parts.length === 0
      ? ['']
      : parts.flatMap((first, at) => orders(parts.filter((_, other) => other !== at)).map((rest) => first + rest));

  it('is the valid and trusted one that lasts longest, if its key has several', () => {
    const { privateKey } = leaf;
    const renewed = issue(['shop.test'], { privateKey, days: [-1, 300] });
    for (const other of [
      issue(['shop.test'], { privateKey, days: [-9, -1] }),
      issue(['shop.test'], { privateKey, days: [9, 400] }),
      issue(['blog.test'], { privateKey, days: [-1, 400] }),
      makeCertificate('Placeholder', { privateKey, domains: ['shop.test'], days: [-1, 3_000] }),
    ])
      for (const text of orders([leaf.certificate, other.certificate, renewed.certificate])) {
        const { pem } = readBundle(text + issuer.certificate + leaf.key, root.certificate, Date.now(), ['shop.test']);
        assert.equal(pem, whole(renewed));
      }
  });

  it('gets the chain that reaches most clients, in any order', () => {
    const oldRoot = makeCertificate('Old Root');
    const crossSigned = makeCertificate(root.name, { by: oldRoot, privateKey: root.privateKey });
    const expiring = makeCertificate(issuer.name, { by: root, privateKey: issuer.privateKey, days: [-9, 1] });
    const parts = [root, crossSigned, expiring, issuer].map(({ certificate }) => certificate);
    for (const roots of ['', root.certificate, oldRoot.certificate])
      for (const text of orders(parts))
        assert.equal(
          readBundle(leaf.key + text + leaf.certificate, roots, Date.now()).pem,
          leaf.certificate + issuer.certificate + crossSigned.certificate + leaf.key,
        );
  });

  it('has no circle in its chain if two roots have signed each other', () => {
    const other = makeCertificate('Other Root');
    const forth = makeCertificate(root.name, { by: other, privateKey: root.privateKey }).certificate;
    const back = makeCertificate(other.name, { by: root, privateKey: other.privateKey }).certificate;
    assert.equal(read(whole(leaf), forth, back).pem, leaf.certificate + issuer.certificate + forth + leaf.key);
  });

  it('is read as it is copied from YAML, JSON or a form, and with its key twice', () => {
    for (const lineEnd of ['\n    ', ' ', '', '\r', '\\n', '\n\n', '\u00a0\n'])
      assert.equal(read((whole(leaf) + leaf.key).replaceAll('\n', lineEnd)).pem, whole(leaf));
  });

  const onCurve = (namedCurve: string, paramEncoding: 'named' | 'explicit' = 'named'): string =>
    whole(issue(['shop.test'], generateKeyPairSync('ec', { namedCurve, paramEncoding })));

  it('may have a key on P-384', () => {
    assert.equal(read(onCurve('P-384')).isTrusted, true);
  });

  const binary = new X509Certificate(issuer.certificate).raw.toString();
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
    'a cut certificate': [whole(leaf) + root.certificate.slice(0, 200), /certificate is damaged/],
    'a key on P-521': [onCurve('P-521'), /Browsers accept only/],
    'a key on secp256k1': [onCurve('secp256k1'), /Browsers accept only/],
    'a curve without its name': [onCurve('P-256', 'explicit'), /Browsers accept only/],
    'an Ed25519 key': [whole(issue(['shop.test'], generateKeyPairSync('ed25519'))), /Browsers accept only/],
    'a short RSA key': [whole(issue(['shop.test'], { rsaBits: 1_024 })), /Browsers accept only/],
    'only a common name': [whole(issue([])), /alternative names/],
    'a binary file': [binary + leaf.key, /openssl pkcs12 .* openssl x509 -inform der/],
    'a binary intermediate': [leaf.certificate + binary + leaf.key, /lacks .*openssl x509 -inform der/],
    'PKCS #7': [leaf.certificate.replaceAll('CERTIFICATE', 'PKCS7') + leaf.key, /openssl pkcs7 -print_certs -in/],
    "PKCS #7 with a certificate's label": [
      leaf.certificate.replace(/\n[^-]+/, '\nMIIHHgYJKoZIhvcNAQcCoIIHDzCC\n') + leaf.key,
      /openssl pkcs7 -print_certs -in/,
    ],
    'base64 around it': [Buffer.from(whole(leaf)).toString('base64'), /base64 -d/],
    'a key that may not sign': [whole(issue(['shop.test'], { usage: 0x20 })), /lacks Digital Signature/],
    'a request': [leaf.certificate.replaceAll('CERTIFICATE', '$& REQUEST') + leaf.key, /only the request/],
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
