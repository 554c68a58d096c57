/** The rules for work that takes the nodes down one at a time: Update Nodes and Resize Nodes. */
import { required } from '../model/cluster/abilities';
import type { MemberStatus } from '../provision/memberStatus';
import { forecastPowerOff, refuseToBreakQuorum } from './powerForecast';
import { describeUnfinished } from '../model/cluster/describeChange';
import { ClusterError } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import type { NodeUpdates } from '../ports/nodes';
import type { Platform } from '../ports/platform';

export function checkUpdate({ isFormed, nodeChange }: Readonly<Journal>, platform: Platform): NodeUpdates {
  const updates = required(platform, 'updates');
  const unfinished = { code: 'invalidInput', remedy: 'resumeSetup' } as const;
  if (isFormed !== true)
    throw new ClusterError(`The setup of the cluster is not finished. Run Resume Setup.`, unfinished);
  if (nodeChange !== undefined) throw new ClusterError(describeUnfinished(nodeChange), unfinished);
  return updates;
}

/** The node of an interrupted run may still be down, so it is first. With the leader last, there is only one election. */
export function orderNodes({ nodes, nodeUpdate }: Readonly<Journal>, leader: string | undefined): string[] {
  const rank = (name: string): number => (name === nodeUpdate?.current ? 0 : name === leader ? 2 : 1);
  return nodes.map(({ name }) => name).sort((a, b) => rank(a) - rank(b));
}

export function ensureSpare(status: MemberStatus, name: string): void {
  const forecast = forecastPowerOff(status, name);
  if (forecast.breaksQuorum) throw refuseToBreakQuorum(status, name, forecast);
}
