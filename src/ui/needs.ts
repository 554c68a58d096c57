import { isAppUnit, type ClusterApps } from '../core/model/apps';
import { canPowerOn, hasControlPanel, hasDroplets, isOnComputer, isPublic } from '../core/model/cluster';
import { ABILITIES, type ClusterSnapshot, type NodeSnapshot } from '../core/model/snapshot';

/** What commands need of a cluster. The palette hides a command with `!deis.lacks.NAME` if no cluster has it. */

export const isLost = ({ state, isNoMember }: NodeSnapshot): boolean =>
  isNoMember === true || state === 'gone' || state === 'unreachable' || state === 'off';

/** Also true for a cluster whose state is a lost quorum. */
export const isResumable = ({ steps, problem }: ClusterSnapshot): boolean =>
  problem !== undefined || steps.some(({ state }) => state !== 'done');

export const canHaveHttps = (cluster: ClusterSnapshot): boolean =>
  cluster.software.hasHttps === true && isPublic(cluster);

export const hasAppSettings = ({ software }: ClusterSnapshot): boolean => software.hasAppSettings === true;

export const takesReservedIpToken = ({ software, reservedIp }: ClusterSnapshot): boolean =>
  software.hasAddressMover === true && reservedIp !== undefined;

export interface KnownCluster {
  readonly cluster: ClusterSnapshot;
  readonly apps: ClusterApps | undefined;
  /** False while it is not polled: its state may then be any. */
  readonly isCurrent: boolean;
}

type Need = (known: KnownCluster) => boolean;

const inState =
  (need: Need): Need =>
  (known) =>
    !known.isCurrent || known.cluster.state === 'unknown' || need(known);

const hasOffNode = inState(({ cluster }) => cluster.nodes.some(({ state }) => state === 'off'));

const NEEDS: Readonly<Record<string, Need>> = {
  ...Object.fromEntries(
    ABILITIES.map((name): [string, Need] => [name, ({ cluster }) => !cluster.software.lacks.includes(name)]),
  ),
  controlPanel: ({ cluster }) => hasControlPanel(cluster),
  droplets: ({ cluster }) => hasDroplets(cluster),
  https: ({ cluster }) => canHaveHttps(cluster),
  network: ({ cluster }) => !isOnComputer(cluster),
  power: ({ cluster }) => canPowerOn(cluster),
  public: ({ cluster }) => isPublic(cluster),
  updates: ({ cluster }) => cluster.software.hasUpdates === true,
  reservedIpMover: ({ cluster }) => takesReservedIpToken(cluster),
  appSettings: ({ cluster }) => hasAppSettings(cluster),
  stoppedSetup: inState(({ cluster }) => isResumable(cluster)),
  lostQuorum: inState(({ cluster }) => cluster.state === 'noQuorum'),
  lostNode: inState(({ cluster }) => cluster.nodes.some(isLost)),
  offNode: (known) => canPowerOn(known.cluster) && hasOffNode(known),
  apps: inState(({ cluster, apps }) => apps?.apps.length !== 0 || cluster.units.some(({ name }) => isAppUnit(name))),
};

/** The values of the context keys `deis.lacks.*`. */
export const findLacks = (clusters: readonly KnownCluster[]): Record<string, boolean> =>
  Object.fromEntries(
    Object.entries(NEEDS).map(([name, need]) => [`deis.lacks.${name}`, clusters.length > 0 && !clusters.some(need)]),
  );
