import { formatMoney, formatPrice } from '../../core/model/cost';
import type { UnknownCluster } from '../../core/model/requests';
import { Target } from '../target';
import { count, shortHourly } from '../words';
import { UNKNOWN_CLUSTER_ICON } from './icons';
import { Row } from './row';
import { tooltip } from './tooltip';

/** A cluster from another computer, with its cost. It can be imported or destroyed. */
export function unknownClusterRow(cluster: UnknownCluster): Row {
  const { clusterId, droplets, foundIn, isWithinReach } = cluster;
  const price = `${shortHourly(cluster.hourly)} · ${formatMoney(cluster.monthly)}/month`;
  const advice = isWithinReach
    ? 'To use it here, run Export Access on the other computer and Import Access here. To stop the cost, run Destroy Cluster.'
    : `The stored token has no access to it. To import or destroy it, set a token of ${foundIn}.`;
  return new Row({
    id: `unknown/${clusterId}`,
    label: clusterId,
    description: `created on another computer · ${price}${isWithinReach ? '' : ` · in ${foundIn}`}`,
    icon: UNKNOWN_CLUSTER_ICON,
    context: isWithinReach ? 'unknownCluster' : 'unknownCluster.beyond',
    target: new Target(clusterId),
    tooltip: tooltip(
      `Cluster ${clusterId}`,
      [
        ['Droplets', count(droplets, 'droplet')],
        ['Cost', formatPrice(cluster)],
        ['Found in', foundIn],
      ],
      'This cluster was created on another computer and is billed.',
      advice,
    ),
    screenReaderText: advice,
  });
}
