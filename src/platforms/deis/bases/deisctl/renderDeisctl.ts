import type { SourceFile } from '../../model/sources';
import script from './deisctl.sh';

export interface DeisctlInput {
  /** The unit files, each with its URL and checksum. */
  readonly units: readonly SourceFile[];
}

/** The bash script that is installed on the nodes as /opt/bin/deisctl. */
export function renderDeisctl({ units }: DeisctlInput): string {
  const lines = units.map(({ name, url, sha256 }) => {
    // The script has both in single quotes.
    if (sha256 === undefined || !/^[0-9a-f]{64}$/.test(sha256) || !/^https?:\/\/[^\s']+$/.test(url)) {
      throw new Error(`The unit file ${name} needs an address and a SHA-256.`);
    }
    return `${sha256} ${url}`;
  });
  return script.replace('@UNIT_FILES@', () => lines.join('\n'));
}
