import type { ClusterSnapshot } from '../../core/model/snapshot';
import { healthOf } from '../../core/model/unitHealth';
import { NO_MEMBER, NODE_STATES } from '../words';

/** The failures that the badge counts. Empty while the cluster is being created or destroyed. */
export function failuresOf(cluster: ClusterSnapshot): string[] {
  if (cluster.state === 'creating' || cluster.state === 'destroying') {
    return [];
  }
  const steps = cluster.steps
    .filter((step) => step.state === 'failed')
    .map((step) => `${cluster.name}: ${step.title} failed`);
  const nodes = cluster.nodes
    .filter(
      (node) =>
        node.state === 'unreachable' || node.state === 'gone' || node.state === 'off' || node.isNoMember === true,
    )
    .map((node) => `${node.name}: ${node.isNoMember === true ? NO_MEMBER : NODE_STATES[node.state]}`);
  const withoutQuorum = cluster.nodes
    .filter((node) => node.lacksQuorum === true)
    .map((node) => `${node.name}: no quorum`);
  const units = cluster.units
    .filter((unit) => healthOf(unit) === 'failed')
    .map((unit) => `${unit.name}${unit.node === undefined ? '' : ` on ${unit.node}`}: failed`);
  return [...steps, ...nodes, ...withoutQuorum, ...units];
}
