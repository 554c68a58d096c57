import type { Account, Size } from '../model/machines/cloud';
import type { ClusterSpec } from '../model/cluster/cluster';
import { formatMoney, formatPrice, priceOf } from '../model/machines/cost';
import { capitalize, formatMb } from '../model/format';
import { listPorts } from '../model/network';
import { failureTolerance, quorumSize } from '../model/quorum';
import type { Obstacle, Verdict } from '../model/obstacles';
import { nodeName } from '../model/cluster/names';
import { describeTeam } from './accountRules';
import type { PlanTexts } from '../ports/platformTraits';
import { WHEN_A_NODE_DIES } from '../model/machines/servers';
import {
  descriptorOf,
  isBilled,
  hasAccount,
  needsDns,
  reachedFrom,
  vendorWord,
  billingOf,
  machineWord,
} from '../model/machines/providers';
import { unassignedCost } from '../model/cluster/reservedIp';

export interface PlanFacts {
  readonly spec: ClusterSpec;
  readonly obstacles: readonly Obstacle[];
  readonly verdicts: readonly Verdict[];
  readonly texts: PlanTexts;
  /** The public ports. */
  readonly ports: readonly number[];
  /** Undefined when the API did not return the account. */
  readonly account: Account | undefined;
  /** Undefined when the size is unknown. */
  readonly size: Size | undefined;
  /** How the nodes affect this computer. Undefined if they run elsewhere. */
  readonly onComputer: readonly string[] | undefined;
  /** Titles of the plan's steps, in order. */
  readonly steps: readonly string[];
}

/** The markdown document that the user sees before confirming a setup. */
export function renderPlanDocument(facts: PlanFacts): string {
  return [
    `# Create a cluster of ${facts.spec.instances} nodes`,
    facts.onComputer === undefined ? renderPrice(facts) : bullets(facts.onComputer),
    `> ${facts.texts.caveat}`,
    renderObstacles(facts.obstacles),
    renderResources(facts),
    renderBilling(facts),
    renderChecks(facts),
    renderFaultTolerance(facts),
    facts.onComputer === undefined ? renderCalls(facts) : '',
    renderSteps(facts.steps),
    renderNextSteps(facts),
  ]
    .filter((part) => part !== '')
    .join('\n\n')
    .concat('\n');
}

