import { baseOf } from '../../platforms/deis/bases/base';
import { hasSwapUnit, SWAP_UNIT } from '../../platforms/deis/bases/shared/swapUnit';
import type { Account, Size } from '../model/cloud';
import { isBilled, reachedFrom, type ClusterSpec } from '../model/cluster';
import { formatMoney, formatPrice, priceOf } from '../model/cost';
import { failureTolerance, quorumSize } from '../model/quorum';
import { UNCHECKED_SCOPE } from '../model/scopes';
import type { Obstacle } from '../model/requests';
import { nodeName } from '../model/names';
import { describeTeam } from './accountRules';
import type { Verdict } from './verdict';

export interface PlanFacts {
  readonly spec: ClusterSpec;
  readonly obstacles: readonly Obstacle[];
  readonly verdicts: readonly Verdict[];
  /** Absent when the API did not return the account. */
  readonly account?: Account;
  /** Absent when the size is unknown. */
  readonly size?: Size;
  /** Titles of the plan's steps, in order. */
  readonly steps?: readonly string[];
}

/** The markdown document that the user sees before confirming a create. */
export function renderPlanDocument(facts: PlanFacts): string {
  return [
    `# Create a cluster of ${facts.spec.instances} nodes`,
    renderPrice(facts),
    '> For demonstration. Fault tolerant does not mean highly available: when nodes fail, the cluster keeps working, but services are interrupted while they move to other nodes.',
    renderObstacles(facts.obstacles),
    renderResources(facts),
    renderBilling(facts),
    renderChecks(facts),
    renderFaultTolerance(facts.spec),
    renderCalls(facts.spec),
    renderSteps(facts.steps ?? []),
    renderNextSteps(facts.spec),
  ]
    .filter((part) => part !== '')
    .join('\n\n')
    .concat('\n');
}

