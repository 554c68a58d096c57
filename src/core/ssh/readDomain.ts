import { invalidInput } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import { wildcardDomain } from '../model/cluster/names';
import type { Run } from '../ports/step';
import { onAnyNode } from './nodes';

/** The domain as the cluster has it, where the owner may have changed it. Undefined: it has none yet. */
export const readDomain = (run: Run): Promise<string | undefined> =>
  onAnyNode(run, (node) => run.platform.routing.readDomain(node, run.signal));

/** The domain for a platform without one: its last domain, the one in the spec, or one that needs no DNS setup. */
export function defaultDomain({
  spec,
  nodes = [],
  domain,
  reservedIp,
}: Readonly<Partial<Journal>>): string | undefined {
  // A server behind a jump host may have only its private address.
  const first = nodes.find(({ publicAddress, privateAddress }) => publicAddress !== privateAddress) ?? nodes[0];
  const address = reservedIp?.address ?? first?.publicAddress;
  return domain ?? spec?.domain ?? (address === undefined ? undefined : wildcardDomain(address));
}

/** The same. @throws ClusterError invalidInput if there is none */
export function domainOf(run: Run): string {
  const chosen = defaultDomain(run.journal.data);
  if (chosen === undefined) {
    throw invalidInput(
      'The platform has no domain, and the first node has no address to derive one from. Set a domain with Configure Platform.',
      'configurePlatform',
    );
  }
  return chosen;
}

/** Records the domain that the cluster has. One that the setup did not set is the owner's, and so are its DNS records. */
export async function adoptDomain(run: Run, domain: string | undefined): Promise<void> {
  if (domain === undefined || domain === run.journal.data.domain) return;
  await run.journal.change((journal) => {
    const isOwners = journal.domain !== undefined && !journal.dnsRecords?.some(({ name }) => name === domain);
    if (isOwners) journal.ownersDomain = domain;
    journal.domain = domain;
  });
}
