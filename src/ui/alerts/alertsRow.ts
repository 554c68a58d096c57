import { hasAbility } from '../../core/model/cluster/abilities';
import { FORMAT_TITLES, type AlertStatus } from '../../core/model/cluster/alerts';
import { isOnComputer } from '../../core/model/machines/providers';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { Target } from '../target';
import { groupIcon, PROBLEM_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';

function describeAlerts({ format, hasHeartbeat, waiting, problem, heartbeatProblem }: AlertStatus): string {
  if (problem !== undefined) return `delivery fails${waiting > 0 ? ` · ${waiting} waiting` : ''}`;
  if (heartbeatProblem !== undefined) return 'heartbeat fails';
  return `${FORMAT_TITLES[format]}${hasHeartbeat ? ' · heartbeat' : ''}`;
}

/** A cluster on this computer has the row only while its alerts are on. */
export function alertsRow(cluster: ClusterSnapshot): Row | undefined {
  const { id, alerts, state } = cluster;
  const target = new Target(id);
  const facts = { id: `${id}/alerts`, label: 'Alerts', target };
  const isCurrent = ['healthy', 'degraded', 'atRisk'].includes(state);
  if (alerts === undefined) {
    if (!isCurrent || !hasAbility(cluster, 'alerts') || isOnComputer(cluster)) return undefined;
    return new Row({
      ...facts,
      description: 'off',
      icon: groupIcon('bell-slash', 'stale'),
      context: 'alerts',
      tooltip: 'While VS Code is closed, you are not told when a node fails. Click to set up alerts.',
      command: { command: 'deis.alerts.setUp', title: 'Set Up Alerts', arguments: [target] },
    });
  }
  const problems = [alerts.problem, alerts.heartbeatProblem].filter((problem) => problem !== undefined);
  return new Row({
    ...facts,
    description: isCurrent ? describeAlerts(alerts) : 'state unknown',
    icon: isCurrent && problems.length > 0 ? PROBLEM_ICON : groupIcon('bell', isCurrent ? 'running' : 'stale'),
    context: 'alerts.on',
    tooltip: tooltip(
      'Alerts',
      [
        ['Format', FORMAT_TITLES[alerts.format]],
        ['Heartbeat', alerts.hasHeartbeat ? 'every five minutes' : 'none'],
      ],
      ...problems,
      problems.length > 0
        ? 'Waiting messages and the heartbeat are retried. Right-click this row and choose Send Test Alert to try the webhook now, or Set Up Alerts to change an address.'
        : 'The nodes report problems even while VS Code is closed.',
    ),
  });
}
