import { MAX_DRILL_NODES } from '../defaults/drill';
import { dnsChoiceOf } from '../dns/appNames';
import { withRedisForecast, forecastPowerOff, refuseToBreakQuorum } from '../nodes/powerForecast';
import { chooseRedis } from './redisWriter';
import { readMemberStatus, type MemberStatus } from '../provision/memberStatus';
import { ClusterError, invalidInput } from '../model/errors';
import { failureTolerance } from '../model/quorum';
import { GUIDE_STEPS, nextStepOf } from '../model/cluster/guideSteps';
import type { PowerOffForecast } from '../model/cluster/requests';
import { nodesWithRouter } from '../model/cluster/router';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { domainOf, readDomain } from '../ssh/readDomain';
import type { PlatformRun, StoredDataState } from '../ports/platform';
import type { Run } from '../ports/step';
import { checkChosenNodes, chooseWorstNodes } from './chooseNodes';
import { chooseApp, findApps, toDrillUnits } from './drillUnit';
import { findWaiting, losesApp, lostUnits, placementOf, type Placement } from './moves';
import { describeAddresses, hostOf, lookUp, type VisitedName } from './visitor';
import { findRouterSites, type RouterSites, type WebTarget } from './webProbe';
import type { DatabaseSnapshot } from '../model/data/database';
import { refuse } from '../model/apps/appRules';
import { hasGate } from '../model/apps/modes';

/** What a drill will do, for the user to confirm. */
export interface DrillPlan {
  readonly nodes: readonly string[];
  /** The nodes with what runs on them. */
  readonly reason: string;
  /** The quorum while they are off. */
  readonly quorum: string;
  /** Units that will move to other nodes. */
  readonly moving: readonly string[];
  /** Units that can't move because no other node is free. */
  readonly stopping: readonly string[];
  /** What the requests are sent to: an app's name, or the routers. */
  readonly probed: string;
  /** Where the name that visitors type leads. */
  readonly addresses?: string;
  /** Absent: no app is deployed. */
  readonly app?: string;
  /** Every web process of the app runs on the chosen nodes, so the drill will cause an outage. */
  readonly losesApp?: true;
  /** All apps that can be requested, if there are several. */
  readonly apps?: readonly string[];
  /** Why the cluster is not healthy. A drill on it may cause an outage that a healthy cluster would not have. */
  readonly weakness?: string;
  /** The app to whose Redis numbered entries are written meanwhile. */
  readonly redisOf?: string;
  /** Numbered rows are written to the database meanwhile. */
  readonly writesRows?: true;
  /** How long it takes, at least and at most. */
  readonly minutes: readonly [number, number];
}

/** The plan, and what is needed to carry it out. */
export interface PreparedDrill {
  readonly plan: DrillPlan;
  readonly cluster: ClusterSnapshot;
  readonly target: WebTarget;
  readonly visited: VisitedName;
  readonly placement: Placement;
  readonly routers: RouterSites;
  readonly dataBefore: StoredDataState;
  /** Names of the nodes that stay on. The platform is asked through them. */
  readonly staying: readonly string[];
}

export interface DrillRequest {
  /** One or two. Absent: those whose loss interrupts the most. */
  readonly nodes?: readonly string[];
  /** The app to request. Absent: the one with the most web processes. */
  readonly app?: string;
  /** Start even if the cluster is not healthy. */
  readonly allowDegraded?: boolean;
}

/**
 * Decides what to power off and what to probe. Changes nothing.
 * @throws ClusterError breaksQuorum, invalidInput, notFound, unitFailed
 */
export async function prepareDrill(
  run: PlatformRun,
  cluster: ClusterSnapshot,
  request: DrillRequest,
): Promise<PreparedDrill> {
  ensurePossible(cluster);
  const { drill } = run.platform;
  const units = toDrillUnits(cluster, cluster);
  const running = { ...cluster, units, drill };
  const hidden = await listHiddenApps(run);
  refuse(hidden.get(request.app ?? ''));
  const apps = findApps(units.filter(({ isRunning }) => isRunning)).filter(({ name }) => !hidden.has(name));
  const app = chooseApp(apps, request.app);
  const status = await readMemberStatus(run);
  const { database, redis } = cluster;
  const redisOf = chooseRedis(redis, app?.name)?.app;
  const choose = (count: number) => chooseWorstNodes(running, count, app);
  // A cluster of three may lose only one node.
  const worst = choose(MAX_DRILL_NODES);
  const choice =
    request.nodes === undefined
      ? forecast(status, worst.nodes, database, redis).breaksQuorum
        ? choose(1)
        : worst
      : checkChosenNodes(running, request.nodes, app);
  const { sentence: quorum } = forecastDrill(status, choice.nodes, database, redis);

  const placement = placementOf(running, choice.nodes);
  const waiting = findWaiting(placement, []);
  const routers = findRouterSites(cluster, choice.nodes);
  const visited = await findVisitedName(run, cluster, app?.name);
  const target = { ...findRouters(cluster, routers), ...(app === undefined ? {} : { host: visited.name }) };
  const dataBefore = (await drill.storage?.check(run)) ?? { isRebalancingOn: false };
  const weaknesses = [
    ...(cluster.state === 'healthy' ? [] : [cluster.summary]),
    ...(dataBefore.weakness === undefined ? [] : [dataBefore.weakness]),
  ];
  return {
    plan: {
      ...choice,
      quorum,
      minutes: drill.minutes,
      ...(database?.isSetUp === true && !database.isReadOnly && { writesRows: true }),
      ...(redisOf !== undefined && { redisOf }),
      moving: waiting,
      stopping: lostUnits(placement).flatMap(({ name }) => (waiting.includes(name) ? [] : [name])),
      probed: (app && hostOf(visited)) ?? `the health check of ${nodesWithRouter(cluster).length} routers`,
      addresses: describeAddresses(visited),
      ...(app === undefined ? {} : { app: app.name }),
      ...(losesApp(placement, app?.name) && { losesApp: true }),
      ...(apps.length < 2 ? {} : { apps: apps.map(({ name }) => name) }),
      ...(weaknesses.length === 0 ? {} : { weakness: weaknesses.join('; ') }),
    },
    cluster,
    target,
    visited,
    placement,
    dataBefore,
    routers,
    staying: cluster.nodes.flatMap(({ name, state }) =>
      state === 'ready' && !choice.nodes.includes(name) ? [name] : [],
    ),
  };
}

