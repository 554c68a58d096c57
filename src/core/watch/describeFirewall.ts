import { describeServices, describeSshRule, describeSshSources } from '../model/cluster/exposure';
import type { NodeSnapshot } from '../model/cluster/snapshot';
import { capitalize } from '../model/format';
import type { Observation } from './observation';
import type { TrackedCluster } from './tracked';

export interface FirewallTrouble {
  /** A short text for the summary. The cluster is not "healthy" then. */
  readonly fact: string;
  /** Full sentences, with what to do. */
  readonly problem: string;
  /** True if Repair Cluster fixes it. */
  readonly isRepairable: boolean;
}

/** Finds the worst problem in the firewall rules. Ports are not scanned. */
export function describeFirewall(
  cluster: TrackedCluster,
  seen: Observation,
  { nodes, isInstalled }: { readonly nodes: readonly NodeSnapshot[]; readonly isInstalled: boolean },
): FirewallTrouble | undefined {
  return cluster.activity === undefined
    ? (describeUnprotected(cluster, seen, isInstalled) ??
        describeSeparated(cluster, seen) ??
        describeOpened(seen, isInstalled) ??
        describeNarrowSsh(seen, nodes) ??
        describeDenied(seen))
    : undefined;
}

function describeUnprotected(
  { platform }: TrackedCluster,
  seen: Observation,
  isInstalled: boolean,
): FirewallTrouble | undefined {
  const { bare = [] } = seen.exposure ?? {};
  if (bare.length === 0) {
    return undefined;
  }
  const open = describeServices(platform.ports.private, isInstalled);
  const fact = `no cloud firewall protects ${bare.join(', ')}`;
  const problem = `Open to the Internet: ${open}. ${capitalize(fact)}. Run Repair Cluster to restore the firewall.`;
  return { fact, problem, isRepairable: true };
}

function describeSeparated(
  { platform }: TrackedCluster,
  { areNodesSeparated }: Observation,
): FirewallTrouble | undefined {
  if (areNodesSeparated !== true) {
    return undefined;
  }
  const fact = 'the cloud firewall blocks traffic between the nodes';
  const problem = `${capitalize(fact)}, which ${platform.consensus} and the platform need. Run Repair Cluster to restore the rules.`;
  return { fact, problem, isRepairable: true };
}

function describeDenied({ denyingFirewall }: Observation): FirewallTrouble | undefined {
  if (denyingFirewall === undefined) return undefined;
  const fact = `the cloud firewall ${denyingFirewall} denies traffic between the nodes`;
  const problem = `${capitalize(fact)}. Change its deny rule in the control panel, so that it leaves out their private addresses.`;
  return { fact, problem, isRepairable: false };
}

function describeOpened(seen: Observation, isInstalled: boolean): FirewallTrouble | undefined {
  const { opened = [] } = seen.exposure ?? {};
  const facts = opened.flatMap(({ firewall, services }) => {
    const open = describeServices(services, isInstalled);
    return open === '' ? [] : [`the cloud firewall ${firewall} opens ${open} to the Internet`];
  });
  if (facts.length === 0) {
    return undefined;
  }
  const fact = facts.join('; ');
  const problem = `${capitalize(fact)}. If this is not intended, change the rule in the control panel.`;
  return { fact, problem, isRepairable: false };
}

/** Explains why no node answers if SSH is allowed from some addresses only. */
function describeNarrowSsh({ exposure }: Observation, nodes: readonly NodeSnapshot[]): FirewallTrouble | undefined {
  const isUnreachable =
    nodes.some(({ state }) => state === 'unreachable') && nodes.every(({ state }) => state !== 'ready');
  if (exposure?.sshFrom === undefined || !isUnreachable) {
    return undefined;
  }
  const { sshFrom } = exposure;
  return { fact: describeSshRule(sshFrom), problem: capitalize(describeSshSources(sshFrom)), isRepairable: false };
}
