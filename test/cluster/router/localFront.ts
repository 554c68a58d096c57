/** The proxy of a local cluster, without Docker. */
import { readFileSync, writeFileSync } from 'node:fs';
import certificates from '../../../src/providers/local/certificates.sh';
import { APPS_CONFIG } from '../../../src/providers/local/frontConfig';
import type { TestRouter } from './lab';

/** Starts it beside a router. `nodes` are addresses with ports. Resolves with the certificate of its authority. */
export async function startFront(beside: TestRouter, nodes: readonly string[]): Promise<string> {
  const config = APPS_CONFIG.replace(/server-template.* init-addr none(.*)/, (_, checks: string) =>
    nodes.map((address, index) => `server node${index} ${address}${checks}`).join('\n'),
  );
  writeFileSync(`${beside.root}/run/front.cfg`, config);
  await beside.run('sh', '-c', `cd /run\n${certificates}`);
  beside.start('haproxy', '-C', '/run', '-f', 'front.cfg');
  return readFileSync(`${beside.root}/run/authority.crt`, 'utf8');
}
