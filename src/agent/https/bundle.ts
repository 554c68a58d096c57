/** Checks the owner's certificate. HAProxy accepts an expired one, and a chain that browsers can't follow. No message quotes the text. */
import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { dayOf } from '../../core/model/apps/https';
import { appDomainProblem } from '../../protocol/rules';
import { AgentError } from '../errors';
import { reportIfUnexpected } from '../system/unexpected';

const SERVER_AUTHENTICATION = '1.3.6.1.5.5.7.3.1';
const HOW_TO_BUNDLE =
  'Put the certificate, its chain and its key into one file: cat fullchain.pem key.pem > bundle.pem';

export interface Bundle {
  /** The certificate, its chain in order, and the key. */
  readonly pem: string;
  readonly names: string[];
  readonly expiresAt: number;
  /** False: its chain ends at a root that the nodes don't know. */
  readonly isTrusted: boolean;
}

const refusal = (message: string): AgentError => new AgentError('invalidInput', message);

const blocksOf = (text: string, label: string): string[] =>
  text.match(new RegExp(`-----BEGIN (${label})-----[\\w\\s+/=]*-----END \\1-----`, 'g')) ?? [];

function parseBlock<T>(what: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    reportIfUnexpected(error);
    throw refusal(`${what} is damaged. Copy it again, with its BEGIN and END lines.`);
  }
}

function readKey(text: string): KeyObject {
  if (/BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(text))
    throw refusal('The key has a passphrase. Remove it first: openssl pkey -in key.pem -out plain.pem');
  const [block, second] = blocksOf(text, '(?:RSA |EC )?PRIVATE KEY');
  if (block === undefined) throw refusal(`The text has no private key in PEM format. ${HOW_TO_BUNDLE}`);
  if (second !== undefined) throw refusal('The text has several private keys. Add one certificate at a time.');
  const key = parseBlock('The key', () => createPrivateKey(block));
  if (key.asymmetricKeyType !== 'rsa' && key.asymmetricKeyType !== 'ec')
    throw refusal('Browsers accept only RSA and ECDSA keys. Get a certificate for such a key.');
  return key;
}

const endOf = ({ validTo }: X509Certificate): number => Date.parse(validTo);
const isCurrent = (each: X509Certificate, now: number): boolean =>
  Date.parse(each.validFrom) <= now && now < endOf(each);

const hasSigned = (issuer: X509Certificate, issued: X509Certificate): boolean =>
  issued.checkIssued(issuer) && issued.verify(issuer.publicKey);

/** The certificates that lead from `leaf` towards a root. Expired ones are left out, because old bundles have a needless one at their end. */
function buildChain(leaf: X509Certificate, others: readonly X509Certificate[], now: number): X509Certificate[] {
  const issuer = others.find((each) => each.ca && isCurrent(each, now) && hasSigned(each, leaf));
  const rest = others.filter(({ fingerprint256 }) => fingerprint256 !== issuer?.fingerprint256);
  return [leaf, ...(issuer === undefined || isSelfSigned(leaf) ? [] : buildChain(issuer, rest, now))];
}

const isSelfSigned = (each: X509Certificate): boolean => each.subject === each.issuer && each.verify(each.publicKey);

function checkLeaf(leaf: X509Certificate, now: number): void {
  if (endOf(leaf) <= now) throw refusal(`The certificate expired on ${dayOf(endOf(leaf))}. Get a new one.`);
  if (!isCurrent(leaf, now))
    throw refusal(`The certificate is valid only from ${new Date(leaf.validFrom).toISOString()}. Add it then.`);
  // Node leaves it undefined if the certificate may be used for anything.
  if ((leaf.keyUsage as string[] | undefined)?.includes(SERVER_AUTHENTICATION) === false)
    throw refusal('The certificate is not for servers. Get one for a TLS server.');
}

/** Browsers ignore the common name. Node escapes a comma within a name. */
const namesOf = ({ subjectAltName = '' }: X509Certificate): string[] =>
  subjectAltName
    .split(', ')
    .flatMap((entry) => /^DNS:(.*)/.exec(entry)?.[1]?.toLowerCase() ?? [])
    .filter((name) => appDomainProblem(name) === undefined);

/** The parts of `text` may have any order. `roots` has the trusted authorities, as PEM. @throws AgentError invalidInput */
export function readBundle(text: string, roots: string, now: number): Bundle {
  const given = blocksOf(text, 'CERTIFICATE').map((each) =>
    parseBlock('A certificate', () => new X509Certificate(each)),
  );
  if (given.length === 0) throw refusal(`The text has no certificate in PEM format. ${HOW_TO_BUNDLE}`);
  const key = readKey(text);
  const leaf = given.find((each) => each.checkPrivateKey(key));
  if (leaf === undefined)
    throw refusal('The key does not belong to the certificate. Use the key with which the certificate was requested.');
  checkLeaf(leaf, now);
  const chain = buildChain(leaf, given, now);
  const isTrusted = blocksOf(roots, 'CERTIFICATE').some((block) => {
    const root = new X509Certificate(block);
    return isCurrent(root, now) && chain.some((each) => hasSigned(root, each));
  });
  const last = chain.at(-1) ?? leaf;
  if (!isTrusted && !isSelfSigned(last))
    throw refusal(
      `The chain lacks a valid certificate of ${JSON.stringify(/^CN=(.{1,100})/m.exec(last.issuer)?.[1] ?? 'its issuer')}, so browsers would reject it. Add the authority's intermediate certificates to the file, and for a private authority also its root.`,
    );
  const pem = [...chain, key.export({ type: 'pkcs8', format: 'pem' })].map(String).join('');
  return { pem, names: [...new Set(namesOf(leaf))], expiresAt: endOf(leaf), isTrusted };
}
