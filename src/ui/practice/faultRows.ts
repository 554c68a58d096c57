import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { SimulatedFailure } from '../../core/model/cluster/requests';
import { isSimulated, providerTitle, machineWord } from '../../core/model/machines/providers';
import { describeFault } from './faultWords';
import { FAULT_ICON, FAULTS_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';

/** Failures that were started on purpose; a split on this computer is real. They are above the clusters, because API failures don't belong to a cluster. */
export function faultsRow(faults: readonly SimulatedFailure[], clusters: readonly ClusterSnapshot[]): Row | undefined {
  if (faults.length === 0) {
    return undefined;
  }
  return new Row({
    id: 'faults',
    label: faults.every(isSimulated) ? 'Simulated failures' : 'Injected failures',
    description: `${faults.length} active`,
    icon: FAULTS_ICON,
    context: 'faults',
    tooltip: 'These failures were started on purpose by you, another window or a script. You can end them here.',
    isExpanded: true,
    children: () => faults.map((active) => faultRow(active, clusters)),
  });
}

function faultRow(active: SimulatedFailure, clusters: readonly ClusterSnapshot[]): Row {
  const { label, description, explanation } = describeFault(active, nodeNamer(clusters, active));
  return new Row({
    id: `fault/${active.id}`,
    label,
    description,
    icon: FAULT_ICON,
    context: 'fault',
    tooltip: tooltip(
      label,
      [
        ['Details', description === '' ? undefined : description],
        ['Provider', providerTitle(active)],
      ],
      explanation,
    ),
    screenReaderText: isSimulated(active) ? 'Simulated failure' : 'Injected failure',
    faultId: active.id,
  });
}

/** Names nodes by machine id. Machines that belong to no known cluster are named by their id. */
export const nodeNamer =
  (clusters: readonly ClusterSnapshot[], { provider }: Pick<SimulatedFailure, 'provider'>) =>
  (instanceId: number): string => {
    const nodes = clusters.filter((cluster) => cluster.provider === provider).flatMap((cluster) => cluster.nodes);
    return nodes.find((node) => node.instanceId === instanceId)?.name ?? `${machineWord({ provider })} ${instanceId}`;
  };
