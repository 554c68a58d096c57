/** Whether a domain leads to this cluster. Asking the routers through the name also covers reserved IPs, NAT and load balancers. */
import { randomBytes } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { isIPv6 } from 'node:net';
import * as v from 'valibot';
import { inNetworks } from '../../adapters/net/inNetworks';
import { PRIVATE_NETWORKS } from '../../core/model/privateNetworks';
import type { HttpsRecord } from '../cluster/httpsRecords';
import { isLetsEncrypt } from '../httpsProtocol';
import { PORTS } from '../protocol';
import { CHALLENGE_PATH } from '../routing/haproxyConfig';
import { open } from '../system/http';
import { SECOND } from '../system/timing';

const ASK_MS = 4 * SECOND;
const MOST_ADDRESSES = 20;

/** Each address of the domain, and who answers there. */
export const Reach = v.array(
  v.object({ address: v.string(), answer: v.picklist(['cluster', 'stranger', 'silent', 'private']) }),
);
export type Reach = v.InferOutput<typeof Reach>;

const isLocal = inNetworks('0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '::/127', 'fe80::/10');
const isPrivate = inNetworks(...PRIVATE_NETWORKS, 'fc00::/7');

async function ask(address: string, domain: string, account: HttpsRecord): Promise<Reach[number]['answer']> {
  if (isLocal(address) || (isPrivate(address) && isLetsEncrypt(account.directory))) return 'private';
  const token = randomBytes(16).toString('hex');
  const expected = `${token}.${account.thumbprint}`;
  try {
    const reply = await open({ host: address, port: PORTS.router }, CHALLENGE_PATH + token, {
      headers: { host: domain },
      signal: AbortSignal.timeout(ASK_MS),
    });
    let body = '';
    for await (const chunk of reply) if ((body += String(chunk)).length > expected.length) break;
    return body === expected ? 'cluster' : 'stranger';
  } catch {
    return 'silent';
  }
}

export async function findReach(domain: string, account: HttpsRecord): Promise<Reach> {
  const found = await lookup(domain, { all: true }).catch(() => []);
  const addresses = [...new Set(found.map(({ address }) => address))].sort().slice(0, MOST_ADDRESSES);
  return await Promise.all(
    addresses.map(async (address) => ({ address, answer: await ask(address, domain, account) })),
  );
}

/**
 * Undefined: order. As many addresses may be silent as there are `deadNodes`, because DNS may still list them. A renewal is tried as
 * long as any address leads here: a failed order costs less than an expired certificate.
 */
export function reachProblem(
  domain: string,
  reach: Reach,
  { deadNodes, isRenewal }: { readonly deadNodes: number; readonly isRenewal: boolean },
): string | undefined {
  if (reach.length === 0) return `${domain} has no address in DNS. Point it to the cluster.`;
  const wrong = reach.filter(({ answer }) => answer !== 'cluster');
  const areDeadNodes =
    wrong.length <= deadNodes && wrong.every(({ address, answer }) => answer === 'silent' && !isIPv6(address));
  const [first] = wrong;
  if (first === undefined || (wrong.length < reach.length && (isRenewal || areDeadNodes))) return undefined;
  const { address, answer } = first;
  // The authority prefers IPv6.
  if (isIPv6(address)) return `${domain} has the AAAA record ${address}, but the routers use IPv4 only. Delete it.`;
  if (answer === 'private') return `${domain} points to ${address}, which is not public. Correct its DNS record.`;
  return answer === 'stranger'
    ? `${domain} points to ${address}, where another server answers. Correct its DNS record.`
    : `${domain} points to ${address}, which does not answer on port 80. Correct its DNS record, or open the port.`;
}
