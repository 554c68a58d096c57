import {
  applyService,
  listServices,
  listTasks,
  removeService,
  serviceTargets,
  type Service,
  type Task,
} from '../apps/containers/services';
import type { Agent } from '../apps/agent';
import { Blockades } from '../apps/changes/blockades';
import { keepInterruption } from '../apps/changes/keepFailure';
import { discardOldImages } from '../apps/deploys/jointDeploy';
import { watchLostTasks } from '../apps/containers/lostTasks';
import { withRestart } from '../apps/releases/releases';
import { storeSites } from '../apps/sites';
import { ISOLATING_AGENT } from '../../core/model/apps/sites';
import { findOlderAgents } from '../cluster/versions';
import { storeSwarmSettings } from '../cluster/swarmSettings';
import { readReported } from '../cluster/peers';
import { recentEnds } from '../../protocol/recentEnds';
import { nextRestartSeconds, RESTART_SECONDS } from '../health/crashLoop';
import { isConflict } from '../docker/api';
import { Durations, log, MINUTE, now, SECOND } from '../system/timing';
import { updateApp, type AppRecord } from '../cluster/appRecord';
import { releaseDomain } from '../cluster/domainRecord';
import { readRelease, removeUnusedReleases } from '../cluster/releaseRecord';
import { isUnderstood, readState } from '../cluster/state';
import type { TurnRecord } from '../cluster/turnRecord';
import { countTwins, drainedMember, Placement, takesProcesses } from '../upkeep/placement';
import { mayHaveData } from '../checks/warnings';
import { Calm } from './calm';

/** How long a fault must last before the leader acts on it. */
const SETTLE_MS = 10 * SECOND;
/** An overloaded node's agent can be silent for long. It keeps its locks this long, unless Swarm loses the node too. */
const STALLED_MS = MINUTE;
const MOVE_MS = 3 * MINUTE;

/** Whether a process should move: one of the `nodes` has two fewer than another. */
export function isUneven(tasks: readonly Pick<Task, 'nodeId'>[], nodes: readonly string[]): boolean {
  const counts = nodes.map((node) => tasks.filter(({ nodeId }) => nodeId === node).length);
  return Math.max(...counts) - Math.min(...counts) >= 2;
}

/**
 * The leader's work: it makes the services match the records, whatever became of the node that was changing them, and spreads
 * processes. It takes no lock. It reads the services before the records, and Swarm refuses a write to a service that changed since.
 */
export class Reconciler {
  readonly #agent: Agent;
  readonly #placement: Placement;
  readonly #findLost: (tasks: readonly Task[]) => Task[];
  readonly #blockades: Blockades;
  readonly #calm = new Calm();
  readonly #abandoned = new Durations();
  readonly #stalled = new Durations();
  readonly #uneven = new Durations();
  readonly #mixed = new Durations();
  /** The service that has an extra process because one is being moved, and when the move began. */
  #moving: { readonly name: string; readonly since: number } | undefined;
  #sweptAt = -Infinity;

  constructor(agent: Agent) {
    this.#agent = agent;
    this.#placement = new Placement(agent);
    this.#findLost = watchLostTasks(agent);
    this.#blockades = new Blockades(agent);
  }

  async run(): Promise<void> {
    if (!this.#agent.view.isLeader || this.#calm.mayRest(this.#agent)) return;
    const services = await listServices();
    const tasks = await listTasks({ 'desired-state': ['running'] });
    const records = await readState();
    const { apps, domains, turn } = records;
    const isGone = (app: string): boolean => isUnderstood(records) && !apps.some(({ name }) => name === app);

    await this.#unlockAbandoned(apps);
    await this.#placement.run(turn, { apps, services, tasks });
    for (const service of services) if (isGone(service.app)) await removeService(service);
    for (const { domain, app } of domains) if (isGone(app)) await releaseDomain(domain, app);
    await this.#replaceLost(apps, services, tasks);
    await this.#matchRecords(
      apps.filter(({ change }) => change === undefined),
      services,
      tasks,
      turn,
    );
    // An older agent may still create the apps of a folder, and store their plan later.
    if (findOlderAgents(this.#agent, ISOLATING_AGENT).length === 0) await storeSites(records);
    if (now() - this.#sweptAt > 10 * MINUTE) {
      await storeSwarmSettings();
      await discardOldImages(apps);
      await removeUnusedReleases();
      this.#sweptAt = now();
    }
  }

  async #unlockAbandoned(apps: readonly AppRecord[]): Promise<void> {
    const { peers, view } = this.#agent;
    const alive = peers.living.flatMap((address) => peers.lastReport(address)?.changes ?? []);
    const unclaimed = apps.flatMap(({ change }) =>
      change === undefined || alive.includes(change.id) ? [] : change.id,
    );
    const silent = view.known.members.filter(({ state, address }) => state === 'ready' && !peers.answers(address));
    const overdue = this.#stalled.longerThan(STALLED_MS, unclaimed);
    for (const id of this.#abandoned.longerThan(SETTLE_MS, unclaimed)) {
      const locked = apps.find((app) => app.change?.id === id);
      if (locked === undefined) continue;
      const { name, change } = locked;
      if (silent.some(({ address }) => address === change?.node) && !overdue.includes(id)) continue;
      log(`The node that was changing ${name} is gone. Returning to the last release.`);
      await updateApp(name, (app) => (app.change?.id === id ? { ...app, change: undefined } : app));
      keepInterruption(this.#agent, locked);
    }
  }

  /** During a change of the app, `rollOut` does this. */
  async #replaceLost(apps: readonly AppRecord[], services: readonly Service[], tasks: readonly Task[]): Promise<void> {
    for (const { serviceId, type, generation } of this.#findLost(tasks)) {
      const isDue = (app: AppRecord): boolean =>
        app.change === undefined &&
        serviceTargets(app).some((each) => each.type === type && each.generation === generation);
      const owner = services.find(({ id }) => id === serviceId)?.app;
      const app = apps.find(({ name }) => name === owner);
      if (app === undefined || type === undefined || !isDue(app)) continue;
      log(`A node has lost a ${type} task of ${app.name}. Restarting the processes of that type.`);
      await updateApp(app.name, (record) => (isDue(record) ? withRestart(record, [type]) : record));
    }
  }

  /** The ids of the nodes that can take a process now. None while a node is still copying images: Swarm might choose it. */
  #usableNodes(): string[] {
    const { view, peers } = this.#agent;
    const ready = view.known.members.filter((member) => member.state === 'ready' && takesProcesses(member));
    const areFit = ready.every(
      ({ address }) => peers.answers(address) && peers.lastReport(address)?.missingImages === 0,
    );
    return areFit ? ready.map(({ id }) => id) : [];
  }

