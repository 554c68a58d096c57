import { createPrivateKey } from 'node:crypto';
import ssh2, { type ParsedKey } from 'ssh2';
import { messageOf } from '../../../core/model/errors';
import { findKeyBlock, type KeyBlock } from '../../../core/ssh/keys/keyText';
import { ed25519PrivateFile, readOpenSshHeader } from '../../../core/ssh/keys/sshFormat';
import { readLines } from '../config/sshUser';

const MAX_MIB = 1;

/** What an `IdentityFile` has. Its public half alone selects a key of the agent. */
export interface KeyFile {
  readonly file: string;
  readonly publicKey?: ParsedKey | undefined;
  /** Absent: the file can't sign. */
  readonly block?: KeyBlock;
  /** A sentence that says why not. */
  readonly problem?: string;
}

/** Undefined if there is no such file. */
export async function readKeyFile(file: string): Promise<KeyFile | undefined> {
  const read = async (name: string): Promise<string> => (await readLines(name, MAX_MIB)).join('\n');
  let text: string;
  try {
    text = await read(file);
  } catch (error) {
    return { file, problem: messageOf(error) };
  }
  const block = findKeyBlock(text);
  const body = Buffer.from(block?.pem.replaceAll(/-----.*-----/g, '') ?? '', 'base64');
  const beside = await read(`${file}.pub`).catch(() => '');
  const own = block === undefined ? text : readOpenSshHeader(body)?.publicBlob;
  const publicKey = parse(own ?? '') ?? (block?.isLocked === false ? openKey(block) : undefined) ?? parse(beside);
  if (text === '' && publicKey === undefined) return undefined;
  const problem = findProblem(text, block, publicKey !== undefined);
  if (problem !== undefined) return { file, publicKey, problem: `${file} ${problem}.` };
  return { file, publicKey, ...(block !== undefined && { block }) };
}

function findProblem(text: string, block: KeyBlock | undefined, hasPublicKey: boolean): string | undefined {
  if (text.startsWith('PuTTY-User-Key-File-')) return "is in PuTTY's format: export it as an OpenSSH key in PuTTYgen";
  if (block === undefined) {
    const isPublic = hasPublicKey && !text.includes('PRIVATE KEY');
    return isPublic ? 'is only a public key, and your SSH agent does not have it' : 'is not a complete private key';
  }
  if (block.type?.startsWith('sk-') === true) return 'needs a hardware security key, which is not supported';
  if (block.type === 'ssh-dss' || block.type === 'dsa') return 'is a DSA key, which is not supported';
  if (block.cipher?.startsWith('chacha20') === true) return 'is encrypted with chacha20: add it to your SSH agent';
  return block.isLocked || openKey(block) !== undefined ? undefined : 'is damaged';
}

/** Undefined if the passphrase is wrong or the key is damaged. */
export function openKey({ pem, isOpenSsh }: KeyBlock, passphrase?: string): ParsedKey | undefined {
  if (isOpenSsh) return parse(pem, passphrase);
  try {
    // ssh2 does not read PKCS#8.
    const key = createPrivateKey({ key: pem, passphrase: passphrase ?? '' });
    if (key.asymmetricKeyType === 'ed25519') return parse(ed25519PrivateFile(key));
    return parse(key.export({ type: key.asymmetricKeyType === 'ec' ? 'sec1' : 'pkcs1', format: 'pem' }));
  } catch {
    return undefined;
  }
}

function parse(data: string | Buffer, passphrase?: string): ParsedKey | undefined {
  try {
    const key = ssh2.utils.parseKey(data, passphrase);
    return key instanceof Error ? undefined : key;
  } catch {
    return undefined;
  }
}
