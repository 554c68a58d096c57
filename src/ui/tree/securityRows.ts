import * as vscode from 'vscode';
import type { DnsReport } from '../../core/dns/checkDns';
import type { DnsChoice } from '../../core/dns/appNames';
import { hasAbility } from '../../core/model/cluster/abilities';
import type { SecuritySeen } from '../../core/admin/securityWatch';
import { describeServices, isShielded } from '../../core/model/cluster/exposure';
import { wildcardDomain } from '../../core/model/cluster/names';
import { describeMoving } from '../../core/model/cluster/reservedIp';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { isPlatformInstalled } from '../../core/model/cluster/units';
import { descriptorOf, isOnComputer, isOnServers, reachedFrom } from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { platformWords } from '../platformWords';
import { Target } from '../target';
import { ago, count, list } from '../words';
import { accessKeysRows } from '../access/accessKeyRows';
import { gitKeysRows } from '../git/gitKeyRows';
import { FACT_ICON, groupIcon, PROBLEM_ICON, STEP_ICONS } from '../rows/icons';
import { Row } from '../rows/row';

/** One thing that protects the cluster, as last observed. */
interface Fact {
  readonly id: string;
  readonly label: string;
  /** In a few words. */
  readonly text: string;
  readonly state: 'good' | 'wrong' | 'unknown';
  /** What it means, and what to do when it is wrong. */
  readonly explanation: string;
  /** Runs when the user clicks the row. */
  readonly remedy?: vscode.Command;
}

const LOG_IN = { command: 'deis.admin.logIn', title: 'Log In as Administrator' };
const REPAIR = { command: 'deis.cluster.repair', title: 'Repair Cluster' };
const CHANGE_REGISTRATION = { command: 'deis.admin.changeRegistration', title: 'Change Registration' };
const OPEN_PORTS = { command: 'deis.admin.openPorts', title: 'Open Router Ports' };

const REPLACE_NODE = { command: 'deis.node.replace', title: 'Replace Node' };

/** The Security section of a cluster. */
export function securityRow(cluster: ClusterSnapshot, operator: Operator): Row | undefined {
  if (cluster.state === 'creating' || cluster.state === 'destroying') return undefined;
  const seen = operator.admin.seen(cluster.id);
  const facts: Fact[] = [
    ...(isOnComputer(cluster) ? [LOCAL_PORTS] : isOnServers(cluster) ? [HOST_FIREWALL] : cloudFacts(cluster)),
    ...platformFacts(cluster, seen),
    hostKeyFact(cluster, seen),
    ...dnsFacts(cluster, operator),
  ];
  const wrong = facts.filter(({ state }) => state === 'wrong');
  const isKnown = facts.some(({ state }) => state === 'good');
  return new Row({
    id: `${cluster.id}/security`,
    label: 'Security',
    description: wrong.length > 0 ? count(wrong.length, 'problem') : isKnown ? 'no problems' : 'not checked yet',
    icon: groupIcon('shield', wrong.length > 0 ? 'starting' : undefined),
    context: contextOf(cluster),
    target: new Target(cluster.id),
    tooltip: ['Who can reach the cluster and its platform.', ...wrong.map(({ explanation }) => explanation)].join('\n'),
    children: () => [
      ...facts.map((fact) => factRow(cluster, fact)),
      ...accessKeysRows(cluster, operator),
      ...gitKeysRows(cluster, operator),
    ],
  });
}

function contextOf(cluster: ClusterSnapshot): string {
  if (!isPlatformInstalled(cluster) || isOnComputer(cluster)) return 'security.bare';
  return hasAbility(cluster, 'users') ? 'security' : 'security.no-users';
}

