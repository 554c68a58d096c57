import { hasAbility } from '../../core/model/cluster/abilities';
import { ClusterError } from '../../core/model/errors';
import type { PowerDecision, PowerOffForecast, PowerVerb } from '../../core/model/cluster/requests';
import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/cluster/snapshot';
import { isPlatformInstalled, unitWords } from '../../core/model/cluster/units';
import { isBilled, canPowerOn, isSimulated, machineWord } from '../../core/model/machines/providers';
import { dropRunningNode, isPoweredOn } from '../calls/nodes';
import type { Command } from '../calls/services';
import { showInfo, tell } from '../dialogs';
import { withProgress } from '../progress';
import { REMEDIES, runRemedy } from '../reportError';
import { resolveTarget, Target } from '../target';
import { count } from '../words';
import { confirmLoss } from '../confirmLoss';
import { guardNodes, readDataOnNodes } from '../calls/keepData';

interface Texts {
  /** The button, and the beginning of the dialog's title. */
  readonly verb: string;
  /** "Powering off", followed by the node's name. */
  readonly progress: string;
  readonly question: string;
  /** Selects the nodes to choose from. */
  readonly node: (node: NodeSnapshot) => boolean;
  readonly none: string;
  /** The detail of the confirmation dialog. Absent: no confirmation is needed. */
  readonly warning?: (cluster: ClusterSnapshot, forecast: PowerOffForecast) => string;
  /** The final message, if the tree does not show the result. */
  readonly done?: string;
}

const TEXTS: Readonly<Record<PowerVerb, Texts>> = {
  power_off: {
    verb: 'Power Off',
    progress: 'Powering off',
    question: 'Which node do you want to power off?',
    node: isPoweredOn,
    none: 'No node is powered on.',
    warning: describePowerOff,
  },
  reboot: {
    verb: 'Reboot',
    progress: 'Rebooting',
    question: 'Which node do you want to reboot?',
    node: isPoweredOn,
    none: 'No node is powered on.',
    done: 'has rebooted',
    warning: (cluster, { sentence }) =>
      `${sentence}\n\nThe node rejoins ${cluster.software.consensus} when it has booted. Its ${unitWords(cluster).many} restart on it or on other nodes.`,
  },
  power_on: {
    verb: 'Power On',
    progress: 'Powering on',
    question: 'Which node do you want to power on?',
    node: ({ state }) => state === 'off',
    none: 'No node is powered off.',
  },
};

function describePowerOff(cluster: ClusterSnapshot, { sentence, breaksQuorum }: PowerOffForecast): string {
  const billed = isBilled(cluster)
    ? `Powered-off ${machineWord(cluster)}s are still billed.`
    : isSimulated(cluster)
      ? `This ${machineWord(cluster)} is simulated and free. Real ${machineWord(cluster)}s are still billed while powered off.`
      : 'Its container is killed. Its disk is kept.';
  const platform =
    hasAbility(cluster, 'installation') && isPlatformInstalled(cluster)
      ? ' The database and the controller may be down for up to 5 minutes.'
      : '';
  const units = breaksQuorum ? [] : [`Its ${unitWords(cluster).many} start on other nodes.${platform}`];
  return [sentence, ...units, billed].join('\n\n');
}

export function powerCommand(action: PowerVerb): Command {
  const { verb, progress, question, node: isEligible, none, warning, done } = TEXTS[action];
  return async ({ operator }, call) => {
    let decision: PowerDecision = { breakQuorum: false };
    if (call.by === 'apiCaller') {
      const args = call.args.allow('cluster', 'node', 'confirmed', ...(warning === undefined ? [] : ['breakQuorum']));
      if (warning !== undefined) args.confirmed(`${progress} a node`);
      decision = { breakQuorum: args.boolean('breakQuorum', false) };
    }
    if (action === 'power_on') dropRunningNode(operator, call);
    const found = await resolveTarget(operator, call, { question, node: isEligible, none });
    if (found?.node === undefined) return undefined;
    const { cluster, node } = found;
    const core = await operator.get();
    // Where a node can't be powered on, core refuses to power it off.
    if (call.by === 'user' && warning !== undefined && (action === 'reboot' || canPowerOn(cluster))) {
      const forecast = await withProgress(
        `Checking the ${cluster.software.consensus} members of ${cluster.name}`,
        ({ signal }) => core.nodes.forecastPowerOff(cluster.id, node.name, signal),
      );
      const detail = [warning(cluster, forecast), ...(await readDataOnNodes({ core, cluster }))].join('\n\n');
      if (!(await confirmLoss({ node: node.name, verb, detail, forecast }))) return undefined;
      decision = { breakQuorum: forecast.breaksQuorum };
    }
    const erased = action === 'power_on' ? undefined : await guardNodes(call, { core, cluster }, node.name);
    try {
      await withProgress(
        `${progress} ${node.name}`,
        (context) => core.nodes.power(cluster.id, node.name, action, context, decision),
        action,
      );
    } catch (error) {
      throw call.by === 'apiCaller' ? withBreakQuorumHint(error) : error;
    }
    if (done !== undefined) tell(call, `${node.name} ${done}.`);
    if (call.by === 'user' && action === 'power_on') {
      void offerNextNode(
        core.snapshots().find(({ id }) => id === cluster.id),
        node.name,
      );
    }
    return erased;
  };
}

/** After a power-on that was not enough for the quorum. */
async function offerNextNode(cluster: ClusterSnapshot | undefined, nodeName: string): Promise<void> {
  const quorum = cluster?.quorum;
  if (cluster === undefined || quorum === undefined || quorum.up >= quorum.needed) return;
  const more = count(quorum.needed - quorum.up, 'more node');
  const existing = cluster.nodes.filter(({ state }) => state !== 'gone').length;
  const remedy = existing < quorum.needed ? 'recoverQuorum' : 'powerOnNode';
  const { title } = REMEDIES[remedy];
  const message = `${nodeName} is on. ${cluster.software.consensus} needs ${more} for its quorum.`;
  if ((await showInfo(message, title)) === title) {
    await runRemedy(remedy, new Target(cluster.id));
  }
}

/** Tells an API caller which argument replaces the confirmation dialog. */
function withBreakQuorumHint(error: unknown): unknown {
  if (!ClusterError.is(error, 'breaksQuorum')) return error;
  const { code, remedy, message } = error;
  return new ClusterError(`${message} To continue without quorum, pass "breakQuorum": true.`, {
    code,
    remedy,
    cause: error,
  });
}
