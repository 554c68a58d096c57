import { Document } from 'yaml';
import { invalidInput } from '../model/errors';

/** DigitalOcean's limit for user data. */
const MAX_BYTES = 64 * 1024;

/**
 * Writes YAML 1.1 for cloud-init and its relatives. In that version an unquoted `off` means false, so it is quoted.
 */
export function cloudConfigText(content: object): string {
  const text = `#cloud-config\n${new Document(content, { version: '1.1' }).toString({ lineWidth: 0 })}`;
  const bytes = Buffer.byteLength(text);
  if (bytes > MAX_BYTES) {
    throw invalidInput(`The user data is too large: ${bytes} bytes, but the limit is ${MAX_BYTES}.`);
  }
  return text;
}
