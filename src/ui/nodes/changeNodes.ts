import type {
  MemberOperations,
  NodeChangeForecast,
  NodeChangeResult,
  NodeVerb,
} from '../../core/nodes/memberOperations';
import { formatPrice } from '../../core/model/machines/cost';
import { ClusterError } from '../../core/model/errors';
import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/cluster/snapshot';
import { isBilled, canPowerOn, isSimulated, isOnComputer, machineWord } from '../../core/model/machines/providers';
import { capitalize } from '../../core/model/format';
import { confirm, showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { REMEDIES, runRemedy } from '../reportError';
import { Target } from '../target';

/** Asks the members, which takes long while nodes don't answer. */
export const forecastChange = (
  members: MemberOperations,
  { id, name, software }: ClusterSnapshot,
  verb: NodeVerb,
  node?: string,
): Promise<NodeChangeForecast> =>
  withProgress(`Checking the ${software.consensus} members of ${name}`, ({ signal }) =>
    members.forecast(id, verb, node, signal),
  );

interface Question {
  readonly cluster: ClusterSnapshot;
  readonly forecast: NodeChangeForecast;
  /** "Replace deis-3 of deis?" */
  readonly title: string;
  readonly button: string;
  /** What the change does, and its price. */
  readonly sentences: readonly (string | undefined)[];
}

/** @throws ClusterError quorumLost */
export function ensurePossible(cluster: ClusterSnapshot, { refusal }: NodeChangeForecast): void {
  if (refusal === undefined) return;
  throw new ClusterError(refusal, { code: 'quorumLost', remedy: canPowerOn(cluster) ? 'powerOnNode' : 'refresh' });
}

/** Asks for confirmation, showing the price and the effect on quorum. @throws ClusterError if the change is not possible */
export async function confirmChange({ cluster, forecast, title, button, sentences }: Question): Promise<boolean> {
  ensurePossible(cluster, forecast);
  const namesakes = (forecast.namesakeIds ?? []).map(
    (id) =>
      `${capitalize(machineWord(cluster))} ${id} has the name ${forecast.node} and the cluster's tag, but is not a member. It is permanently deleted with all its data.`,
  );
  const detail = [...sentences, ...namesakes, forecast.sentence].filter((text) => text !== undefined).join('\n\n');
  return await confirm(title, detail, button);
}

/** `machine 1234`, as the control panel shows it. The id of a container is not Docker's. */
export const nameMachine = (cluster: ClusterSnapshot, { name, instanceId }: NodeSnapshot): string =>
  isOnComputer(cluster) ? `container ${name}` : `${machineWord(cluster)} ${instanceId}`;

/** The price of one node: `$0.007 an hour ($5 a month)`. */
export function describePrice(cluster: ClusterSnapshot, { price }: NodeChangeForecast): string {
  if (!isBilled(cluster)) return isSimulated(cluster) ? 'free (simulated)' : 'free';
  return price === undefined ? 'unknown' : formatPrice(price, cluster);
}

/** Reports the change. Warns if the domain still points to the old address. */
export async function reportChange(message: string, { cluster, advice, notes }: NodeChangeResult): Promise<void> {
  if (notes !== undefined) void showWarning(notes.join(' '), 'OK');
  if (advice === undefined) {
    void showInfo(message);
    return;
  }
  const { title } = REMEDIES.configurePlatform;
  const buttons = advice.isDomainDead ? [title] : [];
  if ((await showWarning(`${message} ${advice.sentence}`, ...buttons)) === title) {
    await runRemedy('configurePlatform', new Target(cluster.id));
  }
}
