import { formatMoney, formatPrice } from '../../core/model/machines/cost';
import { capitalize } from '../../core/model/format';
import type { UnknownCluster, StepProgress } from '../../core/model/cluster/requests';
import type { LazyOperator } from '../lazyOperator';
import { Target } from '../target';
import { count, shortHourly } from '../words';
import { clusterRow } from './clusterRow';
import { faultsRow } from '../practice/faultRows';
import { UNKNOWN_CLUSTER_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';
import { machineWord } from '../../core/model/machines/providers';

/** The parent of the view's top rows. `notes` has the progress of each cluster's running step. */
export function rootRow(operator: LazyOperator, notes: ReadonlyMap<string, StepProgress>): Row {
  const clusters = operator.snapshots();
  const faults = faultsRow(operator.faults(), clusters);
  const rows = [
    ...clusters.map((cluster) => clusterRow(cluster, operator.loaded, notes.get(cluster.id))),
    ...operator.unknownClusters().map(unknownClusterRow),
  ];
  return new Row({ id: '', label: '', children: () => (faults === undefined ? rows : [faults, ...rows]) });
}

/** A cluster from another computer, with its cost. It can be imported or destroyed. */
function unknownClusterRow(cluster: UnknownCluster): Row {
  const { clusterId, machines, foundIn, isWithinReach } = cluster;
  const price = `${shortHourly(cluster.hourly, cluster)} · ${formatMoney(cluster.monthly, cluster)}/month`;
  const advice = isWithinReach
    ? 'To use it here, run Export Access on the other computer and Import Access here. To stop paying for it, run Destroy Cluster.'
    : `The stored token has no access to it. To import or destroy it, set a token of ${foundIn}.`;
  return new Row({
    id: `unknown/${clusterId}`,
    label: clusterId,
    description: `${price} · created on another computer${isWithinReach ? '' : ` · in ${foundIn}`}`,
    icon: UNKNOWN_CLUSTER_ICON,
    context: isWithinReach ? 'unknownCluster' : 'unknownCluster.beyond',
    target: new Target(clusterId),
    tooltip: tooltip(
      `Cluster ${clusterId}`,
      [
        [`${capitalize(machineWord(cluster))}s`, count(machines, machineWord(cluster))],
        ['Cost', formatPrice(cluster, cluster)],
        ['Found in', foundIn],
      ],
      'This cluster was created on another computer and is billed.',
      advice,
    ),
    screenReaderText: advice,
  });
}
