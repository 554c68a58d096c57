import { invalidInput } from '../../../core/model/errors';
import { readDomain } from '../../../core/ssh/readDomain';
import type { Run } from '../../../core/ports/step';
import { getKey, setKey } from '../clients/anyNode';
import { PLATFORM_ADDRESSES } from './appRules';

/** The routers look for a host among the domains of all apps first, and then choose the app by the first part of the host. */

const BUCKET_KEY = '/deis/router/serverNameHashBucketSize';
/** Holds a domain of 255 characters. The default of 64 holds 46: with a longer one, nginx refuses every new configuration. */
const BUCKET_SIZE = 512;

/** Lets the routers take domains of any length. Routers that a long domain has stopped follow changes again. */
export async function allowLongDomains(run: Run): Promise<void> {
  if (Number(await getKey(run, BUCKET_KEY)) >= BUCKET_SIZE) return;
  await setKey(run, BUCKET_KEY, String(BUCKET_SIZE));
}

/** Apps answer below these domains. Open App in Browser uses `localhost`. */
async function readAppDomains(run: Run): Promise<string[]> {
  const domain = (await readDomain(run)) ?? run.journal.data.domain;
  return [...(domain === undefined ? [] : [domain.toLowerCase()]), 'localhost'];
}

const ownerOf = (run: Run, domain: string): Promise<string | undefined> => getKey(run, `/deis/domains/${domain}`);

/** @throws ClusterError invalidInput if the domain would take the requests of the platform or of another of the `apps` */
export async function refuseTakenDomain(run: Run, app: string, domain: string, apps: readonly string[]): Promise<void> {
  const owner = await ownerOf(run, domain);
  if (owner !== undefined && owner !== app) {
    throw invalidInput(`${domain} is a domain of the app ${owner}. Remove it there first.`);
  }
  const [name = '', ...parent] = domain.split('.');
  if (name === app || !(await readAppDomains(run)).includes(parent.join('.'))) return;
  if ([...PLATFORM_ADDRESSES, await getKey(run, '/deis/controller/subdomain')].includes(name)) {
    throw invalidInput(`${domain} is an address of the platform. Choose another domain.`);
  }
  if (apps.includes(name)) throw invalidInput(`${domain} is the address of the app ${name}. Choose another domain.`);
}

/** @throws ClusterError invalidInput if another app would get the requests of a new app with this name */
export async function refuseTakenAddress(run: Run, app: string): Promise<void> {
  for (const parent of await readAppDomains(run)) {
    const owner = await ownerOf(run, `${app}.${parent}`);
    if (owner !== undefined && owner !== app) {
      throw invalidInput(`${app}.${parent} is a domain of the app ${owner}. Remove it there, or choose another name.`);
    }
  }
}