function factRow({ id }: ClusterSnapshot, fact: Fact): Row {
  const { remedy } = fact;
  const target = new Target(id);
  const icons = { good: STEP_ICONS.done, wrong: PROBLEM_ICON, unknown: FACT_ICON };
  return new Row({
    id: `${id}/security/${fact.id}`,
    label: fact.label,
    description: fact.text,
    icon: icons[fact.state],
    context: `security.${fact.id}${remedy === OPEN_PORTS ? '.closed' : ''}`,
    target,
    tooltip: [fact.explanation, ...(remedy === undefined ? [] : [`Click to run ${remedy.title}.`])].join('\n'),
    screenReaderText: fact.state === 'wrong' ? `Problem. ${fact.explanation}` : fact.explanation,
    ...(remedy === undefined ? {} : { command: { arguments: [target], ...remedy } }),
  });
}

const unread = (id: string, label: string, explanation: string): Fact => ({
  id,
  label,
  text: 'not checked yet',
  state: 'unknown',
  explanation,
});

const LOCAL_PORTS: Fact = {
  id: 'localPorts',
  label: 'Open ports',
  text: 'this computer only',
  state: 'good',
  explanation: 'The nodes publish their ports on 127.0.0.1. Other computers cannot reach them.',
};

const HOST_FIREWALL: Fact = {
  id: 'hostFirewall',
  label: 'Host firewall',
  text: 'checked by Repair Cluster',
  state: 'unknown',
  explanation:
    "The firewall allows only the nodes to reach the cluster's internal ports and the ports that Docker publishes. Your own services stay open.",
  remedy: REPAIR,
};

function cloudFacts(cluster: ClusterSnapshot): Fact[] {
  const { exposure } = cluster;
  const firewall = { id: 'firewall', label: 'Cloud firewall' };
  const ports = { id: 'ports', label: 'Open ports' };
  const blocked = [cluster.software.consensus, ...platformWords(cluster).privateServices];
  const protects = `It blocks ${blocked.join(', ')} and other services that need no password.`;
  if (exposure?.publicPorts === undefined) {
    return [
      unread(firewall.id, firewall.label, protects),
      unread(ports.id, ports.label, 'The ports that the Internet can reach.'),
    ];
  }
  const { bare, opened, sshFrom, publicPorts } = exposure;
  const services = describeServices(
    opened.flatMap((each) => each.services),
    isPlatformInstalled(cluster),
  );
  return [
    bare.length > 0
      ? {
          ...firewall,
          text: `missing on ${list(bare)}`,
          state: 'wrong',
          explanation: `All ports of ${list(bare)} are open to the Internet. Run Repair Cluster to restore the firewall.`,
          remedy: REPAIR,
        }
      : { ...firewall, text: 'protects all nodes', state: 'good', explanation: protects },
    services !== ''
      ? {
          ...ports,
          text: `${services} should be closed`,
          state: 'wrong',
          explanation: `The cloud firewall opens ${services} to the Internet. Delete the rule in the control panel.`,
          ...firewallPage(cluster),
        }
      : bare.length > 0
        ? {
            ...ports,
            text: `all ports of ${list(bare)}`,
            state: 'wrong',
            explanation: 'Run Repair Cluster to restore the firewall.',
            remedy: REPAIR,
          }
        : {
            ...ports,
            text:
              describePorts(publicPorts, sshFrom) +
              (isPlatformInstalled(cluster) && isClosedOff(cluster) ? ' · closed for apps' : ''),
            state: 'good',
            ...explainPorts(cluster, publicPorts),
          },
  ];
}

const PORT_USES: Readonly<Record<number, string>> = {
  22: '22 for SSH',
  80: '80 for apps',
  443: '443 for apps (HTTPS)',
  2222: '2222 for git push',
};

function describePorts(ports: readonly number[], sshFrom: readonly string[] | undefined): string {
  const ssh = sshFrom === undefined ? [] : [`SSH only from ${sshFrom.length === 0 ? 'nowhere' : list(sshFrom)}`];
  return [...(ports.length === 0 ? [] : [ports.join(', ')]), ...ssh].join(' · ');
}

