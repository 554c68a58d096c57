import { createHash } from 'node:crypto';
import { invalidInput } from './errors';

export interface PublicKey {
  /** `ssh-ed25519 AAAA…`, without the comment. */
  readonly line: string;
  /** One line, perhaps empty. */
  readonly comment: string;
  /** `SHA256:…`, as `ssh-keygen -l` prints it. */
  readonly fingerprint: string;
}

export const MAX_KEY_TEXT = 16_384;
const MAX_COMMENT = 100;
const RSA_BITS = { least: 2048, most: 16_384 };

/** The length of each field after the type. 0: any. */
const FIELDS: ReadonlyMap<string, readonly number[]> = new Map([
  ['ssh-ed25519', [32]],
  ['ssh-rsa', [0, 0]],
  ['ecdsa-sha2-nistp256', [8, 65]],
  ['ecdsa-sha2-nistp384', [8, 97]],
  ['ecdsa-sha2-nistp521', [8, 133]],
  ['sk-ssh-ed25519@openssh.com', [32, 0]],
  ['sk-ecdsa-sha2-nistp256@openssh.com', [8, 65, 0]],
]);

const KEY_START = /(?<=^|\s)(?:ssh|ecdsa|sk)-[\w@.-]+\s+AAAA/g;
const MAKE_ONE = 'Make a key with: ssh-keygen -t ed25519';

/**
 * Reads one key from a .pub file or a pasted text: OpenSSH's line, also if a mail has wrapped it, or PuTTY's form (RFC 4716).
 * @throws ClusterError invalidInput, which never quotes the text: it may be a private key
 */
export function parsePublicKey(given: string): PublicKey {
  if (/PRIVATE KEY|PuTTY-User-Key-File/.test(given))
    throw invalidInput('This is a private key, which must stay secret. Use the public key: the file with .pub.');
  if (given.length > MAX_KEY_TEXT)
    throw invalidInput(
      `The text has ${given.length} characters, but the limit is ${MAX_KEY_TEXT}. Enter a single key.`,
    );
  const lines = given.split(/[\r\n]+/).map((line) => line.trim());
  const text = fromRfc4716(lines.filter((line) => line !== '' && !line.startsWith('#')).join('\n'));
  const starts = [...text.matchAll(KEY_START)];
  if (starts.length === 0)
    throw invalidInput('This is not a public SSH key. A public key begins with ssh-ed25519, ecdsa-sha2 or ssh-rsa.');
  if (starts.length > 1) throw invalidInput(`The text has ${starts.length} keys. Add them one at a time.`);
  if (starts[0]?.index !== 0)
    throw invalidInput(
      'Options or other words come before the key. Remove them: the line must begin with the key type.',
    );

  const [type = '', ...words] = text.split(/\s+/);
  if (type.includes('-cert-')) throw invalidInput('This is a certificate. Use the key itself: the file without -cert.');
  if (!FIELDS.has(type)) throw invalidInput(`Keys of the type ${type.slice(0, 40)} are not supported. ${MAKE_ONE}`);
  for (let encoded = ''; /^[\w+/=]+$/.test(words[0] ?? '');) {
    encoded += words.shift() ?? '';
    const blob = Buffer.from(encoded, 'base64');
    if (!isWhole(type, blob) || /^=+$/.test(words[0] ?? '')) continue;
    return {
      line: `${type} ${blob.toString('base64')}`,
      comment: words
        .join(' ')
        .replaceAll(/\p{C}/gu, '')
        .slice(0, MAX_COMMENT)
        .replace(/\p{Surrogate}$/u, ''),
      fingerprint: sha256Fingerprint(blob),
    };
  }
  throw invalidInput('The key is incomplete or damaged. Copy the whole .pub file again.');
}

export const sha256Fingerprint = (blob: Buffer): string =>
  `SHA256:${createHash('sha256').update(blob).digest('base64').replace(/=$/, '')}`;

/** The strings of SSH's wire format. Undefined if the last is cut off. */
function fieldsOf(blob: Buffer): Buffer[] | undefined {
  const fields: Buffer[] = [];
  for (let rest = blob; rest.length > 0;) {
    const end = rest.length < 4 ? Infinity : 4 + rest.readUInt32BE(0);
    if (end > rest.length) return undefined;
    fields.push(rest.subarray(4, end));
    rest = rest.subarray(end);
  }
  return fields;
}

function isWhole(type: string, blob: Buffer): boolean {
  const [name, ...fields] = fieldsOf(blob) ?? [];
  const lengths = FIELDS.get(type) ?? [];
  if (name?.toString() !== type || fields.length !== lengths.length) return false;
  if (type === 'ssh-rsa') {
    const bits = BigInt(`0x0${fields[1]?.toString('hex') ?? ''}`).toString(2).length;
    if (bits < RSA_BITS.least || bits > RSA_BITS.most)
      throw invalidInput(
        `The RSA key has ${bits} bits, but it must have ${RSA_BITS.least} to ${RSA_BITS.most}. ${MAKE_ONE}`,
      );
  }
  return lengths.every((length, index) => length === 0 || fields[index]?.length === length);
}

/** Any other text stays as it is. */
function fromRfc4716(text: string): string {
  const inside = /^---- BEGIN SSH2 PUBLIC KEY ----([^-][^]*?)---- END SSH2 PUBLIC KEY ----$/.exec(text)?.[1];
  if (inside === undefined) return text;
  const joined = inside.replaceAll('\\\n', '');
  const comment = /Comment: *"([^"]*)"/i.exec(joined)?.[1] ?? /Comment: *(.*)/i.exec(joined)?.[1] ?? '';
  const encoded = /\sAAAA[\w+/=\s]*$/.exec(joined)?.[0].replaceAll(/\s/g, '') ?? '';
  return `${fieldsOf(Buffer.from(encoded, 'base64'))?.[0]?.toString() ?? ''} ${encoded} ${comment}`;
}
