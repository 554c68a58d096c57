/** Checks the owner's certificate. HAProxy accepts an expired one, and a key or a chain that browsers can't use. */
import type { X509Certificate } from 'node:crypto';
import { dayOf } from '../../core/model/apps/https';
import { covers } from '../../core/model/apps/wildcards';
import { appDomainProblem } from '../../protocol/rules';
import { adviseConversion, certificatesIn, readCertificates, readKey, refusal } from './pemBlocks';

const SERVER_AUTHENTICATION = '1.3.6.1.5.5.7.3.1';
const RSA_BITS = { least: 2_048, most: 8_192 };
/** Browsers need the curve's name and an uncompressed point. Node shows neither, so these are the bytes of P-256 and P-384 with both. */
const SERVER_CURVES = ['06082a8648ce3d03010703420004', '06052b8104002203620004'];
const ISSUER_CURVES = [...SERVER_CURVES, '06052b810400230381860004'];
/** The identifiers of signatures with MD5 or SHA-1. */
const WEAK_SIGNATURES = ['06092a864886f70d010104', '06092a864886f70d010105', '06072a8648ce3d0401'];
/** The extension Key Usage, critical or not, whose first bit is not set. That bit allows signatures. Node does not show it. */
const WITHOUT_SIGNING = /^(?:..)*?0603551d0f(?:0101ff)?040[45]030[23]0[0-7][0-7]/;
/** It bounds the search among authorities that have signed each other. */
const MAX_CHAIN = 7;

export interface Bundle {
  /** The certificate, its chain in order, and the key. */
  readonly pem: string;
  readonly names: string[];
  readonly expiresAt: number;
  /** False: its chain ends at a root that the nodes don't know. */
  readonly isTrusted: boolean;
}

type Chain = readonly X509Certificate[];

const endOf = ({ validTo }: X509Certificate): number => Date.parse(validTo);
const isCurrent = (each: X509Certificate, now: number): boolean =>
  Date.parse(each.validFrom) <= now && now < endOf(each);

const hasSigned = (issuer: X509Certificate, issued: X509Certificate): boolean =>
  issued.checkIssued(issuer) && issued.verify(issuer.publicKey);
const isSelfSigned = (each: X509Certificate): boolean => each.subject === each.issuer && each.verify(each.publicKey);

const hasBytes = ({ raw }: X509Certificate, choices: readonly string[]): boolean =>
  choices.some((hex) => raw.includes(hex, 0, 'hex'));

/** Nobody checks the signature of a root. */
const isWeaklySigned = (each: X509Certificate): boolean => hasBytes(each, WEAK_SIGNATURES) && !isSelfSigned(each);

function hasUsableKey(each: X509Certificate, curves: readonly string[]): boolean {
  const { asymmetricKeyType: type, asymmetricKeyDetails: { modulusLength = 0 } = {} } = each.publicKey;
  if (type === 'rsa') return modulusLength >= RSA_BITS.least && modulusLength <= RSA_BITS.most;
  return type === 'ec' && hasBytes(each, curves);
}

/** Browsers ignore the common name. Node escapes a comma within a name. */
const namesOf = ({ subjectAltName = '' }: X509Certificate): string[] =>
  subjectAltName
    .split(', ')
    .flatMap((entry) => /^DNS:(.*)/.exec(entry)?.[1]?.toLowerCase() ?? [])
    .filter((name) => appDomainProblem(name) === undefined);

function leafProblem(leaf: X509Certificate, now: number): string | undefined {
  if (!hasUsableKey(leaf, SERVER_CURVES))
    return 'Browsers accept only RSA keys of 2,048 to 8,192 bits, and ECDSA keys on the named curves P-256 and P-384. Get a certificate for such a key.';
  if (endOf(leaf) <= now) return `The certificate expired on ${dayOf(endOf(leaf))}. Get a new one.`;
  if (!isCurrent(leaf, now))
    return `The certificate is valid only from ${new Date(leaf.validFrom).toISOString()}. Add it then.`;
  // Node leaves it undefined if the certificate may be used for anything.
  if ((leaf.keyUsage as string[] | undefined)?.includes(SERVER_AUTHENTICATION) === false)
    return 'The certificate is not for servers. Get one for a TLS server.';
  if (WITHOUT_SIGNING.test(leaf.raw.toString('hex')))
    return "The certificate's key usage lacks Digital Signature, so Chrome would reject it. Get one that allows signatures.";
  if (isWeaklySigned(leaf)) return 'Browsers reject a signature with SHA-1 or MD5. Get a certificate with SHA-256.';
  if (namesOf(leaf).length === 0)
    return 'The certificate has no domain among its subject alternative names, and browsers ignore the common name. Get one that lists the domains as alternative names.';
  return undefined;
}