function explainPorts(
  cluster: ClusterSnapshot,
  ports: readonly number[],
): Pick<Fact, 'explanation'> & Partial<Pick<Fact, 'remedy'>> {
  const closed = cluster.software.publicPorts.filter((port) => !ports.includes(port));
  if (closed.length === 0 || !isPlatformInstalled(cluster)) {
    const open = ports.map((port) => PORT_USES[port] ?? String(port));
    return {
      explanation: open.length === 0 ? 'No port is open to the Internet.' : `Open to the Internet: ${list(open)}.`,
    };
  }
  return {
    explanation: `Apps can't be reached from ${reachedFrom(cluster)} on port ${closed.join(', ')}. Run Open Router Ports to change that.`,
    remedy: OPEN_PORTS,
  };
}

function platformFacts(cluster: ClusterSnapshot, seen: SecuritySeen | undefined): Fact[] {
  if (!isPlatformInstalled(cluster) || !hasAbility(cluster, 'users')) return [];
  return [
    awaitsAdministrator(cluster, seen) ? NO_ADMIN_YET : adminFact(seen),
    isClosedOff(cluster) && seen?.registration === 'enabled' ? OPEN_BEHIND_FIREWALL : registrationFact(seen),
  ];
}

const isClosedOff = ({ exposure, software }: ClusterSnapshot): boolean =>
  exposure !== undefined && isShielded(exposure, software.publicPorts);

/** Whether the step that registers the administrator is still to come. That is no problem while the platform is unreachable from outside. */
export const awaitsAdministrator = (cluster: ClusterSnapshot, seen: SecuritySeen | undefined): boolean =>
  isClosedOff(cluster) &&
  seen?.admin === undefined &&
  (cluster.guideSteps !== undefined || seen?.registration === 'enabled');

const NO_ADMIN_YET: Fact = {
  id: 'admin',
  label: 'Administrator',
  text: 'not set up yet',
  state: 'unknown',
  explanation:
    'Start Platform and Open Router Ports register the administrator. If you have registered one yourself, run Log In as Administrator.',
};

const OPEN_BEHIND_FIREWALL: Fact = {
  id: 'registration',
  label: 'Registration',
  text: 'open, behind closed ports',
  state: 'unknown',
  explanation:
    "The Internet can't reach the controller. Open Router Ports closes registration before it opens the ports.",
  remedy: CHANGE_REGISTRATION,
};

function adminFact(seen: SecuritySeen | undefined): Fact {
  const row = { id: 'admin', label: 'Administrator' };
  if (seen === undefined) return unread(row.id, row.label, 'Manages users and apps of the platform.');
  const { admin, isLoginValid, userCount } = seen;
  if (admin === undefined) {
    return {
      ...row,
      text: 'not known on this computer',
      state: 'wrong',
      explanation:
        "Apps and users can't be shown or changed here. Run Log In as Administrator. If the platform has no users yet, run Resume Setup.",
      remedy: LOG_IN,
    };
  }
  if (isLoginValid === false) {
    return {
      ...row,
      text: `login of "${admin}" rejected`,
      state: 'wrong',
      explanation: 'The password was changed, or the user is no longer an administrator. Log in again.',
      remedy: LOG_IN,
    };
  }
  const users = userCount === undefined || userCount < 2 ? [] : [count(userCount, 'user')];
  return {
    ...row,
    text: [admin, ...users, ...whenSeen(seen)].join(' · '),
    state: isLoginValid === undefined || seen.isOutdated ? 'unknown' : 'good',
    explanation: 'Copy Admin Password and Add User are in the menu of this row.',
  };
}

const REGISTRATION: Readonly<Record<string, Pick<Fact, 'text' | 'state' | 'explanation'>>> = {
  admin_only: {
    text: 'administrators only',
    state: 'good',
    explanation: 'Only administrators can create accounts. Run Add User to add a colleague.',
  },
  disabled: {
    text: 'no new users',
    state: 'good',
    explanation: 'Not even administrators can add users. Run Change Registration to change that.',
  },
  enabled: {
    text: 'anyone can register',
    state: 'wrong',
    explanation: 'Anyone who reaches the controller can create an account and deploy apps.',
  },
};

