import { isFailingNow, type App } from '../../core/model/cluster/apps';
import { describeIncident } from '../../core/model/apps/health';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { UnitHealth } from '../../core/model/cluster/units';
import { appTarget } from '../target';
import { ago } from '../words';
import { PROBLEM_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';
import { describeFailedRequests } from '../../core/model/apps/traffic';

/** For this long an incident also marks the row of its app. */
const RECENT_MS = 10 * 60_000;

/** The first words in the row of an app: `failing`, `out of memory`. */
export const describeIncidents = ({ isFailing, requestFailures, incidents = [] }: App): string[] => [
  ...(isFailing === true ? ['failing'] : []),
  ...(requestFailures === undefined ? [] : [describeFailedRequests(requestFailures)]),
  ...incidents.filter(({ at }) => Date.now() - at < RECENT_MS).map(({ kind }) => describeIncident(kind)),
];

/** Gives a failing app the colour of an error, and an app with a recent incident that of a warning. */
export const healthsOfIncidents = (app: App): UnitHealth[] =>
  describeIncidents(app).map(() => (isFailingNow(app) ? 'failed' : 'starting'));

export function incidentRows(cluster: ClusterSnapshot, { id, incidents = [] }: App): Row[] {
  const target = appTarget(cluster, { name: id });
  return incidents.map(({ kind, process, at, detail }) => {
    const label = describeIncident(kind).replace(/^./, (first) => first.toUpperCase());
    const when = ago(at);
    return new Row({
      id: `${cluster.id}/app/${id}/incident/${kind}`,
      label,
      description: `${process} · ${when}`,
      icon: PROBLEM_ICON,
      context: 'appIncident',
      target,
      tooltip: tooltip(
        label,
        [
          ['Process', process],
          ['Last seen', when],
        ],
        detail,
        "Click to show the app's log.",
      ),
      command: { command: 'deis.app.showLogs', title: 'Show App Logs', arguments: [target] },
    });
  });
}

export function failedRequestRows(cluster: ClusterSnapshot, { id, requestFailures }: App): Row[] {
  if (requestFailures === undefined) return [];
  const target = appTarget(cluster, { name: id });
  const label = describeFailedRequests(requestFailures);
  const began = ago(requestFailures.since);
  const row = new Row({
    id: `${cluster.id}/app/${id}/requests`,
    label,
    icon: PROBLEM_ICON,
    context: 'appIncident',
    target,
    tooltip: tooltip(label, [['Began', began]], 'Click to show the charts, which lead to the log.'),
    command: { command: 'deis.dashboard.open', title: 'Show Dashboard', arguments: [target] },
  });
  return [row];
}
