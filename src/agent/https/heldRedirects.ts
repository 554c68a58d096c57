/**
 * A deploy fills in http:// if the certificate is late. After a redirect to HTTPS, browsers would block the front end's calls to that address.
 * So the name's first redirect waits for those variables. Once it has begun, nothing holds it again.
 */
import { refersToAddress } from '../../core/deploy/file/references';
import { isOverridden, lastTextOf } from '../../core/deploy/file/owner';
import { fieldId } from '../../core/model/apps/appFile';
import { findHttpVariables } from '../../core/model/apps/https';
import { hashOf } from '../../core/model/hash';
import { appsOfSite } from '../apps/releases/keptPlans';
import type { AppRecord } from '../cluster/appRecord';
import { readRelease, type ReleaseData } from '../cluster/releaseRecord';
import type { State } from '../cluster/state';
import { ownerOf } from '../router/installed';
import { MINUTE } from '../system/timing';
import { mayHoldRedirect } from './schedule';

/** A new app may be between reading its address and its first release for this long. */
const FIRST_DEPLOY_MS = 60 * MINUTE;

function listPlain(app: string, { config, build }: ReleaseData, domain: string): string[] {
  const { record, publicHashes } = build ?? {};
  const plain = findHttpVariables(config, [domain]);
  return Object.entries(config).flatMap(([name, value]) => {
    const isFilledIn = refersToAddress(lastTextOf(record, fieldId('value', name)) ?? '');
    if (!isFilledIn) return [];
    if (Object.hasOwn(plain, name)) return isOverridden({ record, config }, name) ? [] : `${name} of ${app}`;
    // Pages keep the address that they were built with.
    const before = value.replaceAll(`s://${domain}`, `://${domain}`);
    return before !== value && publicHashes?.[name] === hashOf(before) ? `${name} in the image of ${app}` : [];
  });
}

const isDeploying = ({ change, prepared, releases, createdAt = 0 }: AppRecord): boolean =>
  change !== undefined ||
  prepared !== undefined ||
  (releases[0]?.tag === undefined && Date.now() < createdAt + FIRST_DEPLOY_MS);

/**
 * What the name's redirect waits for, or undefined if it may begin. `isLate`: a deploy that is under way may have filled in http://, so
 * the list is empty until that has ended.
 */
export async function findHolders(state: State, domain: string, isLate: boolean): Promise<string[] | undefined> {
  const owner = ownerOf(state, domain);
  if (owner === undefined || !mayHoldRedirect(state, domain)) return undefined;
  const names = appsOfSite(state, owner);
  const site = state.apps.filter(({ name }) => names.includes(name));
  const holders = [];
  for (const { name, releases } of site) holders.push(...listPlain(name, await readRelease(releases[0]), domain));
  return holders.length > 0 || (isLate && site.some(isDeploying)) ? holders : undefined;
}
