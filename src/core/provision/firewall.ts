import type { Firewall, FirewallRule, FirewallSpec } from '../model/machines/cloud';
import { clusterTag } from '../model/cluster/cluster';
import { ClusterError, invalidInput } from '../model/errors';
import {
  coversMachine,
  describeSshSources,
  findExposure,
  hasPort,
  isInternet,
  isShielded,
  type Exposure,
} from '../model/cluster/exposure';
import type { Journal } from '../model/cluster/journal';
import { clusterName, firewallName } from '../model/cluster/names';
import { SSH_PORT } from '../model/network';
import { hasHostFirewall, machineWord } from '../model/machines/providers';
import { offers, partOf } from '../ports/cloud';
import { record, type Run } from '../ports/step';
import { effect } from './account';
import { letNodesIn, PRIVATE_RANGE, rulesFor } from './nodeTraffic';
import { readMachines } from './readMachines';

const ANYWHERE = ['0.0.0.0/0', '::/0'];
/** The step's id. Journals of earlier versions record opened ports only by this step. */
export const OPEN_PORTS = 'openPorts';

const fromWorld = (port: number): FirewallRule => ({ protocol: 'tcp', ports: String(port), addresses: ANYWHERE });

/** Opens every port between the nodes. */
const insideRules = (tag: string): FirewallRule[] =>
  ['tcp', 'udp'].map((protocol) => ({ protocol, ports: '0', tags: [tag] }));

/** Attached by tag before the machines exist, so the private services are never reachable from the Internet. */
export function firewallSpec(clusterId: string, publicPorts: readonly number[]): FirewallSpec {
  const tag = clusterTag(clusterId);
  return {
    name: firewallName(clusterId),
    tags: [tag],
    inbound: [
      ...[SSH_PORT, ...publicPorts].map(fromWorld),
      { protocol: 'icmp', ports: '0', addresses: ANYWHERE, tags: [tag] },
      ...insideRules(tag),
    ],
    // Nodes download images, use the discovery service, and need DHCP to keep the address of a custom image.
    outbound: [
      { protocol: 'tcp', ports: '0', addresses: ANYWHERE },
      { protocol: 'udp', ports: '0', addresses: ANYWHERE },
      { protocol: 'icmp', ports: '0', addresses: ANYWHERE },
    ],
  };
}

/** Looks by the id in the journal, then by name: the reply with the id may have been lost. */
export async function findFirewall(run: Run): Promise<Firewall | undefined> {
  const { cloud } = run.provider;
  if (!offers(cloud, 'firewalls')) return undefined;
  const { firewallId } = run.journal.data;
  if (firewallId !== undefined) {
    const firewall = await cloud.getFirewall(firewallId, run.signal);
    if (firewall !== undefined) {
      return firewall;
    }
  }
  const name = firewallName(run.clusterId);
  const firewall = (await cloud.listFirewalls(run.signal)).find((candidate) => candidate.name === name);
  if (firewall !== undefined) {
    await record(run, { firewallId: firewall.id });
  }
  return firewall;
}

export type FirewallGap = 'firewall' | 'tag' | 'inside';

/**
 * What the cluster lacks to be protected. Of the rules, only those between the nodes are checked: users may change the
 * others. Instead of our firewall, users may have one of their own that covers every machine.
 */
export async function findFirewallGaps(run: Run): Promise<FirewallGap[]> {
  const firewall = await findFirewall(run);
  if (firewall === undefined) {
    return !offers(run.provider.cloud, 'firewalls') || (await isCoveredByOthers(run)) ? [] : ['firewall'];
  }
  return [
    ...(firewall.tags.includes(clusterTag(run.clusterId)) ? [] : (['tag'] as const)),
    ...(missingInside(run, firewall).length === 0 ? [] : (['inside'] as const)),
  ];
}

/** Creates the firewall or adds what it lacks. Existing rules are not changed. */
export async function closeFirewallGaps(run: Run): Promise<void> {
  const cloud = partOf(run.provider, 'firewalls');
  const firewall = await findFirewall(run);
  if (firewall === undefined) {
    const spec = firewallSpec(run.clusterId, openedPorts(run));
    const { id } = await effect(run, (signal) => cloud.createFirewall(spec, signal));
    await record(run, { firewallId: id });
    return;
  }
  // Rules before the tag: once the firewall covers a node, all other traffic is blocked.
  const rules = missingInside(run, firewall);
  if (rules.length > 0) {
    await effect(run, (signal) => cloud.addFirewallRules(firewall.id, rules, signal));
  }
  const tag = clusterTag(run.clusterId);
  if (!firewall.tags.includes(tag)) {
    await effect(run, (signal) => cloud.addFirewallTags(firewall.id, [tag], signal));
  }
}

/**
 * The rules that are missing for traffic between the nodes. The user's own rules may name nodes by tag, instance id or private
 * address. They are enough if they admit every node, including one whose machine is yet to be created.
 */
