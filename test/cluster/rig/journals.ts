import type { Container } from '../../../src/providers/local/containers';
import { docker } from './nodes';

/** Refused connections, and the listing that Patroni prints before it starts PostgreSQL, would crowd out the cause. */
const NOISE =
  'the database system is|could not connect|waiting for WAL|no action|no pg_hba|message to peer|heartbeat connection|]:   ';

export const journalScript = (lines: number): string =>
  `journalctl -n 20000 -u 'deis-*' -u docker -u haproxy | grep -Ev '${NOISE}' | tail -n ${lines} | cut -c -400`;

/** The last lines that the services of each node have logged, to explain a failure. */
export async function readJournals(nodes: readonly Container[], lines: number): Promise<string> {
  const journals = nodes.map(async ({ name, container }) =>
    [`\n${name}:`, ...(await docker(['exec', container, 'sh', '-c', journalScript(lines)]).catch(() => []))].join('\n'),
  );
  return (await Promise.all(journals)).join('\n');
}