const forecast = (
  status: MemberStatus,
  nodes: readonly string[],
  database?: DatabaseSnapshot,
  redis?: ClusterSnapshot['redis'],
): PowerOffForecast => withRedisForecast(forecastPowerOff(status, nodes[0] ?? '', nodes, database), nodes, redis);

/** The quorum while the nodes are off. @throws ClusterError breaksQuorum, invalidInput */
export function forecastDrill(
  status: MemberStatus,
  nodes: readonly string[],
  database?: DatabaseSnapshot,
  redis?: ClusterSnapshot['redis'],
): PowerOffForecast {
  const all = forecast(status, nodes, database, redis);
  if (!all.breaksQuorum) return all;
  const isTooSmall = nodes.length > failureTolerance(status.members);
  if (isTooSmall && nodes.some((name) => !forecast(status, [name]).breaksQuorum)) {
    throw invalidInput('This cluster survives the loss of only one node. Choose a single node.');
  }
  throw refuseToBreakQuorum(status, nodes.join(' and '), all);
}

/** @throws ClusterError invalidInput if the cluster is not healthy and the caller has not accepted that */
export function ensureAllowed({ weakness }: DrillPlan, { allowDegraded = false }: DrillRequest): void {
  if (weakness !== undefined && !allowDegraded) {
    throw invalidInput(
      `A fault drill starts only on a healthy cluster, unless "allowDegraded" is true. Its current state: ${weakness}.`,
      'repairCluster',
    );
  }
}

const POSSIBLE: readonly ClusterSnapshot['state'][] = ['healthy', 'degraded', 'atRisk'];

function ensurePossible(cluster: ClusterSnapshot): void {
  if (!POSSIBLE.includes(cluster.state)) {
    throw new ClusterError(`A fault drill needs a working cluster. ${cluster.name}: ${cluster.summary}.`, {
      code: cluster.state === 'noQuorum' ? 'quorumLost' : 'invalidInput',
      remedy: cluster.state === 'setupStopped' ? 'resumeSetup' : 'refresh',
    });
  }
  if (nodesWithRouter(cluster).length === 0) {
    const next = nextStepOf(cluster)?.id ?? 'start';
    // Opening the ports starts no router.
    const { title, remedy } = GUIDE_STEPS[next === 'openPorts' ? 'start' : next];
    throw new ClusterError(`No router runs on ${cluster.name}, so there is nothing to test. Run ${title} first.`, {
      code: 'unitFailed',
      remedy,
    });
  }
}

function findRouters(cluster: ClusterSnapshot, { staying, leaving }: RouterSites): WebTarget {
  const all = nodesWithRouter(cluster).flatMap(({ publicAddress }) => publicAddress ?? []);
  const routers = all.filter((address) => !leaving.includes(address));
  return { routers, others: [...staying.filter((address) => !all.includes(address)), ...leaving] };
}

/** The apps that no visitor reaches, each with the refusal to request it. */
async function listHiddenApps(run: PlatformRun): Promise<Map<string, string>> {
  const apps = run.platform.appSettings === undefined ? [] : await run.platform.apps.list(run);
  const hidden = new Map<string, string>();
  for (const { id, isPrivate, modes } of apps) {
    if (isPrivate === true)
      hidden.set(id, `${id} has no address of its own, so the drill can't request it. Choose an app that uses it.`);
    else if (hasGate(modes))
      hidden.set(
        id,
        `${id} has a password or is closed, so the drill's requests would not reach it. Choose another app, or none.`,
      );
  }
  return hidden;
}

/** Without an app, the name `deis` leads to the routers. */
async function findVisitedName(run: Run, { nodes, reservedIp }: ClusterSnapshot, app = 'deis'): Promise<VisitedName> {
  const domain = (await readDomain(run)) ?? domainOf(run);
  const name = `${app}.${domain}`;
  const port = run.provider.computer?.appPort(
    nodes.find(({ publicAddress }) => publicAddress !== undefined)?.publicAddress ?? '',
  );
  return {
    name,
    ...(port === undefined ? {} : { port }),
    addresses: (await lookUp(run, name)) ?? [],
    nodes: new Map(
      [...nodes, { name: 'the reserved IP', publicAddress: reservedIp?.address }].flatMap((node) =>
        node.publicAddress === undefined ? [] : [[node.publicAddress, node.name]],
      ),
    ),
    ...(reservedIp && { reservedIp }),
    isManaged: dnsChoiceOf(run.journal.data, domain).kind === 'managed',
  };
}
