import assert from 'node:assert/strict';
import { createPublicKey, generateKeyPair, generateKeyPairSync } from 'node:crypto';
import { describe, it } from 'node:test';
import { promisify } from 'node:util';
import ssh2, { type ParsedKey } from 'ssh2';
import { generateHostKey } from '../../../../../src/core/ssh/keys/firstLogin';
import { ClusterError } from '../../../../../src/core/model/errors';
import { decodeText } from '../../../../../src/core/parse/text';
import {
  checkPrivateKey,
  convertPrivateKey,
  describeKey,
  generatePrivateKey,
} from '../../../../../src/core/ssh/keys/privateKey';
import { ed25519PrivateFile, fingerprintOf, sshString } from '../../../../../src/core/ssh/keys/sshFormat';

/** ssh2 checks our formats independently. */
function parse(text: string): ParsedKey {
  const key = ssh2.utils.parseKey(text);
  if (key instanceof Error) {
    throw key;
  }
  return key;
}
const lineOf = (key: ParsedKey): string => `${key.type} ${key.getPublicSSH().toString('base64')}`;

describe('SSH key of the cluster', () => {
  it('The generated key is an unencrypted RSA key in PKCS#1 PEM', async () => {
    const pem = await generatePrivateKey();

    assert.match(pem, /^-----BEGIN RSA PRIVATE KEY-----\n/);
    assert.equal(parse(pem).type, 'ssh-rsa');
    assert.equal(describeKey(pem).publicLine, lineOf(parse(pem)));
  });

  it("The fingerprint of a key has DigitalOcean's format", () => {
    // The example in DigitalOcean's API reference for SSH keys.
    const line =
      'ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAAAQQDDHr/jh2Jy4yALcK4JyWbVkPRaWmhck3IgCoeOO3z1e2dBowLh64QAM+Qb72pxekALga2oi4GvT+TlWNhzPH4V';

    assert.match(fingerprintOf(line), /^[0-9a-f:]{47}$/);
    assert.equal(fingerprintOf(line).split(':').length, 16);
    assert.equal(fingerprintOf(`${line} a comment`), fingerprintOf(line));
  });

  it("The user's key may have any format of OpenSSH and OpenSSL", () => {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const plain = privateKey.export({ type: 'pkcs1', format: 'pem' }).toString();
    const locked = { cipher: 'aes-256-cbc', passphrase: 'open sesame' };
    const texts = [
      [plain],
      [privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()],
      [privateKey.export({ type: 'pkcs8', format: 'pem', ...locked }).toString(), 'open sesame'],
      [privateKey.export({ type: 'pkcs1', format: 'pem', ...locked }).toString(), 'open sesame'],
    ] as const;

    for (const [text, passphrase] of texts) {
      const own = { privateKey: `\n${text}\n`, ...(passphrase === undefined ? {} : { passphrase }) };
      assert.equal(convertPrivateKey(own), plain);
    }
  });

  it('A key is accepted with any encoding, line breaks and surrounding text', () => {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const pem = privateKey.export({ type: 'pkcs1', format: 'pem' }).toString();
    const utf16 = Buffer.from(`\ufeff${pem}`, 'utf16le');

    for (const [how, file] of [
      ['UTF-16', utf16],
      ['UTF-16, big endian', Buffer.from(utf16).swap16()],
      ['UTF-8 with a mark', Buffer.from(`\ufeff${pem}`)],
      ['with the ends of lines of Windows', Buffer.from(pem.replaceAll('\n', '\r\n'))],
      ['indented', Buffer.from(pem.replaceAll(/^/gm, '    '))],
      ['in one line', Buffer.from(pem.replaceAll('\n', ' '))],
      ['below a certificate', Buffer.from(`-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n${pem}`)],
    ] as const) {
      assert.equal(convertPrivateKey({ privateKey: decodeText(file) }), pem, how);
    }
  });

  it('A passphrase may begin and end with a space', () => {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const lock = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: ' x ' } as const;
    const locked = privateKey.export(lock).toString();

    assert.equal(checkPrivateKey({ privateKey: locked }), 'locked');
    assert.equal(checkPrivateKey({ privateKey: locked, passphrase: ' x ' }), 'usable');
    assert.throws(() => checkPrivateKey({ privateKey: locked, passphrase: 'x' }), /Wrong passphrase/);
  });

  it('An unusable key is refused with its cause and a remedy, and the message does not quote the key', async () => {
    const pem = await generatePrivateKey();
    // In Node 20, the JWK export of a key from generateKeyPairSync can deadlock.
    const { privateKey: ed25519 } = await promisify(generateKeyPair)('ed25519');
    const lockedAs = (cipher: string, type: string): string => {
      const blob = Buffer.concat([sshString(type), sshString('')]);
      const parts = [sshString(cipher), sshString('bcrypt'), sshString(''), Buffer.of(0, 0, 0, 1), sshString(blob)];
      const body = Buffer.concat([Buffer.from('openssh-key-v1\0'), ...parts]).toString('base64');
      return `-----BEGIN OPENSSH PRIVATE KEY-----\n${body}\n-----END OPENSSH PRIVATE KEY-----\n`;
    };

    for (const [privateKey, cause] of [
      ['', /file is empty/],
      [describeKey(pem).publicLine, /^This is a public key\. Choose the private key: the file without \.pub\.$/],
      ['---- BEGIN SSH2 PUBLIC KEY ----\nAAAA', /public key/],
      ['PuTTY-User-Key-File-3: ssh-rsa\r\nEncryption: none', /PuTTYgen.*Export OpenSSH key.*-O private-openssh/],
      [ed25519.export({ type: 'pkcs8', format: 'pem' }).toString(), /type ed25519.*RSA keys only/],
      [ed25519PrivateFile(ed25519), /type ed25519/],
      [lockedAs('aes256-ctr', 'ssh-ed25519'), /type ed25519/],
      [lockedAs('aes256-ctr', 'ecdsa-sha2-nistp256'), /type ECDSA/],
      [lockedAs('chacha20-poly1305@openssh.com', 'ssh-rsa'), /chacha20.*ssh-keygen -p/],
      [pem.slice(0, 400), /incomplete/],
      [pem.replace(/\n.{64}\n/, '\n'), /damaged/],
      ['-----BEGIN CERTIFICATE-----\nAAAA', /certificate/],
      ['hello', /not a private key/],
    ] as const) {
      assert.throws(
        () => checkPrivateKey({ privateKey }),
        (error: unknown) => {
          assert.ok(ClusterError.is(error, 'keyUnusable') && error.cause === undefined);
          assert.match(error.message, cause);
          assert.ok(privateKey.length < 60 || !error.message.includes(privateKey.slice(0, 40)));
          return true;
        },
      );
    }
  });
});

describe('Bootstrap host key', () => {
  it('sshd accepts the bootstrap host key, and the pinned line is its public key', async () => {
    const { privateFile, publicLine } = await generateHostKey();

    const key = parse(privateFile);
    assert.deepEqual([key.type, lineOf(key)], ['ssh-ed25519', publicLine]);
    const data = Buffer.from('signed by the node');
    assert.equal(parse(publicLine).verify(data, key.sign(data)), true);
    assert.ok(privateFile.split('\n').every((line) => line.length <= 70));
    assert.ok(createPublicKey(key.getPublicPEM()).asymmetricKeyType === 'ed25519');
  });

  it('Each cluster has its own bootstrap host key', async () => {
    const [a, b] = await Promise.all([generateHostKey(), generateHostKey()]);

    assert.notEqual(a.publicLine, b.publicLine);
  });
});