function remembering<T>(find: (each: X509Certificate) => T): (each: X509Certificate) => T {
  const found = new Map<X509Certificate, T>();
  return (each) => found.get(each) ?? (found.set(each, find(each)).get(each) as T);
}

/** The item with the highest scores, of which the first counts most. Of equal ones, it is the first. */
function best<T>(items: readonly T[], scoresOf: (item: T) => readonly (number | boolean)[]): T | undefined {
  const scored = items.map((item) => ({ item, scores: scoresOf(item).map(Number) }));
  scored.sort((a, b) => b.scores.map((score, at) => score - (a.scores[at] ?? 0)).find(Boolean) ?? 0);
  return scored[0]?.item;
}

/** Every way from a certificate towards a root. Expired issuers are left out, because old bundles have a needless one at their end. */
function chainFinder(given: Chain, now: number): (leaf: X509Certificate) => Chain[] {
  const authorities = given.filter((each) => each.ca && isCurrent(each, now) && !isWeaklySigned(each));
  const issuersOf = remembering((issued) => {
    const all = isSelfSigned(issued) ? [] : authorities.filter((each) => hasSigned(each, issued));
    const ways = all.map((each) => (isSelfSigned(each) ? '' : each.issuer));
    return all.filter((_, at) => ways.indexOf(ways[at] ?? '') === at);
  });
  const extend = (chain: Chain, last: X509Certificate): Chain[] => {
    // One that an authority of the chain has signed only leads back.
    const isNew = (next: X509Certificate) => !issuersOf(next).some((each) => each === last || chain.includes(each));
    const issuers = chain.length + 1 < MAX_CHAIN ? issuersOf(last).filter(isNew) : [];
    return issuers.length === 0 ? [[...chain, last]] : issuers.flatMap((next) => extend([...chain, last], next));
  };
  return (leaf) => extend([], leaf);
}

function chainProblem(chain: Chain, isComplete: boolean, text: string): string | undefined {
  const { issuer = '' } = chain.at(-1) ?? {};
  const name = (/^CN=(.+)/m.exec(issuer)?.[1] ?? issuer.replaceAll('\n', ', ').replaceAll('\\', '')).slice(0, 200);
  const advice =
    "Add the authority's intermediate certificates to the file, and for a private authority also its root.";
  if (!isComplete)
    return `The chain lacks a valid certificate of ${JSON.stringify(name)}, so browsers would reject it. ${adviseConversion(text) ?? advice}`;
  if (!chain.every((each) => hasUsableKey(each, ISSUER_CURVES)))
    return "An authority in the chain has a key that browsers can't use. Get a certificate from one with an RSA or ECDSA key.";
  return undefined;
}

/**
 * The order of the parts of `text` does not matter. `roots` has the trusted authorities, as PEM. If the key has several certificates,
 * the best one for `domains` is taken.
 * @throws AgentError invalidInput
 */
export function readBundle(text: string, roots: string, now: number, domains: readonly string[] = []): Bundle {
  const given = readCertificates(text).sort((a, b) => endOf(b) - endOf(a) || a.raw.compare(b.raw));
  const key = readKey(text);
  const known = certificatesIn(roots).filter((root) => isCurrent(root, now));
  const isByKnownRoot = remembering((each) => known.some((root) => hasSigned(root, each)));
  const isRoot = remembering(isSelfSigned);
  const findChains = chainFinder(given, now);

  const choices = given
    .filter((each) => each.checkPrivateKey(key))
    .map((leaf) => {
      const chains = findChains(leaf);
      // Each certificate that another authority has signed reaches the clients that know only that authority.
      const chain =
        best(chains, (each) => [
          each.some(isByKnownRoot),
          each.every((one) => hasUsableKey(one, ISSUER_CURVES)),
          each.filter((one) => !isRoot(one) && isByKnownRoot(one)).length,
          each.filter((one) => !isRoot(one)).length,
        ]) ?? [];
      const isTrusted = chain.some(isByKnownRoot);
      const isComplete = isTrusted || chains.some((each) => each.some(isRoot));
      const problem = leafProblem(leaf, now) ?? chainProblem(chain, isComplete, text);
      return { chain, isTrusted, problem, names: [...new Set(namesOf(leaf))], expiresAt: endOf(leaf) };
    });
  const chosen = best(choices, ({ problem, names, isTrusted, expiresAt }) => {
    const covered = domains.filter((domain) => names.some((name) => covers(name, domain))).length;
    return [problem === undefined, covered > 0, isTrusted, expiresAt, covered];
  });
  if (chosen === undefined)
    throw refusal(
      `The key does not belong to the certificate. ${adviseConversion(text) ?? 'Use the key with which the certificate was requested.'}`,
    );
  const { chain, problem, ...facts } = chosen;
  if (problem !== undefined) throw refusal(problem);
  return { pem: [...chain, key.export({ type: 'pkcs8', format: 'pem' })].map(String).join(''), ...facts };
}