/** Both keep text from the user or the API from being rendered as markdown. */
export const plain = (text: string | number): string => `\`${String(text).replaceAll(/[`\r\n|]/g, ' ')}\``;
const sentence = (text: string): string => text.replaceAll(/[\r\n]+/g, ' ').replaceAll(/[\\`*_[\]<>|]/g, '\\$&');
export const bullets = (items: readonly string[]): string => items.map((item) => `- ${item}`).join('\n');

export function renderObstacles(obstacles: readonly Obstacle[]): string {
  const list = (warnings: boolean): string =>
    bullets(obstacles.filter(({ isWarning }) => isWarning === warnings).map(({ message }) => sentence(message)));
  const problems = list(false);
  const warnings = list(true);
  return [problems === '' ? '' : `## Problems\n\n${problems}`, warnings === '' ? '' : `## Warnings\n\n${warnings}`]
    .filter((part) => part !== '')
    .join('\n\n');
}

function renderResources({ spec, account, size, texts, onComputer }: PlanFacts): string {
  const names = `${plain(nodeName(spec.prefix, 1))} to ${plain(nodeName(spec.prefix, spec.instances))}`;
  const dimensions =
    size === undefined ? '' : ` (${formatMb(size.memoryMb)} memory, ${size.vcpus} vCPU, ${size.diskGb} GB disk)`;
  const rows =
    onComputer === undefined
      ? [
          [`${capitalize(machineWord(spec))}s`, names],
          ['Size', plain(spec.sizeSlug) + dimensions],
          ['Region', plain(spec.regionSlug)],
          ['Image', `${plain(spec.image)}, set up as ${texts.baseTitle}`],
          ['Team', account === undefined ? 'unknown' : plain(describeTeam(account))],
          ...texts.resources,
          ...(spec.reservedIp === true
            ? [['Reserved IP', 'one address that moves to a healthy node; free while it is assigned']]
            : []),
          ...(spec.installPlatform ? [['Domain', describeDomain(spec)]] : []),
        ]
      : [
          ['Nodes', `${names}, and a small container that passes requests to a healthy node`],
          ['Image', `${texts.baseTitle} with the packages of a node. It is built once, which needs the Internet`],
          ...texts.resources,
          ['Apps', `at ${plain('http://APP.localhost:PORT')}, with a port that never changes`],
        ];
  return `## Resources\n\n| | |\n| --- | --- |\n${rows.map((row) => `| ${row.join(' | ')} |`).join('\n')}`;
}

export function describeDomain({ provider, domain, dnsZone, reservedIp }: ClusterSpec): string {
  if (domain === undefined) return `sslip.io name of the ${reservedIp === true ? 'reserved IP' : 'first node'}`;
  return dnsZone === undefined
    ? `${plain(domain)}, with DNS records that you create`
    : `${plain(domain)}, with DNS records at ${vendorWord({ provider })}`;
}

function renderPrice({ spec, size }: PlanFacts): string {
  const price = size === undefined ? undefined : formatPrice(priceOf(size, spec.instances, spec), spec);
  if (!isBilled(spec)) {
    const real = price === undefined ? '' : ` Real ${machineWord(spec)}s of this size would cost ${price}.`;
    return `**Free.** The ${spec.instances} ${machineWord(spec)}s are simulated on this computer.${real}`;
  }
  return size === undefined || price === undefined
    ? 'The price is unknown, because the API did not return the size.'
    : `**${price}** for ${spec.instances} ${machineWord(spec)}s at ${formatMoney(size.priceMonthly, spec)} a month each, until the cluster is destroyed.`;
}

function renderBilling({ spec }: PlanFacts): string {
  if (!isBilled(spec)) {
    return '';
  }
  return [
    '## Billing',
    bullets([
      `Billing starts when a ${machineWord(spec)} is created and ends when it is **destroyed**. Powered-off ${machineWord(spec)}s are still billed. Each month is billed for at most ${billingOf(spec).hoursPerMonth} hours.`,
      'The tag, the firewall and the SSH key are free. A custom image is billed separately, and Destroy Cluster does not delete it.',
      ...(spec.reservedIp === true
        ? [
            `The reserved IP is free while it is assigned to a ${machineWord(spec)}. Otherwise it costs ${unassignedCost(spec)}, for example after you delete the ${machineWord(spec)}s by hand.`,
          ]
        : []),
    ]),
  ].join('\n\n');
}

function renderChecks({ spec, verdicts }: PlanFacts): string {
  const unchecked = descriptorOf(spec).token?.uncheckedScopes;
  const rows = verdicts.map(({ subject, name, state, detail }) => {
    const verdict = state === 'available' ? state : `**${state}**`;
    return `| ${subject} | ${plain(name)} | ${verdict}${detail === undefined ? '' : `: ${sentence(detail)}`} |`;
  });
  return [
    '## Checks',
    `| | | |\n| --- | --- | --- |\n${rows.join('\n')}`,
    ...(unchecked === undefined ? [] : [unchecked]),
  ].join('\n\n');
}

export function renderFaultTolerance({ spec, texts }: PlanFacts): string {
  const { instances, installPlatform } = spec;
  const tolerance = failureTolerance(instances);
  const failures = tolerance === 1 ? 'any one node fails' : `any ${tolerance} nodes fail at the same time`;
  const single =
    spec.reservedIp === true
      ? 'The reserved IP moves to a healthy node when its node is down. At first it moves only while VS Code is open.'
      : 'An sslip.io name or a single DNS record points to one node. Apps are unreachable while that node is down.';
  const name =
    spec.dnsZone === undefined
      ? single
      : 'The DNS name has an address for each node with a router, so a node that is down fails only its share of the requests, until its address is removed.';
  const reach = hasAccount(spec)
    ? name
    : needsDns(spec)
      ? WHEN_A_NODE_DIES
      : 'All nodes stop when this computer or its Docker stops.';
  return [
    '## Fault tolerance',
    `Every change needs a majority, which is ${quorumSize(instances)} of the ${instances} ${texts.voters}, so the cluster keeps working when ${failures}. If one more fails, the cluster can't be changed until a node is back.`,
    bullets([...texts.failures, ...(installPlatform ? [reach] : [])]),
  ].join('\n\n');
}

function renderCalls({ spec, texts, ports }: PlanFacts): string {
  const api = descriptorOf(spec).calls ?? {};
  const listed = (call: string | undefined, purpose: string): string[] =>
    call === undefined ? [] : [`${call}: ${purpose}`];
  const isWhole = spec.installPlatform && spec.stepByStep !== true;
  const calls = [
    ...listed(api.sshKey, 'upload the public SSH key, unless the account has it'),
    ...listed(api.tag, 'create the tag that marks the resources of this cluster'),
    ...listed(api.firewall, 'allow SSH from anywhere and all traffic between the nodes, block everything else'),
    ...(spec.bootstrap === 'discovery'
      ? [`GET /new?size=${spec.instances}: get a URL from the discovery service`]
      : []),
    ...listed(api.machines, `create ${spec.instances} ${machineWord(spec)}s with user data`),
    ...(spec.reservedIp === true
      ? listed(api.reservedIp, `create a reserved IP, assigned to a ${machineWord(spec)}`)
      : []),
    ...texts.calls,
    ...(spec.openPorts && isWhole ? listed(api.firewallRules, `allow ${listPorts(ports)} from anywhere`) : []),
    ...(spec.dnsZone !== undefined && isWhole
      ? listed(api.dnsRecords?.(spec.dnsZone), `create an A record for each node with a router, and a wildcard`)
      : []),
  ];
  return `## API calls\n\n${calls.map((call, i) => `${i + 1}. ${call}`).join('\n')}`;
}

export function renderSteps(steps: readonly string[]): string {
  return steps.length === 0 ? '' : `## Steps\n\n${steps.map((step, i) => `${i + 1}. ${sentence(step)}`).join('\n')}`;
}

function renderNextSteps({ spec, texts, ports, onComputer }: PlanFacts): string {
  const are = ports.length > 1 ? 'are' : 'is';
  const stay = ports.length > 1 ? 'stay' : 'stays';
  const subject = capitalize(listPorts(ports));
  const firewall =
    spec.openPorts && spec.stepByStep !== true
      ? `${subject} ${are} open to ${reachedFrom(spec)}, for ${texts.portUse.inPlan}.`
      : `${subject} ${stay} closed until you run **Open Router Ports**.`;
  return [
    '## After the setup',
    bullets([
      ...texts.afterwards,
      ...(spec.installPlatform && onComputer === undefined ? [firewall] : []),
      'You can cancel the setup at any time. Run Resume Setup to continue.',
      onComputer === undefined
        ? `**Destroy Cluster** deletes ${spec.reservedIp === true ? 'the reserved IP, ' : ''}the ${machineWord(spec)}s, the firewall, the tag and the SSH key, and checks that ${isBilled(spec) ? `no ${machineWord(spec)} is still billed` : 'nothing is left'}.`
        : '**Destroy Cluster** removes the containers, volumes and network of this cluster and nothing else. It offers to remove the image.',
    ]),
  ].join('\n\n');
}
