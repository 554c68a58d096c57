/** The record of a certificate that the owner has installed. The chain and its key are the data of the same config, so they come and go with it. */
import * as v from 'valibot';
import { AppDomain } from '../../protocol';
import { AppName } from '../../protocol/schemas';

/** Times are in milliseconds since the epoch. */
export const InstalledRecord = v.looseObject({
  kind: v.literal('installedCertificate'),
  app: AppName,
  /** The SHA-256 of chain and key. */
  id: v.pipe(v.string(), v.hexadecimal()),
  /** All names of the certificate, so that it also serves a domain that the app gets later. */
  names: v.array(AppDomain),
  /** A certificate replaces earlier ones with the same names. */
  addedAt: v.number(),
  /** Since when its domains have had certificates without a gap. */
  since: v.number(),
  expiresAt: v.number(),
});
export type InstalledRecord = v.InferOutput<typeof InstalledRecord>;

/** A name has 64 characters at most. */
export const installedName = ({ app, id }: Pick<InstalledRecord, 'app' | 'id'>): string =>
  `deis.tls.${id.slice(0, 14)}.${app}`;
