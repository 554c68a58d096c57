import { isForProduction, PRODUCTION_LINES, productionOf, type ProductionLine } from '../../core/model/production';
import { describeWindow, type RebootStatus } from '../../core/model/reboots';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Operator } from '../../core/operator';
import { JUDGES, type ProductionFacts, type Verdict } from '../../core/production/lines';
import { groupIcon, LINE_ICONS, PROBLEM_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';
import { appTarget, Target } from '../target';

/** A command, with the title that the tooltip names. */
type Action = readonly [command: string, title: string];

/** A few words for the row, the command that a click runs, and what the user must know besides the line's purpose. */
export type Outcome = readonly [text: string, action?: Action | undefined, hint?: string];

interface Words<Line extends ProductionLine> {
  readonly label: string;
  readonly purpose: string;
  readonly outcomes: Readonly<Record<Verdict<Line>, Outcome>>;
}

const CONFIGURE: Action = ['deis.platform.configure', 'Configure Platform'];
const GIVE_TOKEN: Action = ['deis.reservedIp.giveToken', 'Give Reserved IP Token'];
const COPY_RECORDS: Action = ['deis.dns.copyRecords', 'Copy DNS Records'];
const CHECK_DNS: Action = ['deis.dns.check', 'Check DNS'];
const ENABLE_HTTPS: Action = ['deis.https.enable', 'Enable HTTPS'];
const SET_UP_ALERTS: Action = ['deis.alerts.setUp', 'Set Up Alerts'];
const EXPORT: Action = ['deis.cluster.exportAccess', 'Export Access'];
const DRILL: Action = ['deis.drill.run', 'Run Fault Drill'];

const PRODUCTION_WORDS: { readonly [Line in ProductionLine]: Words<Line> } = {
  failover: {
    label: 'Address failover',
    purpose: 'With failover, the cluster moves its address away from a failed node, even while VS Code is closed.',
    outcomes: {
      done: ['on'],
      off: ['off', GIVE_TOKEN, 'Turn it on before you create the DNS records, because it changes them.'],
      noAddress: ['no reserved IP', CONFIGURE, 'Choose "Get a reserved IP" there.'],
      addressLost: ['reserved IP lost', ['deis.cluster.repair', 'Repair Cluster']],
      tokenFails: ['token fails', GIVE_TOKEN],
      inapplicable: [
        'not available',
        undefined,
        'Your own servers have no address that can move. DNS points to a failed server until you change it, so set up alerts.',
      ],
    },
  },
  dns: {
    label: 'DNS',
    purpose: 'Visitors find your apps through the DNS records of your own domain.',
    outcomes: {
      done: ['works', CHECK_DNS],
      noDomain: ['no domain of your own', CONFIGURE],
      needsRecords: ['create the records', COPY_RECORDS],
      unchecked: ['not checked', CHECK_DNS],
      failed: ['does not work', CHECK_DNS],
      limited: ['works, with limits', CHECK_DNS],
      bypassesReservedIp: ['update the records', COPY_RECORDS, 'Failover helps only if they point to the reserved IP.'],
    },
  },
  https: {
    label: 'HTTPS',
    purpose: 'Without HTTPS, anyone on the network path can read the pages and passwords of your visitors.',
    outcomes: {
      done: ['on'],
      off: ['off', ENABLE_HTTPS],
      staging: [
        'test certificates',
        ENABLE_HTTPS,
        'Browsers reject them. Reset the setting deis.https.directoryUrl first.',
      ],
      uncertified: ['certificate missing', ['deis.https.showCertificates', 'Show Certificates']],
    },
  },
  alerts: {
    label: 'Alerts',
    purpose: 'The cluster keeps running when a node fails, so you need alerts to learn of the failure.',
    outcomes: {
      done: ['on'],
      off: ['off', SET_UP_ALERTS],
      failing: ['delivery fails', SET_UP_ALERTS],
    },
  },
  backups: {
    label: 'Backups',
    purpose: 'Copies are not a backup: an app or a row that is deleted by mistake is deleted on every node.',
    outcomes: {
      done: ['on'],
      off: ['off', ['deis.database.setUpBackups', 'Set Up Backups']],
      failing: ['failing', ['deis.database.backUpNow', 'Back Up Databases Now']],
      testFailed: ['restore test failed', ['deis.database.testRestore', 'Test Restore Now']],
      withoutApps: ['databases only', ['deis.database.includeApps', 'Include Apps in Backups']],
    },
  },
  access: {
    label: 'Second way of access',
    purpose: 'If you lose this computer, you need an access file to manage the cluster. Keep it somewhere else.',
    outcomes: {
      done: ['exported', EXPORT],
      off: ['none', EXPORT],
      oneKey: ['no second key', EXPORT, 'Only one access key is left.'],
      outdated: ['outdated', EXPORT, 'All nodes that the last file knows have been replaced.'],
    },
  },
  drill: {
    label: 'Fault drill',
    purpose: 'A drill shows whether your app and its data survive the loss of nodes. Deploy the app first.',
    outcomes: {
      done: ['passed', DRILL],
      off: ['not run yet', DRILL],
      failed: ['failed', DRILL, 'In the last drill, something did not recover, or rows were lost or unreadable.'],
    },
  },
};

const TITLE = 'Ready for production';

type State = keyof typeof LINE_ICONS;

const SPOKEN: Readonly<Record<State, string>> = {
  done: 'Done',
  open: 'To do',
  dismissed: 'Dismissed',
  inapplicable: 'Does not apply',
};

/** The steps from a new cluster to one that can be left alone. It is hidden while the cluster has worse problems. */
export function productionRow(
  cluster: ClusterSnapshot,
  { dns, keys }: Pick<Operator, 'dns' | 'keys'>,
): Row | undefined {
  const { id } = cluster;
  const status = productionOf(cluster);
  if (status === undefined) return oldAgentsRow(cluster);
  const known = { dnsChoice: dns.choiceOf(id), dnsReport: dns.lastCheck(id), accessKeys: keys.keysOf(id) };
  const facts = { cluster, status, ...known, now: Date.now() };
  const lines = PRODUCTION_LINES.map((line) => describeLine(line, facts));
  const namesOf = (state: State): string[] =>
    lines.flatMap((line) => (line.state === state ? line.row.facts.label : []));
  const open = namesOf('open').length;
  return new Row({
    // With the same id, VS Code would keep the finished row expanded.
    id: `${id}/production${open === 0 ? '/ready' : ''}`,
    label: `${TITLE}: ${lines.length - open} of ${lines.length}`,
    icon: groupIcon('checklist'),
    context: 'production',
    tooltip: tooltip(
      TITLE,
      (Object.keys(SPOKEN) as State[]).map((state) => [SPOKEN[state], namesOf(state).join(', ') || undefined]),
      'Click a line to run its command. A line that you dismiss, or that does not apply, counts as finished.',
    ),
    isExpanded: open > 0,
    children: () => [...lines.map(({ row }) => row), rebootsRow(id, status.reboots)],
  });
}

function describeLine(line: ProductionLine, facts: ProductionFacts): { state: State; row: Row } {
  const { cluster, status } = facts;
  const { label, purpose } = PRODUCTION_WORDS[line];
  const outcomes: Readonly<Record<string, Outcome>> = PRODUCTION_WORDS[line].outcomes;
  const verdict = JUDGES[line](facts);
  const [text, action, hint] = outcomes[verdict] ?? [];
  const isDismissed = status.dismissed.includes(line);
  const state = verdict === 'done' || verdict === 'inapplicable' ? verdict : isDismissed ? 'dismissed' : 'open';
  const app = verdict === 'uncertified' ? status.https?.uncertifiedApp : undefined;
  const target = app === undefined ? new Target(cluster.id) : appTarget(cluster, { name: app });
  const row = new Row({
    id: `${cluster.id}/production/${line}`,
    label,
    description: state === 'dismissed' ? 'dismissed' : text,
    icon: LINE_ICONS[state],
    // A dismissed line that is finished for now can be brought back too.
    context: `productionLine.${isDismissed ? 'dismissed' : state}`,
    target: Object.assign(new Target(cluster.id), { productionLine: line }),
    tooltip: tooltip(`${label}: ${text ?? ''}`, [], purpose, hint, action && `Click to run ${action[1]}.`),
    screenReaderText: SPOKEN[state],
    command: action && { command: action[0], title: action[1], arguments: [target] },
  });
  return { state, row };
}

/** It is offered but not counted, because an owner may prefer to be there when nodes reboot. */
function rebootsRow(id: string, { window, lateNode }: RebootStatus = {}): Row {
  const schedule = window === undefined ? 'optional' : describeWindow(window);
  return new Row({
    id: `${id}/production/reboots`,
    label: 'Reboots',
    description: lateNode === undefined ? schedule : `stopped at ${lateNode}`,
    icon: lateNode === undefined ? groupIcon('calendar', window === undefined ? 'stale' : 'running') : PROBLEM_ICON,
    context: 'reboots',
    tooltip: tooltip(
      `Weekly reboots: ${window === undefined ? 'off' : schedule}`,
      [],
      lateNode && `${lateNode} has not returned from its reboot. No other node reboots until it is back or replaced.`,
      'A kernel fix takes effect only after a reboot. In a weekly window, the cluster reboots the nodes that need it, one at a time.',
      'This line is not counted. Click to run Schedule Reboots.',
    ),
    command: { command: 'deis.cluster.scheduleReboots', title: 'Schedule Reboots', arguments: [new Target(id)] },
  });
}

/** The agents of earlier releases don't report what the lines need. */
function oldAgentsRow(cluster: ClusterSnapshot): Row | undefined {
  const { id, nodes, state } = cluster;
  if (!isForProduction(cluster) || state !== 'healthy' || !nodes.some(({ upkeep }) => upkeep?.isAgentOld))
    return undefined;
  return new Row({
    id: `${id}/production/unknown`,
    label: `${TITLE}: unknown`,
    icon: groupIcon('checklist', 'stale'),
    context: 'production',
    tooltip: 'The agents of this cluster are too old for this list. Click to run Update Nodes.',
    command: { command: 'deis.cluster.updateNodes', title: 'Update Nodes', arguments: [new Target(id)] },
  });
}