  async #matchRecords(
    apps: readonly AppRecord[],
    services: readonly Service[],
    tasks: readonly Task[],
    turn: TurnRecord | undefined,
  ): Promise<void> {
    const leaving = drainedMember(this.#agent.view.known.members, turn);
    const nodes = leaving === undefined ? this.#usableNodes() : [];
    const all = apps.flatMap((app) =>
      serviceTargets(app).map((target) => {
        const service = services.find(({ name }) => name === target.name);
        const own = tasks.filter(({ serviceId }) => serviceId === service?.id);
        const twins = countTwins(own, leaving);
        const isMixed =
          own.length > target.count + twins || own.some(({ generation }) => generation !== target.generation);
        const running = own.filter(({ state }) => state === 'running').length;
        return { app, target, service, own, twins, isMixed, running, name: target.name };
      }),
    );
    const names = (test: (entry: (typeof all)[number]) => boolean) => all.filter(test).map(({ name }) => name);
    const mixed = this.#mixed.longerThan(
      SETTLE_MS,
      names(({ isMixed, running, own }) => isMixed && running === own.length),
    );
    // A move would erase the data of a process.
    const uneven = this.#uneven.longerThan(
      SETTLE_MS,
      names(
        ({ app, own, isMixed, running, target }) =>
          !isMixed && running === target.count && isUneven(own, nodes) && !mayHaveData(app),
      ),
    );

    // Swarm never moves a process. But it adds one on the emptiest node, and removes one from the fullest.
    const moved = all.find(({ name }) => name === this.#moving?.name);
    if (moved === undefined || moved.running > moved.target.count || now() - (this.#moving?.since ?? 0) > MOVE_MS)
      this.#moving = undefined;
    // Chosen at random, so that an app that can't move does not hold up the others.
    const next = uneven[Math.floor(Math.random() * uneven.length)];
    if (next !== undefined) this.#moving ??= { name: next, since: now() };

    const blocked = await this.#blockades.find(all);
    const { incidents } = readReported(this.#agent.peers);
    // An app whose release can't be read does not hold up the others.
    const failures: unknown[] = [];
    for (const { app, target, service, twins, running, name } of all) {
      const count = target.count + twins + (name === this.#moving?.name ? 1 : 0);
      const isCurrent = service?.generation === target.generation;
      const ends = recentEnds(incidents, app.name, target.type, Date.now());
      const restartSeconds = isCurrent
        ? nextRestartSeconds({ ...service, running, mayHaveData: mayHaveData(app) }, ends, Date.now())
        : RESTART_SECONDS;
      const isRight = isCurrent && service.count === count && service.restartSeconds === restartSeconds;
      // Writing the service also resumes an interrupted update.
      const stopsOne = name === blocked;
      if (isRight && !mixed.includes(name) && !stopsOne) continue;
      await readRelease(app.releases[0])
        .then((data) => applyService({ ...target, count, restartSeconds, stopsOne }, data, service))
        .catch((error: unknown) => {
          if (!isConflict(error)) failures.push(error);
        });
    }
    for (const service of services)
      if (apps.some(({ name }) => name === service.app) && !all.some(({ name }) => name === service.name))
        await removeService(service);
    if (failures.length > 0) throw failures[0];
  }
}
