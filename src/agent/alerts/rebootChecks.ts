import { joinNames } from '../../core/model/format';
import { WEEK_MS } from '../../core/model/cluster/reboots';
import type { Agent } from '../apps/agent';
import { findAppsWithData } from '../upkeep/dataOnNode';
import type { Check } from './alarms';
import { plainName } from './messages';

/** Two windows, and a day for the second round. */
const MISSED_WINDOWS_MS = (15 / 7) * WEEK_MS;

/** One alarm for the whole cluster, because all nodes get a kernel fix at about the same time. */
function checkDueReboots(agent: Agent): Check {
  const { view, peers } = agent;
  const { members, state } = view.known;
  const window = state.reboots?.window;
  const overdue = members.filter(({ address }) => {
    // That has an alarm of its own.
    if (window !== undefined && findAppsWithData(agent, address).length > 0) return false;
    const since = peers.lastReport(address)?.rebootDueSince ?? Infinity;
    return Date.now() - Math.max(since, window?.since ?? 0) >= (window === undefined ? WEEK_MS : MISSED_WINDOWS_MS);
  });
  const about = { kind: 'rebootDue', subject: '' } as const;
  if (overdue.length === 0)
    return { ...about, problem: undefined, isSuspended: members.some(({ address }) => !peers.answers(address)) };
  const cause = `An update has been waiting for a reboot of ${joinNames(overdue.map(({ hostname }) => plainName(hostname)).sort())}`;
  const problem =
    window === undefined
      ? {
          cause: `${cause} for a week.`,
          advice: 'Run Update Nodes, or let the cluster reboot by itself with Schedule Reboots on its Nodes row.',
        }
      : {
          cause: `${cause} through two weekly windows.`,
          advice: 'Run Update Nodes. The journal of deis-agent there has the cause.',
        };
  return { ...about, problem };
}

export function checkReboots(agent: Agent): Check[] {
  const { members, state } = agent.view.known;
  const late = state.reboots?.current?.stage === 'late' ? state.reboots.current.address : undefined;
  const checks = members.map(({ address, hostname }): Check => {
    const problem = {
      cause: `Node ${plainName(hostname)} has not returned from its weekly reboot, so no other node will reboot.`,
      advice: 'Check its console at your provider, or run Replace Node.',
    };
    return { kind: 'reboot', subject: hostname, problem: address === late ? problem : undefined };
  });
  return [...checks, checkDueReboots(agent)];
}