function registrationFact(seen: SecuritySeen | undefined): Fact {
  const row = { id: 'registration', label: 'Registration' };
  if (seen?.registration === undefined) return unread(row.id, row.label, 'Who can create an account on the platform.');
  const mode = REGISTRATION[seen.registration] ?? {
    text: `unknown mode "${seen.registration.slice(0, 30)}"`,
    state: 'wrong',
    explanation: 'The Deis controller fails at each registration. Run Change Registration.',
  };
  const state = seen.isOutdated && mode.state === 'good' ? 'unknown' : mode.state;
  return { ...row, ...mode, state, text: [mode.text, ...whenSeen(seen)].join(' · '), remedy: CHANGE_REGISTRATION };
}

function hostKeyFact({ nodes }: ClusterSnapshot, seen: SecuritySeen | undefined): Fact {
  const row = { id: 'hostKeys', label: 'Host keys' };
  const explanation = 'Every SSH login checks that the node presents the same host key as during the setup.';
  const changed = seen?.changedHostKeys ?? [];
  if (changed.length > 0) {
    return {
      ...row,
      text: `changed on ${list(changed)}`,
      state: 'wrong',
      explanation: `Another machine may answer at the address of ${list(changed)}, so nothing is sent there. If you changed the key, restore the old one. If not, replace the node.`,
      remedy: REPLACE_NODE,
    };
  }
  const verified = nodes.filter(({ state }) => state === 'ready').length;
  return verified === 0
    ? unread(row.id, row.label, explanation)
    : { ...row, text: `verified on ${verified} of ${count(nodes.length, 'node')}`, state: 'good', explanation };
}

/** Empty while the platform answers. */
const whenSeen = ({ isOutdated, seenAt }: SecuritySeen): string[] =>
  isOutdated && seenAt !== undefined ? [`seen ${ago(seenAt)}`] : [];

const STATES: Readonly<Record<DnsReport['state'], { readonly text: string; readonly state: 'good' | 'wrong' }>> = {
  working: { text: 'works', state: 'good' },
  limited: { text: 'works, with limits', state: 'good' },
  failed: { text: 'does not work', state: 'wrong' },
};
const CHOICES: Readonly<Record<DnsChoice['kind'], string>> = {
  automatic: 'An sslip.io name, which points to one node. Apps are unreachable while that node is down.',
  managed: 'The DNS records in your account follow the routers while this view is open.',
  own: 'Run Copy DNS Records to get the records to create at your DNS provider.',
};

/** The domain of the platform, as a row of the Security section. Empty before the platform has a domain. */
function dnsFacts({ id, domain, reservedIp }: ClusterSnapshot, { dns }: Pick<Operator, 'dns'>) {
  const choice = dns.choiceOf(id);
  if (domain === undefined || choice === undefined) return [];
  const report = dns.lastCheck(id);
  const row = { id: 'dns', label: 'DNS', remedy: { command: 'deis.dns.check', title: 'Check DNS' } };
  if (report?.domain !== domain) {
    const isReserved =
      reservedIp !== undefined &&
      (domain === wildcardDomain(reservedIp.address) || (choice.kind === 'managed' && reservedIp.movesByItself));
    const explanation = isReserved
      ? `It points to the reserved IP, which ${describeMoving(reservedIp)}.`
      : CHOICES[choice.kind];
    return [{ ...row, text: domain, state: 'unknown' as const, explanation }];
  }
  const { text, state } = STATES[report.state];
  return [{ ...row, text: `${text} · ${domain}`, state, explanation: report.message }];
}

function firewallPage(cluster: ClusterSnapshot): { remedy?: vscode.Command } {
  const page = descriptorOf(cluster).controlPanel?.firewalls;
  if (page === undefined) return {};
  return { remedy: { command: 'vscode.open', title: 'Open Control Panel', arguments: [vscode.Uri.parse(page)] } };
}
