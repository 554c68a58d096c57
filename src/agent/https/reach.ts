/** Whether a domain leads to this cluster. Asking the routers through the name also covers reserved IPs, NAT and load balancers. */
import { randomBytes } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { get as getPlain, type IncomingMessage } from 'node:http';
import { get as getSecure } from 'node:https';
import { isIPv6 } from 'node:net';
import * as v from 'valibot';
import { inNetworks } from '../../adapters/net/inNetworks';
import { PRIVATE_NETWORKS } from '../../core/model/network';
import type { CertificateRecord, HttpsRecord } from '../cluster/httpsRecords';
import { isLetsEncrypt } from '../../protocol/https';
import { CHALLENGE_PATH } from '../router/haproxyConfig';
import { SECOND } from '../system/timing';
import { PROBE_AGENT } from '../../core/model/apps/traffic';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';

const ASK_MS = 6 * SECOND;
const MAX_ADDRESSES = 20;
/** As many as Let's Encrypt follows. */
const MAX_REDIRECTS = 10;

/** Each address of the domain, and who answers there. */
export const Reach = v.array(
  v.object({
    address: v.string(),
    answer: v.picklist(['cluster', 'stranger', 'silent', 'private']),
    /** The address has redirected to the same name with HTTPS, as a proxy may do. */
    redirectsToHttps: v.optional(v.boolean()),
    /** The status of the last response. */
    status: v.optional(v.number()),
  }),
);
export type Reach = v.InferOutput<typeof Reach>;

