import type { Cancel, Host, Simulation } from '../../ports';
import type { EtcdClient } from '../etcd/api';
import { stallMs } from '../../node/memory/stall';
import { Agent } from './agent';
import { logBlindAgent } from './etcdTimeOut';
import type { LoadedUnit } from './agentPlan';
import { serveFleet } from './api/serve';
import { Engine } from './engine';
import { EngineCounts } from './engineCounts';
import { cutOffHeld, holdSocket } from './heldSocket';
import { Joining } from './joining';
import { MachineEntry } from './machineEntry';
import { Monitor } from './monitor';
import type { Registry, UnitStateRecord } from './registry';
import { readFleetSettings, type FleetSettings } from './settings';
import { StatePublisher } from './statePublisher';
import { FLEET_VERSIONS, startDelayMs, type FleetVersion, type LogSource } from './version';
import { Waits } from './waits';
import type { FleetApi } from './fleetApi';
import { reportIfUnexpected } from '../../unexpected';

/** Where fleet's API is; /var/run is /run. */
export const FLEET_SOCKETS = ['/var/run/fleet.sock', '/run/fleet.sock'];
/** fleet 1.0 can't end its engine without etcd and gives up after a minute (the recorded traces, no-quorum/journal-fleet-all). */
const SHUTDOWN_TIMEOUT_MS = 60_000;
/** What fleet has in systemd, as long as the node does not boot anew. */
interface FleetState {
  bootId: string;
  loaded: Record<string, LoadedUnit>;
  /** Its components run: a restart of the practice process is none of fleetd. */
  isAvailable: boolean;
}

declare module '../../ports' {
  interface DaemonApis {
    fleet: FleetApi;
  }
}

interface Components {
  readonly agent: Agent;
  readonly engine: Engine | undefined;
  readonly publisher: StatePublisher;
  readonly registry: Registry;
}

/** Fleet's units that this process has seen running: after a new start of the practice process nothing is started again. */
const seen = new WeakSet<FleetState>();

/** One run of fleetd on one node. */
export class FleetServer implements FleetApi {
  readonly exited: Promise<number>;
  readonly version: FleetVersion;
  readonly #counts: EngineCounts;
  #exit: (code: number) => void = () => undefined;
  #components: Components | undefined;
  #isStopped = false;
  #lastLeader: string | undefined;
  readonly #published = new Map<string, UnitStateRecord>();
  readonly #owned = new Set<Cancel>();
  /** Of this try to have etcd; ended when fleetd begins anew. */
  readonly #waits: Waits;
  readonly #settings: FleetSettings;
  readonly #machine: MachineEntry;
  readonly #joining: Joining;
  readonly #state: FleetState;

