/** The checks of the nodes' operating system. One alarm stands for all nodes, because they share the cause. */
import { joinNames } from '../../core/model/format';
import type { Agent } from '../apps/agent';
import { DAY } from '../system/timing';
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

function checkSystemAge(): Check {
  const problem = {
    cause:
      "The nodes run Debian 13, which has regular support only until August 2028. Providers will probably withdraw its image soon after, and then a lost node can't be replaced.",
    advice: 'Update the extension, create a cluster with a newer Debian, and move the apps with Restore Cluster.',
  };
  return { kind: 'oldSystem', subject: '', problem: Date.now() >= OLD_SYSTEM_AT ? problem : undefined };
}

export const checkSystem = (agent: Agent): Check[] => [checkUpdates(agent), checkSystemAge()];