const isLocal = inNetworks('0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '::/127', 'fe80::/10');
const isPrivate = inNetworks(...PRIVATE_NETWORKS, 'fc00::/7');

const isOutOfReach = (address: string, { directory }: HttpsRecord): boolean =>
  isLocal(address) || (isPrivate(address) && isLetsEncrypt(directory));

function get(address: string, url: URL, signal: AbortSignal): Promise<IncomingMessage> {
  // Cloudflare may block a request without a User-Agent.
  const headers = { host: url.host, 'user-agent': PROBE_AGENT, accept: '*/*' };
  const options = { host: address, path: url.pathname + url.search, headers, agent: false, signal };
  // The authority accepts any certificate here too. The request holds no secret.
  const tls = { servername: url.hostname, rejectUnauthorized: false };
  return new Promise((resolve, reject) => {
    const sent = url.protocol === 'https:' ? getSecure({ ...options, ...tls }, resolve) : getPlain(options, resolve);
    sent.on('error', reject);
  });
}

/** Where a reply leads, if the authority would follow it. */
function redirectOf({ statusCode = 0, headers: { location } }: IncomingMessage, from: URL): URL | undefined {
  if (statusCode < 300 || statusCode >= 400 || location === undefined) return undefined;
  const url = new URL(location, from);
  return ['http:', 'https:'].includes(url.protocol) && url.port === '' ? url : undefined;
}

/** Asks for the answer to a challenge, as the authority would. */
async function ask(address: string, domain: string, account: HttpsRecord): Promise<Reach[number]> {
  if (isOutOfReach(address, account)) return { address, answer: 'private' };
  const token = randomBytes(16).toString('hex');
  const expected = `${token}.${account.thumbprint}`;
  const signal = AbortSignal.timeout(ASK_MS);
  const found: Reach[number] = { address, answer: 'silent' };

  async function follow(url: URL, redirects: number): Promise<void> {
    const target = url.hostname === domain ? address : (await lookup(url.hostname, 4)).address;
    if (isOutOfReach(target, account)) return;
    if (url.origin === `https://${domain}`) found.redirectsToHttps = true;
    const reply = await get(target, url, signal);
    found.answer = 'stranger';
    found.status = reply.statusCode;
    let body = '';
    for await (const chunk of reply) if ((body += String(chunk)).length > expected.length) break;
    const next = redirectOf(reply, url);
    if (body === expected) found.answer = 'cluster';
    else if (next !== undefined && redirects < MAX_REDIRECTS) await follow(next, redirects + 1);
  }

  // After a failure, `found` says how far the request came.
  await follow(new URL(`http://${domain}${CHALLENGE_PATH}${token}`), 0).catch(reportIfUnexpected);
  return found;
}

export async function findReach(domain: string, account: HttpsRecord): Promise<Reach> {
  const found = await lookup(domain, { all: true }).catch(fallBackTo([]));
  const addresses = [...new Set(found.map(({ address }) => address))].sort().slice(0, MAX_ADDRESSES);
  return await Promise.all(addresses.map((address) => ask(address, domain, account)));
}

/** Whether a proxy may have failed at the routers' handshake. It then answers with a server error, or not at all after its redirect. */
export const mayLackCertificate = (reach: Reach): boolean =>
  reach.some(
    ({ redirectsToHttps, status = 0 }) => redirectsToHttps === true && [3, 5].includes(Math.floor(status / 100)),
  );

/** If the name answers over HTTPS while the routers have no certificate for it, then its proxy asks them over HTTP. */
export function findsPlainProxy(
  { issued, needsPlaceholder, hasPlainProxy }: CertificateRecord,
  reach: Reach,
  now: number,
): boolean {
  const working = reach.filter(({ answer }) => answer === 'cluster');
  if (working.length > 0 && !working.some(({ redirectsToHttps }) => redirectsToHttps)) return false;
  const canUseHttps = needsPlaceholder === true || (issued !== undefined && issued.expiresAt > now);
  return hasPlainProxy === true || (working.length > 0 && !canUseHttps);
}

/** Most nodes have no IPv6, so such an address may belong to a working proxy. If it is dead, the authority falls back to IPv4. */
const isUnchecked = ({ address, answer }: Reach[number]): boolean => answer === 'silent' && isIPv6(address);

/** Adds a likely cause to the authority's refusal: it prefers IPv6, which the node could not check. */
export function withIpv6Advice(refusal: string, reach: Reach): string {
  const address = reach.find(isUnchecked)?.address;
  return address === undefined
    ? refusal
    : `${refusal}. Delete the AAAA record ${address}, unless it belongs to your proxy`;
}

/**
 * Returns undefined if an order may go ahead. Up to `deadNodes` addresses may be unreachable, because DNS may still list them. A renewal is tried as
 * long as any address leads here: a failed order costs less than an expired certificate.
 */
export function reachProblem(
  domain: string,
  reach: Reach,
  { deadNodes, isRenewal }: { readonly deadNodes: number; readonly isRenewal: boolean },
): string | undefined {
  if (reach.length === 0) return `${domain} has no address in DNS. Point it to the cluster.`;
  const checked = reach.every(isUnchecked) ? reach : reach.filter((each) => !isUnchecked(each));
  const wrong = checked.filter(({ answer }) => answer !== 'cluster');
  const areDeadNodes = wrong.length <= deadNodes && wrong.every(({ answer }) => answer === 'silent');
  const [first] = wrong;
  if (first === undefined || (wrong.length < checked.length && (isRenewal || areDeadNodes))) return undefined;
  const { address, answer, redirectsToHttps } = first;
  if (redirectsToHttps === true)
    return `${domain} points to ${address}, where another server answers and redirects to HTTPS. Correct its DNS record. If that is your proxy, exempt ${CHALLENGE_PATH} from its redirect, or let it accept a self-signed certificate for now (at Cloudflare: "Full" instead of "Full (strict)").`;
  // The authority prefers IPv6.
  if (isIPv6(address)) return `${domain} has the AAAA record ${address}, but the routers use IPv4 only. Delete it.`;
  if (answer === 'private') return `${domain} points to ${address}, which is not public. Correct its DNS record.`;
  return answer === 'stranger'
    ? `${domain} points to ${address}, where another server answers. Correct its DNS record.`
    : `${domain} points to ${address}, which does not answer on port 80. Correct its DNS record, or open the port.`;
}
