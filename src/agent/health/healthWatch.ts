/** Replaces the web processes of this node that fail their health check. */
import type { Reported } from '../cluster/peers';
import type { Incidents } from '../cluster/incidents';
import type { Container, Incident } from '../../protocol';
import { MINUTE, SECOND } from '../system/timing';

const PAUSE_MS = { first: 20 * SECOND, last: 5 * MINUTE };

const passes = ({ state, health }: Container): boolean => state === 'up' && health === undefined;

/** The pause after a restart doubles with each restart of the last hour. */
function hasPaused({ app, version }: Container, incidents: readonly Incident[], time: number): boolean {
  const restarts = incidents.filter(
    (each) => each.app === app && each.version === version && each.kind === 'unhealthy',
  );
  const pauseMs = Math.min(PAUSE_MS.first * 2 ** (restarts.length - 1), PAUSE_MS.last);
  return restarts.every(({ at }) => time - at >= pauseMs);
}

interface OwnProcesses {
  readonly list: readonly Container[];
  /** How many checks in a row a process has failed. */
  failures(id: string): number;
  replace(id: string): Promise<void>;
}

export class HealthWatch {
  readonly #own: OwnProcesses;
  readonly #incidents: Incidents;
  /** By id: its number of failures when another process of its app was first seen to pass. */
  #failingAloneSince = new Map<string, number>();

  constructor(own: OwnProcesses, incidents: Incidents) {
    this.#own = own;
    this.#incidents = incidents;
  }

  async run({ containers, incidents }: Reported, time = Date.now()): Promise<void> {
    const before = this.#failingAloneSince;
    this.#failingAloneSince = new Map();
    for (const process of this.#own.list) {
      const { id, app, type, state, health } = process;
      if (health === undefined || state === 'stopping') continue;
      const failures = this.#own.failures(id);
      const others = containers.filter(
        (each) => each.app === app && each.type === type && each.id !== id && each.state !== 'stopping',
      );
      const isAlone = others.some(passes);
      if (isAlone) this.#failingAloneSince.set(id, before.get(id) ?? failures);
      if (health !== 'failing') continue;

      // Checks run at different moments. So it must fail once more while another process passes.
      const isOwnFault = isAlone && state === 'up' && failures > (before.get(id) ?? failures);
      // If all fail, one process shows whether a restart helps. The others keep serving what they can.
      const isTrial = state === 'starting' || (!isAlone && others.every((each) => each.state === 'up' && each.id > id));
      if (!isOwnFault && !(isTrial && hasPaused(process, incidents, time))) continue;
      this.#incidents.add(process, 'unhealthy', 'The process was stopped, so that a new one starts.');
      await this.#own.replace(id);
    }
  }
}
