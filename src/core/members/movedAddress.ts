import { dnsChoiceOf } from '../dns/dnsChoice';
import { nodeNamed } from '../nodes/nodes';
import type { Run } from '../ports/step';
import { readDomain } from '../nodes/readDomain';
import { isOnComputer } from '../model/cluster';

/** A node that has a new public address, or that was removed. */
export interface MovedNode {
  readonly oldAddress: string;
  /** Absent if the node was removed. */
  readonly newAddress?: string;
  /** True if the platform's domain points to the old address, so that apps can't be reached by name. */
  readonly isDomainDead: boolean;
  readonly sentence: string;
}

/** Undefined if there is no platform, or if no DNS name points to the old address. */
export async function adviseOnAddress(run: Run, name: string, oldAddress: string): Promise<MovedNode | undefined> {
  if (isOnComputer(run.journal.data.spec)) return undefined;
  const exists = run.journal.data.nodes.some((node) => node.name === name);
  const newAddress = exists ? nodeNamed(run, name).publicAddress : undefined;
  const domain = (await readDomain(run).catch(() => undefined)) ?? run.journal.data.domain;
  if (domain === undefined || newAddress === oldAddress) {
    return undefined;
  }
  const isDomainDead = domain.includes(oldAddress) || domain.includes(oldAddress.replaceAll('.', '-'));
  const moved = { oldAddress, isDomainDead, ...(newAddress === undefined ? {} : { newAddress }) };
  if (isDomainDead) {
    return {
      ...moved,
      sentence: `Apps can't be reached by name: the platform's domain ${domain} points to the old address of ${name}. Run Configure Platform and choose another domain.`,
    };
  }
  if (dnsChoiceOf(run.journal.data, domain).kind !== 'own') {
    return undefined; // The domain points to another node, or its records have been updated.
  }
  const change = newAddress === undefined ? `remove ${oldAddress}` : `replace ${oldAddress} with ${newAddress}`;
  return { ...moved, sentence: `If ${domain} has DNS records for ${name}, ${change} there.` };
}
