import type { Cancel, Host, Simulation } from '../../ports';
import type { EtcdClient } from '../etcd/api';
import { EtcdError } from '../etcd/errors';
import type { MachineEntry } from './machineEntry';
import { Registry } from './registry';
import type { FleetVersion, LogSource } from './version';
import type { Waits } from './waits';
import { reportIfUnexpected } from '../../unexpected';

const FIRST_PAUSE_MS = 1_000;
const LONGEST_PAUSE_MS = 60_000;
const NO_ETCD = 'client: etcd cluster is unavailable or misconfigured';
const SLOW_ETCD = 'client: endpoint http://127.0.0.1:4001 exceeded header timeout';
/** After a restart of the practice process the node's etcd is back within moments. */
const RESUME_PAUSE_MS = 250;
const RESUME_TRIES = 240;

interface Parts {
  readonly simulation: Simulation;
  readonly host: Host;
  readonly version: FleetVersion;
  readonly etcdTimeoutMs: number;
  readonly machine: MachineEntry;
  readonly waits: Waits;
  /** Cancelled when fleetd ends. */
  own(cancel: Cancel): void;
  isStopped(): boolean;
  log(source: LogSource, text: string): void;
  joined(client: EtcdClient, registry: Registry, isResumed: boolean): void;
}

/** How a fleetd gets into the list of machines, however long etcd is away. */
export class Joining {
  constructor(private readonly parts: Parts) {}

  /** Goes on as soon as the node's etcd does. */
  resume(tries = 0): void {
    const client = this.#client();
    if (client?.hasQuorum === true) {
      const registry = new Registry(client);
      // The saved entry may run out before the first heartbeat, which also repeats a failed write.
      this.parts.machine.save(registry).catch(reportIfUnexpected);
      this.parts.joined(client, registry, true);
    } else if (tries < RESUME_TRIES) {
      this.parts.waits.later(RESUME_PAUSE_MS, () => this.resume(tries + 1));
    } else {
      this.establish();
    }
  }

  /** `delayMs`: how long a fleetd takes that has just started. */
  establish(delayMs = 0): void {
    const { host, simulation } = this.parts;
    this.parts.log('establishing', 'Establishing etcd connectivity');
    if (delayMs === 0) {
      this.#register(FIRST_PAUSE_MS);
      return;
    }
    const ended = new AbortController();
    this.parts.own(() => ended.abort());
    simulation.ledger.delay('fleet-start', host.name, delayMs, ended.signal).then(
      () => this.#register(FIRST_PAUSE_MS),
      () => undefined, // It was stopped before.
    );
  }

  /** Writes the machine into the registry; without etcd tries again after a pause that doubles up to a minute. */
  #register(pauseMs: number): void {
    const { etcdTimeoutMs, machine, version, waits } = this.parts;
    if (this.parts.isStopped()) {
      return;
    }
    const client = this.#client();
    if (client?.hasQuorum !== true) {
      // A listening etcd without quorum lets the request hang until its time-out; an absent one refuses at once. 0.11 asks at both
      // its ports, one after the other (fleet-0.11.7/recovered-journal-fleet: 137 s for seven tries).
      const ports = version.short === '0.11' ? 2 : 1;
      const asked = client === undefined ? 1 : etcdTimeoutMs * ports;
      waits.later(asked, () => this.#pause(pauseMs, client === undefined ? NO_ETCD : SLOW_ETCD));
      return;
    }
    const registry = new Registry(client);
    machine.register(registry).then(
      () => {
        this.parts.log('registered', 'hrt.Register() success');
        this.parts.log('components', 'Starting server components');
        this.parts.joined(client, registry, false);
      },
      (error: unknown) => this.#pause(pauseMs, error instanceof EtcdError ? error.describe() : SLOW_ETCD),
    );
  }

  #pause(pauseMs: number, problem: string): void {
    // fleet prints nanoseconds and calls them seconds.
    this.parts.log('registerFailed', `Server register machine failed: ${problem}, retrying in ${pauseMs}000000 sec.`);
    this.parts.waits.later(pauseMs, () => this.#register(Math.min(pauseMs * 2, LONGEST_PAUSE_MS)));
  }

  #client(): EtcdClient | undefined {
    return this.parts.host.daemon('etcd')?.client;
  }
}