function missingInside(run: Run, { inbound }: Firewall): FirewallRule[] {
  const tag = clusterTag(run.clusterId);
  const { nodes, nodeChange } = run.journal.data;
  const senders = nodes.map(({ instanceId, privateAddress }) =>
    instanceId === nodeChange?.leaving?.instanceId ? { tags: [tag] } : { tags: [tag], id: instanceId, privateAddress },
  );
  return insideRules(tag).filter(
    ({ protocol }) => !letNodesIn(rulesFor(protocol, inbound, run.platform.ports.peer), senders),
  );
}

async function isCoveredByOthers(run: Run): Promise<boolean> {
  return (await readExposure(run))?.bare.length === 0;
}

/**
 * Call this before a machine is created. It has only the cluster's tag, so a firewall of the user that lists the other
 * machines would not cover it. Ours is not created beside it: that would open SSH to the Internet.
 * @throws ClusterError invalidInput
 */
export async function refuseOpenMachine(run: Run): Promise<void> {
  // If nothing covers the machines, the firewall step creates our firewall.
  if ((await findFirewall(run)) !== undefined || !(await isCoveredByOthers(run))) {
    return;
  }
  const tag = clusterTag(run.clusterId);
  const machines = await readMachines(run);
  const covering = (await partOf(run.provider, 'firewalls').listFirewalls(run.signal)).filter((firewall) =>
    machines.some((machine) => coversMachine(firewall, machine)),
  );
  if (!covering.some(({ tags }) => tags.includes(tag))) {
    throw invalidInput(
      `A new ${machineWord(run.journal.data.spec)} would be open to the Internet: your cloud firewall ${covering.map(({ name }) => name).join(', ')} ` +
        `does not apply to the tag ${tag}. Add the tag to the firewall in the control panel, then run the command again.`,
    );
  }
}

/** What all firewalls together allow from the Internet. Undefined when the cluster has no machines or its provider no firewalls. */
async function readExposure(run: Run): Promise<Exposure | undefined> {
  const { cloud } = run.provider;
  if (!offers(cloud, 'firewalls')) return undefined;
  const machines = await readMachines(run);
  return machines.length === 0
    ? undefined
    : findExposure(machines, await cloud.listFirewalls(run.signal), run.platform.ports);
}

/** Whether the cloud firewalls keep the Internet away from the platform now. The user may have changed them. */
export async function isPlatformShielded(run: Run): Promise<boolean> {
  const exposure = await readExposure(run);
  return exposure !== undefined && isShielded(exposure, run.platform.ports.public);
}

/**
 * Called when no node answers. Rejects when the firewall allows SSH only from some addresses: the nodes may be healthy.
 */
export async function explainSilence(run: Run): Promise<void> {
  const sshFrom = (await readExposure(run))?.sshFrom;
  if (sshFrom !== undefined) {
    throw new ClusterError(`No node of ${clusterName(run.journal.data)} answers: ${describeSshSources(sshFrom)}`, {
      code: 'sshBlocked',
      remedy: 'refresh',
    });
  }
}

/** Whether the rules open these ports to the Internet. */
export const opensPorts = ({ inbound }: Firewall, ports: readonly number[]): boolean =>
  ports.every((port) =>
    inbound.some((rule) => rule.protocol === 'tcp' && hasPort(rule, port) && rule.addresses?.some(isInternet) === true),
  );

/** Rules for the public ports that have none yet. A rule that the user restricted stays as it is. */
export const missingPublicRules = ({ inbound }: Firewall, ports: readonly number[]): FirewallRule[] =>
  ports
    .filter((port) => !inbound.some((rule) => rule.protocol === 'tcp' && hasPort(rule, port) && allowsOutside(rule)))
    .map(fromWorld);

/** Rules for the public ports that the Internet can't reach, also if a rule of the user opens them to some addresses. */
export const missingInternetRules = (firewall: Firewall, ports: readonly number[]): FirewallRule[] =>
  ports.filter((port) => !opensPorts(firewall, [port])).map(fromWorld);

/** Whether the rule allows traffic from outside the cluster. A rule without a known source is for a load balancer. */
function allowsOutside({ ports, addresses = [], tags = [], instanceIds = [] }: FirewallRule): boolean {
  const isForLoadBalancer = ports !== '0' && addresses.length + tags.length + instanceIds.length === 0;
  return isForLoadBalancer || addresses.some((address) => !PRIVATE_RANGE.test(address));
}

/** The setup opens the ports only once: a port that the user closes later stays closed. */
export const hasOpenedPorts = ({ arePortsOpened, steps, spec }: Readonly<Journal>): boolean =>
  arePortsOpened === true ||
  hasHostFirewall(spec) ||
  steps.some(({ id, state }) => id === OPEN_PORTS && state === 'done');

export const openedPorts = ({ journal, platform }: Run): readonly number[] =>
  hasOpenedPorts(journal.data) ? platform.ports.public : [];

export async function rememberOpenedPorts(run: Run): Promise<void> {
  if (run.journal.data.arePortsOpened !== true) {
    await record(run, { arePortsOpened: true });
  }
}
