import { ABILITIES, hasAbility, type Ability } from '../core/model/cluster/abilities';
import type { ClusterApps } from '../core/model/cluster/apps';
import type { ClusterSnapshot, NodeSnapshot } from '../core/model/cluster/snapshot';
import {
  isPublic,
  hasAccount,
  canPowerOn,
  hasControlPanel,
  isSimulated,
  isOnComputer,
} from '../core/model/machines/providers';

/**
 * What commands need of a cluster. In package.json, `!deis.lacks.NAME` hides a command from the palette if no cluster meets the need,
 * and `!(viewItem =~ /\.no-NAME/)` hides it from the menu of a row.
 */

export const isLost = ({ state, isNoMember }: NodeSnapshot): boolean =>
  isNoMember === true || state === 'gone' || state === 'unreachable' || state === 'off';

/** Also true for a cluster whose state is a lost quorum. */
export const isResumable = ({ steps, problem, guideSteps }: ClusterSnapshot): boolean =>
  problem !== undefined || guideSteps !== undefined || steps.some(({ state }) => state !== 'done');

type Condition = (cluster: ClusterSnapshot) => boolean;

/** What a cluster needs to use an ability, besides a platform that has it. */
const CONDITIONS: Partial<Record<Ability, Condition>> = {
  https: isPublic,
  reservedIpMover: ({ reservedIp }) => reservedIp !== undefined,
};

export const canUse = (cluster: ClusterSnapshot, ability: Ability): boolean =>
  hasAbility(cluster, ability) && (CONDITIONS[ability]?.(cluster) ?? true);

export const canResize: Condition = (cluster) => hasAccount(cluster) && hasAbility(cluster, 'updates');

/** The needs that depend on the platform and the provider. */
const FIXED_NEEDS = Object.entries<Condition>({
  ...Object.fromEntries(ABILITIES.map((name): [string, Condition] => [name, (cluster) => canUse(cluster, name)])),
  controlPanel: hasControlPanel,
  account: hasAccount,
  network: (cluster) => !isOnComputer(cluster),
  power: canPowerOn,
  public: isPublic,
});

/** The end of a row's `contextValue`, such as `.no-git.no-public.practice`. */
export function menuSuffix(cluster: ClusterSnapshot): string {
  const unmet = FIXED_NEEDS.flatMap(([name, isMet]) => (isMet(cluster) ? [] : `.no-${name}`));
  return `${unmet.join('')}${isSimulated(cluster) ? '.practice' : ''}`;
}

export interface KnownCluster {
  readonly cluster: ClusterSnapshot;
  readonly apps: ClusterApps | undefined;
  /** False while the cluster is not polled, so that its state is unknown. */
  readonly isCurrent: boolean;
}

type Need = (known: KnownCluster) => boolean;

const inState =
  (need: Need): Need =>
  (known) =>
    !known.isCurrent || known.cluster.state === 'unknown' || need(known);

const hasOffNode = inState(({ cluster }) => cluster.nodes.some(({ state }) => state === 'off'));

const needsToken: Condition = ({ reservedIp }) =>
  reservedIp?.movesByItself !== true || reservedIp.tokenProblem !== undefined;

const hasOpenPorts: Condition = ({ software, exposure }) =>
  software.publicPorts.every((port) => exposure?.publicPorts?.includes(port) === true);

const NEEDS: Readonly<Record<string, Need>> = {
  ...Object.fromEntries(FIXED_NEEDS.map(([name, isMet]): [string, Need] => [name, ({ cluster }) => isMet(cluster)])),
  database: ({ cluster }) => cluster.database !== undefined,
  appRedis: ({ cluster }) => (cluster.redis ?? []).length > 0,
  backups: ({ cluster }) => cluster.backups !== undefined,
  // A cluster that can't be read may have backups, whose passphrase is needed then.
  passphrase: inState(({ cluster }) => cluster.backups !== undefined || cluster.state === 'noQuorum'),
  backupsWithoutApps: ({ cluster }) => cluster.backups !== undefined && cluster.backups.includesApps !== true,
  pause: inState(({ apps }) => apps === undefined || apps.apps.some(({ isPaused }) => isPaused)),
  stoppedSetup: inState(({ cluster }) => isResumable(cluster)),
  lostQuorum: inState(({ cluster }) => cluster.state === 'noQuorum'),
  lostNode: inState(({ cluster }) => cluster.nodes.some(isLost)),
  offNode: (known) => canPowerOn(known.cluster) && hasOffNode(known),
  // A cluster on this computer has no authority, but Enable HTTPS shows the address that it serves.
  httpsAddress: ({ cluster }) => hasAbility(cluster, 'https'),
  reservedIpToken: ({ cluster }) => canUse(cluster, 'reservedIpMover') && needsToken(cluster),
  // For Deis V1 it is a step of the guide, which is always offered.
  closedPorts: ({ cluster }) => hasAccount(cluster) && (hasAbility(cluster, 'installation') || !hasOpenPorts(cluster)),
  resize: ({ cluster }) => canResize(cluster),
  jobs: inState(({ apps }) => apps === undefined || apps.apps.some(({ jobs }) => jobs !== undefined)),
  apps: inState(({ cluster, apps }) => apps?.apps.length !== 0 || (cluster.processes ?? []).length > 0),
};

/** The values of the context keys `deis.lacks.*`. */
export const findLacks = (clusters: readonly KnownCluster[]): Record<string, boolean> =>
  Object.fromEntries(
    Object.entries(NEEDS).map(([name, need]) => [`deis.lacks.${name}`, clusters.length > 0 && !clusters.some(need)]),
  );
