import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import { parsePublicKey } from '../../../../src/core/model/publicKey';

const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-keys-'));
const keygen = (...words: string[]): string => execFileSync('ssh-keygen', words, { encoding: 'utf8' });

function make(type: string, bits: number) {
  const file = path.join(folder, `${type}-${bits}`);
  keygen('-q', '-t', type, '-b', `${bits}`, '-N', '', '-C', 'Ann Lee@laptop', '-f', file);
  const text = readFileSync(`${file}.pub`, 'utf8');
  const fingerprint = keygen('-l', '-f', file).split(' ')[1];
  return { file, text, key: { line: text.split(' ', 2).join(' '), comment: 'Ann Lee@laptop', fingerprint } };
}

describe('A public key', () => {
  after(() => rmSync(folder, { recursive: true }));
  const ed25519 = make('ed25519', 256);
  const all = [ed25519, make('ecdsa', 256), make('ecdsa', 521), make('rsa', 2048)];

  it('is read with the fingerprint that ssh-keygen gives, however it was saved or pasted', () => {
    for (const { text, key } of all) {
      const forms = [
        text,
        `\uFEFF${text.replace('\n', '\r\n')}`,
        `# my key\n\n  ${text.replace(' ', '\t')}\n\n`,
        text.replace(/AAAA\S+/, (encoded) => encoded.replaceAll(/.{35}/g, '$&\r\n')),
      ];
      for (const form of forms) assert.deepEqual(parsePublicKey(form), key, form);
    }
  });

  it('is read in the form that PuTTY saves', () => {
    for (const { file, key } of all) {
      const { line, comment } = parsePublicKey(keygen('-e', '-f', `${file}.pub`));
      assert.equal(line, key.line);
      assert.match(comment, /^\d+-bit \w+, converted by/);
    }
  });

  it('keeps its comment short and free of control characters', () => {
    const { comment } = parsePublicKey(`${ed25519.key.line} \u001b[2J${'x'.repeat(500)}`);
    assert.equal(comment, `[2J${'x'.repeat(97)}`);
  });

  it('is refused with the reason, and without quoting the text', () => {
    const { text, file, key } = ed25519;
    const refused: [string, RegExp][] = [
      [readFileSync(file, 'utf8'), /^This is a private key[^A]*$/],
      [`command="sh",no-pty ${text}`, /Options/],
      [`${text}${all[1]?.text ?? ''}`, /has 2 keys/],
      [key.line.slice(0, -4), /incomplete/],
      [text.replace('ssh-ed25519', 'ssh-rsa'), /damaged/],
      [text.replace('ssh-ed25519', 'ssh-ed25519-cert-v01@openssh.com'), /certificate/],
      [text.replace('ssh-ed25519', 'ssh-dss'), /ssh-dss are not supported/],
      [make('rsa', 1024).text, /1024 bits/],
      ['', /not a public SSH key/],
      ['x'.repeat(20_000), /the limit is 16384/],
    ];
    for (const [given, message] of refused)
      assert.throws(() => parsePublicKey(given), { code: 'invalidInput', message });
  });
});