/** Both keep text from the user or the API from being rendered as markdown. */
const plain = (text: string | number): string => `\`${String(text).replaceAll(/[`\r\n|]/g, ' ')}\``;
const sentence = (text: string): string => text.replaceAll(/[\r\n]+/g, ' ').replaceAll(/[\\`*_[\]<>|]/g, '\\$&');
const bullets = (items: readonly string[]): string => items.map((item) => `- ${item}`).join('\n');

function renderObstacles(obstacles: readonly Obstacle[]): string {
  const list = (warnings: boolean): string =>
    bullets(obstacles.filter(({ isWarning }) => isWarning === warnings).map(({ message }) => sentence(message)));
  const problems = list(false);
  const warnings = list(true);
  return [problems === '' ? '' : `## Problems\n\n${problems}`, warnings === '' ? '' : `## Warnings\n\n${warnings}`]
    .filter((part) => part !== '')
    .join('\n\n');
}

/** The release of the unit files, whichever release of the images is chosen. */
const UNITS_RELEASE = '1.13.4';

function renderResources({ spec, account, size }: PlanFacts): string {
  const dimensions =
    size === undefined ? '' : ` (${size.memoryMb} MB memory, ${size.vcpus} vCPU, ${size.diskGb} GB disk)`;
  const rows = [
    ['Droplets', `${plain(nodeName(spec.prefix, 1))} to ${plain(nodeName(spec.prefix, spec.instances))}`],
    ['Size', plain(spec.sizeSlug) + dimensions],
    ['Region', plain(spec.regionSlug)],
    ['Image', `${plain(spec.image)}, set up as ${baseOf(spec.image).title}`],
    ['Team', account === undefined ? 'unknown' : plain(describeTeam(account))],
    [
      'Swap',
      hasSwapUnit(spec) ? `${spec.swapSizeMb} MB on every node, set up by the fleet unit ${plain(SWAP_UNIT)}` : 'none',
    ],
    ['etcd bootstrap', spec.bootstrap === 'discovery' ? 'discovery URL' : 'static member list, written over SSH'],
    [
      'Deis platform',
      spec.installPlatform
        ? `${plain(spec.release)}, installed and started, with ${spec.routerMeshSize} routers. The unit files are always those of ${UNITS_RELEASE}`
        : 'not installed',
    ],
    ...(spec.installPlatform ? [['Domain', describeDomain(spec)]] : []),
  ];
  return `## Resources\n\n| | |\n| --- | --- |\n${rows.map((row) => `| ${row.join(' | ')} |`).join('\n')}`;
}

function describeDomain({ domain, dnsZone }: ClusterSpec): string {
  if (domain === undefined) return 'sslip.io name of the first node';
  return dnsZone === undefined
    ? `${plain(domain)}, with DNS records that you create`
    : `${plain(domain)}, with DNS records at DigitalOcean`;
}

function renderPrice({ spec, size }: PlanFacts): string {
  const price = size === undefined ? undefined : formatPrice(priceOf(size, spec.instances));
  if (!isBilled(spec)) {
    const real = price === undefined ? '' : ` Real droplets of this size would cost ${price}.`;
    return `**Free.** The ${spec.instances} droplets are simulated on this computer.${real}`;
  }
  return size === undefined || price === undefined
    ? 'The price is unknown, because the API did not return the size.'
    : `**${price}** for ${spec.instances} droplets at ${formatMoney(size.priceMonthly)} a month each, until the cluster is destroyed.`;
}

function renderBilling({ spec }: PlanFacts): string {
  if (!isBilled(spec)) {
    return '';
  }
  return [
    '## Billing',
    bullets([
      'Billing starts when a droplet is created and ends when it is **destroyed**. Powered-off droplets are still billed. A month costs at most 672 hours.',
      'The tag, the firewall and the SSH key are free. A custom image is billed separately, and Destroy Cluster does not delete it.',
    ]),
  ].join('\n\n');
}

function renderChecks({ spec, verdicts }: PlanFacts): string {
  const rows = verdicts.map(({ subject, name, state, detail }) => {
    const verdict = state === 'available' ? state : `**${state}**`;
    return `| ${subject} | ${plain(name)} | ${verdict}${detail === undefined ? '' : `: ${sentence(detail)}`} |`;
  });
  return [
    '## Checks',
    `| | | |\n| --- | --- | --- |\n${rows.join('\n')}`,
    ...(isBilled(spec) ? [UNCHECKED_SCOPE] : []),
  ].join('\n\n');
}

function renderFaultTolerance(spec: ClusterSpec): string {
  const { instances, installPlatform } = spec;
  const tolerance = failureTolerance(instances);
  const failures = tolerance === 1 ? 'any one node fails' : `any ${tolerance} nodes fail at the same time`;
  return [
    '## Fault tolerance',
    `${instances} etcd members need ${quorumSize(instances)} for a majority: the cluster keeps working when ${failures}. If one more fails, the cluster can't be changed until a node is back.`,
    bullets([
      'fleet detects a dead node after 15 to 30 seconds and starts its units on other nodes. They do not move back.',
      ...(installPlatform
        ? [
            'The database, controller, registry, builder and logger have one instance each. When its node fails, a service is down for a few minutes, and the database may lose the last minute of data.',
            spec.dnsZone === undefined
              ? 'An sslip.io name or a single DNS record points to one node. Apps are unreachable while that node is down.'
              : 'The DNS name has an address for each node with a router, so a node that is down fails only its share of the requests, until its address is removed.',
          ]
        : []),
    ]),
  ].join('\n\n');
}

function renderCalls(spec: ClusterSpec): string {
  const calls = [
    'POST /v2/account/keys: upload the public SSH key, unless the account has it',
    'POST /v2/tags: create the tag that marks the resources of this cluster',
    'POST /v2/firewalls: allow SSH from anywhere and all traffic between the nodes, block everything else',
    ...(spec.bootstrap === 'discovery'
      ? [`GET /new?size=${spec.instances}: get a URL from the discovery service`]
      : []),
    `POST /v2/droplets: create ${spec.instances} droplets with user data`,
    `SSH: wait for ${hasSwapUnit(spec) ? 'etcd, fleet and swap' : 'etcd and fleet'} on every node`,
    ...(spec.installPlatform ? ['SSH: run deisctl config, install and start, and wait until every unit runs'] : []),
    ...(spec.openPorts && spec.installPlatform
      ? ['POST /v2/firewalls/…/rules: allow ports 80, 443 and 2222 from anywhere']
      : []),
    ...(spec.dnsZone !== undefined && spec.installPlatform
      ? [`POST /v2/domains/${spec.dnsZone}/records: create an A record for each node with a router, and a wildcard`]
      : []),
  ];
  return `## API calls\n\n${calls.map((call, i) => `${i + 1}. ${call}`).join('\n')}`;
}

function renderSteps(steps: readonly string[]): string {
  return steps.length === 0 ? '' : `## Steps\n\n${steps.map((step, i) => `${i + 1}. ${sentence(step)}`).join('\n')}`;
}

function renderNextSteps(spec: ClusterSpec): string {
  const { openPorts, installPlatform } = spec;
  const ports = openPorts
    ? `Ports 80, 443 and 2222 are open to ${reachedFrom(spec)}, for apps and \`git push\`.`
    : 'Ports 80, 443 and 2222 stay closed until you run **Open Router Ports**.';
  const platform = [
    'You are the administrator of the platform. Others can register only if you add them: run **Add User**.',
    ports,
  ];
  return [
    '## After the setup',
    bullets([
      ...(installPlatform ? platform : []),
      'You can cancel the setup at any time. Run Resume Setup to continue.',
      `**Destroy Cluster** deletes the droplets, the firewall, the tag and the SSH key, and checks that ${isBilled(spec) ? 'no droplet is still billed' : 'nothing is left'}.`,
    ]),
  ].join('\n\n');
}
