import * as v from 'valibot';
import type { ContainerContext } from '../context';
import { SchedulerError, ServerError } from './errors';
import { commandUnit, processUnit, type Job, type UnitOption } from './unitTemplate';
import { reportIfUnexpected } from '../../../unexpected';

/** What `deis ps` shows. */
export type JobState = 'created' | 'up' | 'down' | 'crashed' | 'destroyed' | 'error';

const STATES: Readonly<Record<string, JobState>> = {
  active: 'up',
  reloading: 'down',
  inactive: 'created',
  failed: 'crashed',
  activating: 'down',
  deactivating: 'down',
};

const SOCKET = '/var/run/fleet.sock';
const ATTEMPTS = 3;
/** How often it asks, a second apart, whether a unit was placed or removed. */
const PLACEMENT_ATTEMPTS = 30;
/** As long as a unit may take to start. */
const START_ATTEMPTS = 1200;

const unitState = v.object({
  machineID: v.string(),
  systemdActiveState: v.string(),
  systemdLoadState: v.string(),
});
export type UnitState = v.InferOutput<typeof unitState>;
const statesReply = v.object({ states: v.optional(v.array(unitState), []) });
const machinesReply = v.object({
  machines: v.optional(v.array(v.object({ id: v.string(), primaryIP: v.string() })), []),
});

/** Runs an app's processes as units of fleet, through the socket of the controller's own node. */
export class FleetScheduler {
  constructor(private readonly context: ContainerContext) {}

  async create(job: Job): Promise<void> {
    await this.#put(job.name, { desiredState: 'loaded', options: processUnit(job) });
  }

  async createCommand(job: Job & { readonly entrypoint: string }): Promise<void> {
    await this.#put(job.name, { desiredState: 'loaded', options: commandUnit(job) });
    await this.#put(job.name, { desiredState: 'launched' });
  }

  /** Resolves when the process runs. @throws SchedulerError after 20 minutes */
  async start(name: string): Promise<void> {
    await this.#put(name, { desiredState: 'launched' });
    if (!(await this.#becomes(name, 'up'))) throw new SchedulerError('container failed to start');
  }

  async stop(name: string): Promise<void> {
    await this.#put(name, { desiredState: 'loaded' });
    if (!(await this.#becomes(name, 'created'))) throw new SchedulerError('timeout waiting for job state: created');
  }

  async destroy(name: string): Promise<void> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
      const { status } = await this.#call('DELETE', `/units/${name}.service`);
      if (status === 204 || status === 404) break;
    }
    for (let attempt = 0; attempt < PLACEMENT_ATTEMPTS; attempt += 1) {
      if ((await this.#statesOf(name)).length === 0) return;
      await this.pause();
    }
    throw new SchedulerError('timeout on container destroy');
  }

  async state(name: string): Promise<JobState> {
    try {
      await this.#get(name);
      const state = await this.placed(name);
      // fleet may have started and stopped a unit while it loaded it.
      if (state.systemdActiveState === 'failed' && state.systemdLoadState === 'loaded') return 'created';
      return STATES[state.systemdActiveState] ?? 'error';
    } catch (error) {
      if (error instanceof SchedulerError) return 'destroyed';
      throw error;
    }
  }

  /** What the unit's machine says of it, as soon as it has one. */
  async placed(name: string): Promise<UnitState> {
    for (let attempt = 0; attempt < PLACEMENT_ATTEMPTS; attempt += 1) {
      const [state, ...others] = await this.#statesOf(name);
      if (state !== undefined && others.length === 0) return state;
      await this.pause();
    }
    throw new SchedulerError('container timeout while retrieving state');
  }

  async addressOf(machineId: string): Promise<string> {
    const reply = await this.#call('GET', '/machines');
    const { machines } = v.parse(machinesReply, JSON.parse(reply.body));
    const address = machines.find(({ id }) => id === machineId)?.primaryIP;
    if (address === undefined) throw new SchedulerError('could not find host');
    return address;
  }

  async pause(): Promise<void> {
    const { simulation, signal } = this.context;
    await simulation.timeline.sleep(1000, signal);
  }

  async #becomes(name: string, wanted: JobState): Promise<boolean> {
    for (let attempt = 0; attempt < START_ATTEMPTS; attempt += 1) {
      if ((await this.state(name)) === wanted) return true;
      await this.pause();
    }
    return false;
  }

  async #get(name: string): Promise<void> {
    await this.#insist('GET', name, { failure: 'Failed to retrieve unit' });
  }

  async #put(name: string, body: { desiredState: string; options?: readonly UnitOption[] }): Promise<void> {
    await this.#insist('PUT', name, { body, failure: 'Failed to create unit' });
  }

  /** Three times. @throws SchedulerError */
  async #insist(method: string, name: string, { body, failure }: { body?: object; failure: string }): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      const reply = await this.#call(method, `/units/${name}.service`, body);
      if (reply.status < 300) return;
      if (attempt === ATTEMPTS) throw new SchedulerError(`${failure}: ${reply.status} - ${reply.body.trim()}`);
    }
  }

  async #statesOf(name: string): Promise<UnitState[]> {
    const reply = await this.#call('GET', `/state?unitName=${encodeURIComponent(name)}.service`);
    if (reply.status !== 200) {
      throw new SchedulerError(`Failed to retrieve state: ${reply.status} - ${reply.body.trim()}`);
    }
    return v.parse(statesReply, JSON.parse(reply.body)).states;
  }

  async #call(method: string, path: string, body?: object): Promise<{ status: number; body: string }> {
    const { simulation, host, signal } = this.context;
    try {
      return await simulation.fetch(host, {
        url: `http://localhost/v1-alpha${path}`,
        socketPath: SOCKET,
        method,
        headers: { 'content-type': 'application/json' },
        signal,
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
    } catch (error) {
      reportIfUnexpected(error);
      throw new ServerError(`socket.error: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
}
