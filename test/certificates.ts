/** Makes certificates with any names and dates, without a program that users' computers may lack. */
import { createPublicKey, generateKeyPairSync, randomBytes, sign, X509Certificate, type KeyObject } from 'node:crypto';

const DAY = 86_400_000;

function der(tag: number, ...parts: (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const { length } = body;
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.from([tag, ...size]), body]);
}

const sequence = (...parts: Buffer[]): Buffer => der(0x30, ...parts);
const oid = (hex: string): Buffer => der(6, Buffer.from(hex, 'hex'));
const nameOf = (name: string): Buffer => sequence(der(0x31, sequence(oid('550403'), der(12, name))));
const timeOf = (time: number): Buffer => der(23, new Date(time).toISOString().replaceAll(/^..|[-:T]|\.\d+/g, ''));
const extension = (id: string, ...parts: Buffer[]): Buffer => sequence(oid(id), der(4, sequence(...parts)));
const ECDSA_WITH_SHA256 = sequence(oid('2a8648ce3d040302'));

export interface Made {
  readonly name: string;
  readonly privateKey: KeyObject;
  /** These two are PEM. */
  readonly certificate: string;
  readonly key: string;
}

interface Options {
  /** Without it, the certificate signs itself. */
  readonly by?: Made;
  /** Without them, it is that of an authority. */
  readonly domains?: readonly string[];
  /** Its first and last day, counted from now. */
  readonly days?: readonly [number, number];
  readonly rsaBits?: number;
  /** The first byte of its key usage, in which 0x80 allows signatures. */
  readonly usage?: number;
  /** Without it, the certificate gets a new key. */
  readonly privateKey?: KeyObject;
}

const newKey = (rsaBits: number | undefined): KeyObject =>
  (rsaBits === undefined
    ? generateKeyPairSync('ec', { namedCurve: 'P-256' })
    : generateKeyPairSync('rsa', { modulusLength: rsaBits })
  ).privateKey;

export function makeCertificate(name: string, options: Options = {}): Made {
  const { by, domains, days = [-1, 90], rsaBits, usage, privateKey = newKey(rsaBits) } = options;
  const purpose =
    domains === undefined
      ? extension('551d13', der(1, Buffer.from([255])))
      : extension('551d11', ...domains.map((domain) => der(0x82, domain)));
  const usages = usage === undefined ? [] : [sequence(oid('551d0f'), der(4, der(3, Buffer.from([0, usage]))))];
  const signed = sequence(
    der(0xa0, der(2, Buffer.from([2]))),
    der(2, Buffer.from([1]), randomBytes(8)),
    ECDSA_WITH_SHA256,
    nameOf(by?.name ?? name),
    sequence(...days.map((day) => timeOf(Date.now() + day * DAY))),
    nameOf(name),
    createPublicKey(privateKey).export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(purpose, ...usages)),
  );
  const signature = der(3, Buffer.from([0]), sign('sha256', signed, by?.privateKey ?? privateKey));
  const certificate = new X509Certificate(sequence(signed, ECDSA_WITH_SHA256, signature)).toString();
  return { name, privateKey, certificate, key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })) };
}

/** A private authority with an intermediate certificate. `bundleFor` gives all that `certs:add` needs. */
export function makeAuthority() {
  const root = makeCertificate('Test Root', { days: [-900, 900] });
  const issuer = makeCertificate('Test Issuer', { by: root, days: [-900, 900] });
  const issue = (domains: readonly string[], options: Options = {}): Made =>
    makeCertificate('Test Server', { by: issuer, domains, ...options });
  function bundleFor(domains: readonly string[], options: Options = {}): string {
    const { certificate, key } = issue(domains, options);
    return certificate + issuer.certificate + root.certificate + key;
  }
  return { root, issuer, issue, bundleFor };
}