  constructor(
    readonly simulation: Simulation,
    private readonly host: Host,
    environment: Readonly<Record<string, string>>,
  ) {
    this.version = FLEET_VERSIONS[simulation.fleetVersion];
    this.#waits = new Waits(simulation.timeline);
    this.#settings = readFleetSettings(host, environment);
    this.#counts = new EngineCounts(this.#settings.engineIntervalMs, simulation.timeline.now());
    this.#machine = new MachineEntry(host.machineId, this.#settings, this.version);
    this.#joining = new Joining({
      simulation,
      host,
      version: this.version,
      etcdTimeoutMs: this.#settings.etcdTimeoutMs,
      machine: this.#machine,
      waits: this.#waits,
      own: (cancel) => this.#owned.add(cancel),
      isStopped: () => this.#isStopped,
      log: (source, text) => this.log(source, text),
      joined: (client, registry, isResumed) => this.#startComponents(client, registry, isResumed),
    });
    const { state, isResumed } = loadState(simulation, host);
    this.#state = state;
    this.exited = new Promise((resolve) => (this.#exit = resolve));
    const lost = (): void => this.#abandon();
    host.power.addEventListener('abort', lost, { once: true });
    this.#owned.add(() => host.power.removeEventListener('abort', lost));
    for (const socketPath of FLEET_SOCKETS) {
      this.#owned.add(host.listen({ socketPath }, serveFleet(this, this.#counts)));
    }
    cutOffHeld(host);
    if (isResumed && this.#state.isAvailable) {
      this.#joining.resume();
      return;
    }
    this.log('starting', `Starting fleetd version ${this.version.name}`);
    this.log('noConfig', 'No provided or default config file found - proceeding without');
    this.#joining.establish(startDelayMs(this.version, host.bootId));
  }

  get machineId(): string {
    return this.host.machineId;
  }

  get isAvailable(): boolean {
    return this.#components !== undefined;
  }

  get registry(): Registry | undefined {
    return this.#components?.registry;
  }

  /** In order: units go from this machine, the lease is given away, the machine leaves the list (fleetd.go, `shutdown`). */
  stop(): void {
    const components = this.#components;
    this.#release();
    if (components?.registry.hasQuorum !== true) {
      this.#stopComponents(components);
      this.#exit(0);
      return;
    }
    this.#leave(components).then(
      () => this.#exit(0),
      () => this.#exit(0),
    );
  }

  log(source: LogSource, text: string): void {
    const place = this.version.lines[source];
    // journald makes an entry of every line.
    for (const line of place.startsWith('DEBUG') ? [] : `${place}: ${text}`.split('\n')) {
      this.host.journal.append('fleet.service', 'fleetd', line);
    }
  }

  #startComponents(client: EtcdClient, registry: Registry, isResumed: boolean): void {
    if (this.#isStopped) {
      return;
    }
    this.#setAvailable(true);
    const { simulation, host } = this;
    const common = {
      simulation,
      host,
      registry,
      ttlSeconds: this.#settings.agentTtlSeconds,
      loaded: this.#state.loaded,
    };
    const publisher = new StatePublisher({
      ...common,
      machineId: this.machineId,
      machineState: this.#machine.reference,
      published: this.#published,
    });
    const agent = new Agent({
      ...common,
      machine: this.#machine.record,
      announcesStops: this.version.short === '1.0',
      log: (source, text) => this.log(source, text),
      loadedChanged: () => {
        simulation.state.changed(`fleet/${host.dropletId}`);
        publisher.changed();
      },
    });
    this.#components = { agent, publisher, registry, engine: this.#engine(client, registry, isResumed) };
    publisher.start();
    agent.start();
    this.#components.engine?.start();
    this.#startMonitor(registry);
  }

  #startMonitor(registry: Registry): void {
    const { agentTtlSeconds, etcdTimeoutMs } = this.#settings;
    const beat = (): number => {
      if (!registry.hasQuorum) return logBlindAgent(this);
      this.#machine.save(registry).catch(reportIfUnexpected); // Too late even for etcd.
      return stallMs(this.host.resources);
    };
    const failed = (): void => this.#giveUp();
    const { timeline } = this.simulation;
    const times = { ttlSeconds: agentTtlSeconds, requestTimeoutMs: etcdTimeoutMs };
    const monitor = new Monitor({ timeline, ...times, beat, failed });
    this.#waits.own(() => monitor.stop());
  }

  #engine(client: EtcdClient, registry: Registry, isResumed: boolean): Engine | undefined {
    return this.#settings.isEngineOff
      ? undefined
      : new Engine({
          simulation: this.simulation,
          registry,
          client,
          machineId: this.machineId,
          nodeName: this.host.name,
          intervalMs: this.#settings.engineIntervalMs,
          isResumed,
          lastLeader: this.#lastLeader,
          counts: this.#counts,
          log: (source, text) => this.log(source, text),
        });
  }

  #giveUp(): void {
    const components = this.#components;
    if (components === undefined) {
      return;
    }
    this.log('monitor', 'Server monitor triggered: Monitor timed out before successful heartbeat');
    this.#lastLeader = components.engine?.lastLeader;
    this.#components = undefined;
    this.#setAvailable(false);
    this.#stopComponents(components);
    if (this.version.short === '0.11') {
      this.#restart();
      return;
    }
    this.#waits.later(SHUTDOWN_TIMEOUT_MS, () => this.#panic());
  }

  #restart(): void {
    this.#waits.end();
    this.#joining.establish();
  }

  #panic(): void {
    this.log('panic', 'Timed out waiting for server to shut down. Panicking the server without cleanup.');
    const trace = [
      'panic: Failed server shutdown. Panic',
      'goroutine 24 [running]:',
      'github.com/coreos/fleet/server.(*Server).Supervise(0xc000228380)',
      '\tgithub.com/coreos/fleet/server/server.go:280 +0x1df',
      'created by github.com/coreos/fleet/server.(*Server).Run',
      '\tgithub.com/coreos/fleet/server/server.go:227 +0x1aa',
    ];
    for (const line of trace) {
      this.host.journal.append('fleet.service', 'fleetd', line);
    }
    this.#release();
    holdSocket(this.host, FLEET_SOCKETS);
    this.#exit(2);
  }

  async #leave(components: Components): Promise<void> {
    await components.agent.purge();
    await components.publisher.purge();
    await components.engine?.purge();
    await components.registry.removeMachine(this.machineId);
  }

  #abandon(): void {
    this.#stopComponents(this.#components);
    this.#release();
    this.#exit(0);
  }

  #stopComponents(components: Components | undefined): void {
    components?.agent.stop();
    components?.engine?.stop();
    components?.publisher.stop();
  }

  #release(): void {
    this.#isStopped = true;
    this.#components = undefined;
    this.#setAvailable(false);
    this.#waits.end();
    for (const cancel of this.#owned) {
      cancel();
    }
    this.#owned.clear();
  }

  #setAvailable(isAvailable: boolean): void {
    this.#state.isAvailable = isAvailable;
    this.simulation.state.changed(`fleet/${this.host.dropletId}`);
  }
}

function loadState(simulation: Simulation, host: Host): { state: FleetState; isResumed: boolean } {
  const initial = (): FleetState => ({ bootId: '', loaded: {}, isAvailable: false });
  const state = simulation.state.section<FleetState>(`fleet/${host.dropletId}`, initial);
  const isSameBoot = state.bootId === host.bootId;
  const isResumed = isSameBoot && !seen.has(state);
  seen.add(state);
  if (!isSameBoot) {
    Object.assign(state, { bootId: host.bootId, loaded: {}, isAvailable: false });
  } else if (!isResumed) {
    // A fleetd that starts again on a living node knows the files, not what was done with them: it loads and starts anew.
    for (const [name, unit] of Object.entries(state.loaded)) {
      state.loaded[name] = { hash: unit.hash, state: 'inactive' };
    }
  }
  return { state, isResumed };
}
