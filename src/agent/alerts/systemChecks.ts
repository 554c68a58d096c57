/** The checks of the nodes' operating system. One alarm stands for all nodes that share the cause. */
import { joinNames } from '../../core/model/format';
import { WEEK_MS } from '../../core/model/cluster/reboots';
import type { Agent } from '../apps/agent';
import { DAY } from '../system/timing';
import { findAppsWithData } from '../upkeep/dataOnNode';
import type { Check } from './alarms';
import { plainName } from './messages';

/** A node tries about four times a day. */
const FAILING_DAYS = 3;
/** Half a year before Debian 13's regular support ends. DigitalOcean withdrew Debian 12 a month after its support had ended. */
const OLD_SYSTEM_AT = Date.UTC(2028, 1, 1);

function checkUpdates({ view, peers }: Agent): Check {
  const names = view.known.members
    .filter(
      ({ address }) => Date.now() - (peers.lastReport(address)?.updatesFailSince ?? Infinity) >= FAILING_DAYS * DAY,
    )
    .map(({ hostname }) => plainName(hostname));
  const problem = {
    cause: `Security updates have failed or been incomplete on ${joinNames(names.sort())} for ${FAILING_DAYS} days or more.`,
    advice: "The node's row in the Clusters view has the cause. Correct it, then run Update Nodes.",
  };
  return { kind: 'updates', subject: '', problem: names.length > 0 ? problem : undefined };
}

/** One alarm for each app whose data keeps updates or weekly reboots waiting. */
function checkWaitingUpdates(agent: Agent): Check[] {
  const { members, state } = agent.view.known;
  const window = state.reboots?.window;
  const overdue = members.filter(({ address }) => {
    const reboot = Math.max(agent.peers.lastReport(address)?.rebootDueSince ?? Infinity, window?.since ?? Infinity);
    return Date.now() - Math.min(state.turn?.waitingSince?.[address] ?? Infinity, reboot) >= WEEK_MS;
  });
  return state.apps.map(({ name }) => {
    const nodes = overdue.filter(({ address }) => findAppsWithData(agent, address).includes(name));
    const problem = {
      cause: `Security updates of ${joinNames(nodes.map(({ hostname }) => plainName(hostname)).sort())} have been waiting for a week, because they would erase the data that ${plainName(name)} keeps on its own disk.`,
      advice: "Click the warning under the app's row in the Clusters view, and move the data or dismiss the warning.",
    };
    return { kind: 'updatesWait', subject: name, problem: nodes.length > 0 ? problem : undefined };
  });
}

function checkSystemAge(): Check {
  const problem = {
    cause:
      "The nodes run Debian 13, which has regular support only until August 2028. Providers will probably withdraw its image soon after, and then a lost node can't be replaced.",
    advice: 'Update the extension, create a cluster with a newer Debian, and move the apps with Restore Cluster.',
  };
  return { kind: 'oldSystem', subject: '', problem: Date.now() >= OLD_SYSTEM_AT ? problem : undefined };
}

export const checkSystem = (agent: Agent): Check[] => [
  checkUpdates(agent),
  ...checkWaitingUpdates(agent),
  checkSystemAge(),
];
