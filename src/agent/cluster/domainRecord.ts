/** The records that give each domain or wildcard to one app. */
import { createHash } from 'node:crypto';
import * as v from 'valibot';
import { withoutWildcards } from '../../core/model/apps/wildcards';
import { ignoreMissing, removeFromDocker } from '../docker/api';
import { AppDomain } from '../../protocol';
import { AppName } from '../../protocol/schemas';
import { createRecord, parseRecord, readConfig } from './recordStore';

export const DomainRecord = v.looseObject({ kind: v.literal('domain'), domain: AppDomain, app: AppName });

export const domainsOfApp = (
  { domains }: { readonly domains: readonly v.InferOutput<typeof DomainRecord>[] },
  app: string,
): string[] => domains.flatMap((each) => (each.app === app ? each.domain : []));

/** Those that a request can name, unlike a wildcard. */
export const exactDomainsOf: typeof domainsOfApp = (state, app) => withoutWildcards(domainsOfApp(state, app));

/** A name has 64 characters at most. */
export const domainName = (domain: string): string =>
  `deis.domain.${createHash('sha256').update(domain).digest('hex').slice(0, 40)}`;

/** Returns the app that has the domain afterwards. */
export async function claimDomain(domain: string, app: string): Promise<string> {
  if (await createRecord(domainName(domain), { kind: 'domain', domain, app })) return app;
  return parseRecord(DomainRecord, await readConfig(domainName(domain))).app;
}

/** Leaves a domain that is another app's. */
export async function releaseDomain(domain: string, app: string): Promise<void> {
  const config = await readConfig(domainName(domain)).catch(ignoreMissing);
  if (config !== undefined && parseRecord(DomainRecord, config).app === app)
    await removeFromDocker(`/configs/${config.ID}`);
}
