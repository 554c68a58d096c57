/** The records of HTTPS. Times are in milliseconds since the epoch. */
import * as v from 'valibot';
import { Domain } from '../../protocol';

/** The account at the certificate authority. */
export const HttpsRecord = v.looseObject({
  kind: v.literal('https'),
  directory: v.string(),
  /** The private key, as PEM. */
  key: v.string(),
  thumbprint: v.pipe(v.string(), v.regex(/^[\w-]+$/)),
  /** When the user last accepted the terms. */
  acceptedAt: v.number(),
  /** Absent: HTTPS is off. */
  onSince: v.optional(v.number()),
});
export type HttpsRecord = v.InferOutput<typeof HttpsRecord>;

export const CertificateRecord = v.looseObject({
  kind: v.literal('certificate'),
  domain: Domain,
  issued: v.optional(
    v.looseObject({
      /** The SHA-256 of chain and key, which are stored apart: every node reads the records every few seconds. */
      id: v.pipe(v.string(), v.hexadecimal()),
      directory: v.string(),
      /** Since when the domain has had certificates without a gap. */
      since: v.number(),
      renewAt: v.number(),
      expiresAt: v.number(),
      /** Present until the domain's first redirect. It names the variables that still have http://. */
      heldFor: v.optional(v.array(v.string())),
    }),
  ),
  /** The orders since the last success. One is counted before it begins, so that it counts even if its node dies. */
  tries: v.optional(
    v.looseObject({
      count: v.number(),
      /** How many of them the authority has put off with a Retry-After. Those don't count as failures there. */
      putOff: v.optional(v.number()),
      lastAt: v.number(),
      directory: v.string(),
      /** Absent: the order is under way, or was cut off. */
      error: v.optional(v.string()),
      /** The authority's Retry-After. */
      notBefore: v.optional(v.number()),
    }),
  ),
  /** Since when no public app has had the domain. */
  unusedSince: v.optional(v.number()),
  /** Why the domain does not lead to the cluster. */
  unresolved: v.optional(v.string()),
  /** A proxy sends the authority's challenge over HTTPS, so the routers need some certificate before they can get a valid one. */
  needsPlaceholder: v.optional(v.boolean()),
  /** As of the last order, a proxy redirects to HTTPS itself and asks the routers over HTTP. They must not redirect again. */
  hasPlainProxy: v.optional(v.boolean()),
});
export type CertificateRecord = v.InferOutput<typeof CertificateRecord>;
