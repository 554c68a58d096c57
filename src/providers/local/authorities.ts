import { X509Certificate } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import path from 'node:path';
import { nodeCode } from '../../adapters/net/dialer';
import { invalidInput } from '../../core/model/errors';
import { decodeText } from '../../core/parse/text';

const MAX_BYTES = 2 ** 20;

/** The certificates of a PEM or DER file. Anything else in it, such as a private key, is left out. @throws ClusterError invalidInput */
export async function readAuthorities(setting: string): Promise<string[]> {
  const file = setting.trim().replace(/^~(?=[/\\])/, homedir);
  if (file === '') return [];
  const refuse = (problem: string): never => {
    throw invalidInput(`${file} ${problem}. Correct the setting deis.local.caFile.`);
  };
  const unreadable = (error: unknown): never => refuse(`can't be read (${nodeCode(error)})`);
  if (!path.isAbsolute(file)) refuse('is not a full path');
  const found = await stat(file).catch(unreadable);
  if (!found.isFile() || found.size > MAX_BYTES) refuse('is not a file of at most 1 MB');
  const bytes = await readFile(file).catch(unreadable);
  try {
    const blocks = decodeText(bytes).match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [bytes];
    return blocks.map((block) => new X509Certificate(block).toString());
  } catch {
    return refuse('is not a certificate in PEM or DER format');
  }
}
