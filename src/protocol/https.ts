/** The part of the protocol for HTTPS. The extension checks the rules before a call, the agent again. */
import * as v from 'valibot';
import { bundleSizeProblem } from '../core/model/apps/https';
import type { Calls } from './declaration';
import { appDomainProblem } from './rules';
import { AppName, validatedText } from './schemas';

/** The label of the Swarm configs that hold certificates. */
export const PEM_LABEL = 'deis.pem';

const MAX_URL = 500;
const MAX_EMAIL = 254;

export function directoryProblem(url: string): string | undefined {
  const parsed = /^https:\/\/[!-~]+$/.test(url) && URL.canParse(url) ? new URL(url) : undefined;
  if (parsed === undefined || url.length > MAX_URL)
    return `The directory URL of a certificate authority must begin with https:// and have at most ${MAX_URL} characters.`;
  return parsed.username === '' && parsed.password === ''
    ? undefined
    : 'The directory URL of a certificate authority must not contain a user name or password.';
}

/** The rule is strict because uacme puts the address into JSON without escaping it. */
export const emailProblem = (email: string): string | undefined =>
  email.length <= MAX_EMAIL && /^\w[\w.+'-]*@[a-z0-9-]+\.[a-z0-9.-]*[a-z0-9]$/i.test(email)
    ? undefined
    : `Enter one email address of at most ${MAX_EMAIL} characters, such as ann@example.com.`;

/** True for the staging service too. Unlike Let's Encrypt, another authority may be able to reach a private network. */
export const isLetsEncrypt = (directory: string): boolean => new URL(directory).hostname.endsWith('.letsencrypt.org');

const Directory = v.pipe(
  v.string(),
  v.check(
    (url) => directoryProblem(url) === undefined,
    ({ input }) => directoryProblem(input) ?? '',
  ),
);
const Email = v.pipe(
  v.string(),
  v.check(
    (email) => emailProblem(email) === undefined,
    ({ input }) => emailProblem(input) ?? '',
  ),
);

/** `Certificate` in core/model/apps/https.ts explains the fields. */
export const Certificate = v.object({
  domain: v.string(),
  state: v.picklist(['off', 'impossible', 'ordering', 'issued', 'unresolved', 'failed', 'givenUp']),
  expiresAt: v.optional(v.number()),
  problem: v.optional(v.string()),
  nextTryAt: v.optional(v.number()),
  hasSharedQuota: v.boolean(),
  isOwn: v.optional(v.boolean()),
  heldFor: v.optional(v.array(v.string())),
});
export type Certificate = v.InferOutput<typeof Certificate>;

/** A certificate, its chain and its key, as PEM. It is a secret. */
export const CertificateBundle = validatedText(bundleSizeProblem);

const OF_OWN_CERTIFICATE = {
  to: 'anyNode',
  waitsForQuorum: true,
  ability: 'https',
  result: v.object({ message: v.string(), warning: v.optional(v.string()) }),
} as const;

export const HTTPS_CALLS = {
  /** Finds the URL of the authority's terms, if it has any, without accepting them. */
  readTerms: {
    to: 'anyNode',
    input: v.object({ directory: Directory }),
    result: v.object({ url: v.optional(v.string()) }),
  },
  /** Accepts the terms and makes an account. The leader orders the certificates afterwards. */
  enableHttps: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({
      directory: Directory,
      email: v.optional(Email),
      /** Without it, the call fails with `taken` if valid certificates of another authority would be lost. */
      replaceCertificates: v.optional(v.boolean()),
      /** The first order makes the account. Nothing happens if HTTPS has ever been on. */
      isSetup: v.optional(v.boolean()),
    }),
    result: v.object({}),
  },
  /** The account and the certificates stay stored, because the authority limits how many new ones it issues. */
  disableHttps: { to: 'anyNode', waitsForQuorum: true, input: v.object({}), result: v.object({}) },
  /** It serves those of the app's domains that it covers. These two end when the reachable routers have the change. */
  addCertificate: { ...OF_OWN_CERTIFICATE, input: v.object({ app: AppName, pem: CertificateBundle }) },
  /** It removes the one that serves `domain`, or else all of the app. With its `expiresAt`, a repeated call leaves the one that has taken over. */
  removeCertificate: {
    ...OF_OWN_CERTIFICATE,
    input: v.object({
      app: AppName,
      domain: v.optional(validatedText(appDomainProblem)),
      expiresAt: v.optional(v.number()),
    }),
  },
} as const satisfies Calls;
