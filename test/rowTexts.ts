import type { ClusterSnapshot } from '../src/core/model/cluster/snapshot';
import type { Operator } from '../src/core/operator';
import type { Row } from '../src/ui/rows/row';
import { clusterRow } from '../src/ui/tree/clusterRow';

/** What the tree shows beside each label, by its path below the cluster, such as `Nodes/deis-1`. The cluster's own path is empty. */
export function readRowTexts(cluster: ClusterSnapshot, operator: Operator): Map<string, string> {
  const textsOf = (row: Row, path: readonly string[]): (readonly [string, string])[] => [
    [path.join('/'), row.facts.description ?? ''],
    ...row.children().flatMap((child) => textsOf(child, [...path, child.facts.label])),
  ];
  return new Map(textsOf(clusterRow(cluster, operator), []));
}
