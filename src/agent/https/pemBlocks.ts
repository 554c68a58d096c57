/** Reads certificates and a key from the owner's text. No message quotes the text. */
import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { AgentError } from '../errors';
import { reportIfUnexpected } from '../system/unexpected';

const HOW_TO_BUNDLE =
  'Put the certificate, its chain and its key into one file: cat fullchain.pem key.pem > bundle.pem';

const FROM_PKCS7 =
  'A file is in the format PKCS #7. Convert it first: openssl pkcs7 -print_certs -in FILE -out chain.pem';
/** The identifier near the start of PKCS #7, which Windows labels as a certificate. */
const SIGNED_DATA = '06092a864886f70d010702';

/** Node reads none of these from a text, and the bytes of a binary file are already lost. */
const OTHER_FORMS: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN (?:PKCS ?#?7|CMS)/, FROM_PKCS7],
  [
    // eslint-disable-next-line no-control-regex -- these are the tags of integers and identifiers in DER
    /[\x02\x06]/,
    [
      'A file is binary. Convert it first.',
      'For .pfx or .p12: openssl pkcs12 -nodes -in FILE -out bundle.pem (with -legacy for an old file).',
      'For .p7b: openssl pkcs7 -print_certs -inform der -in FILE -out chain.pem.',
      'For .cer, .crt or .der: openssl x509 -inform der -in FILE -out certificate.pem.',
      'For a key: openssl pkey -inform der -in FILE -out key.pem',
    ].join(' '),
  ],
  [/\0/, 'A file is UTF-16, which can be read only by itself. Save each file as UTF-8.'],
  [
    /^[\w+/=\s]{200,}$/,
    'The text is base64, as in a secret of Kubernetes or Azure. Decode each file first: base64 -d < FILE > DECODED',
  ],
];

export const refusal = (message: string): AgentError => new AgentError('invalidInput', message);

/** Undefined unless a part of the text is in a form that is not read. */
export const adviseConversion = (text: string): string | undefined =>
  OTHER_FORMS.find(([form]) => form.test(text))?.[1];

/** A block may be indented or on one line, or have the escapes of a JSON string, or the no-break spaces of a web page. */
function readBlocks<T>(text: string, label: string, what: string, parse: (pem: string) => T): T[] {
  const blocks = text
    .replaceAll('\u00a0', ' ')
    .matchAll(new RegExp(`-----BEGIN (${label})-----([^-]*)(-----END \\1-----)?`, 'g'));
  return [...blocks].map(([, name = '', body = '', end = '']) => {
    const lines = body.replaceAll(/\s|\\[rn]|\\(?=\/)/g, '').replaceAll(/.{1,64}/g, '$&\n');
    if (Buffer.from(lines, 'base64').subarray(0, 20).includes(SIGNED_DATA, 0, 'hex')) throw refusal(FROM_PKCS7);
    try {
      return parse(`-----BEGIN ${name}-----\n${lines}${end}\n`);
    } catch (error) {
      reportIfUnexpected(error);
      throw refusal(`${what} is damaged. Copy it again, with its BEGIN and END lines.`);
    }
  });
}

export const certificatesIn = (text: string): X509Certificate[] =>
  readBlocks(text, '(?:TRUSTED |X509 )?CERTIFICATE', 'A certificate', (pem) => new X509Certificate(pem));

export function readCertificates(text: string): X509Certificate[] {
  const certificates = certificatesIn(text);
  if (certificates.length > 0) return certificates;
  const request = text.includes('CERTIFICATE REQUEST-----')
    ? 'It has only the request for one. Use the file that the authority has sent back.'
    : undefined;
  throw refusal(`The text has no certificate in PEM format. ${adviseConversion(text) ?? request ?? HOW_TO_BUNDLE}`);
}

export function readKey(text: string): KeyObject {
  if (/BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(text))
    throw refusal('The key has a passphrase. Remove it first: openssl pkey -in key.pem -out plain.pem');
  const [key, ...others] = readBlocks(text, '(?:RSA |EC |DSA )?PRIVATE KEY', 'The key', createPrivateKey);
  if (key === undefined)
    throw refusal(`The text has no private key in PEM format. ${adviseConversion(text) ?? HOW_TO_BUNDLE}`);
  if (others.some((other) => other.asymmetricKeyType !== key.asymmetricKeyType || !other.equals(key)))
    throw refusal('The text has several private keys. Add one certificate at a time.');
  return key;
}
