/** The dashboard's samples on demand. The window takes one a minute, which is too seldom for a test. */
import { connect } from 'node:net';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClock } from '../src/adapters/net/clock';
import { measure, routersOf } from '../src/core/dashboard/measure';
import type { Sample } from '../src/core/dashboard/sample';
import type { ClusterSnapshot } from '../src/core/model/cluster/snapshot';
import type { Provider } from '../src/core/ports/provider';
import { describeHistory } from '../src/ui/dashboard/data';

/** Where a port of a node is reached from here. */
type Locate = (address: string, port: number) => Promise<{ host: string; port: number }>;

/** Shorter than in the window. A test repeats a sample that a busy machine has spoiled. */
const ANSWER_MS = 1_500;

export class DashboardSamples {
  readonly #samples: Sample[] = [];

  constructor(private readonly locate: Locate) {}

  /** Takes a sample, and keeps it unless `check` throws. `check` gets the names that the dashboard then shows as up and as down. */
  async take(
    cluster: ClusterSnapshot,
    app: string,
    check: (shown: { up: string[]; down: string[] }) => void,
  ): Promise<void> {
    const last = this.#samples.at(-1);
    const routers = routersOf(cluster, [...(last?.up ?? []), ...(last?.down ?? [])]);
    const apps = [{ name: app, host: `${app}.${cluster.domain ?? 'local'}` }];
    const answers = await measure(this.#provider(), { routers, apps }, new AbortController().signal);
    const at = Date.now();
    const sample = { at, coversMs: at - (last?.at ?? at), nodes: {}, up: [], down: [], ...answers };
    const { targets } = describeHistory(cluster, [...this.#samples, sample], {}, at);
    const namesOf = (isUp: boolean): string[] =>
      targets.flatMap(({ name, periods }) => (periods.at(-1)?.to === at && periods.at(-1)?.isUp === isUp ? name : []));
    check({ up: namesOf(true), down: namesOf(false) });
    this.#samples.push(sample);
  }

  /** The routers and apps that have an outage in the dashboard of this cluster. */
  withOutage(cluster: ClusterSnapshot): string[] {
    const { targets } = describeHistory(cluster, this.#samples, {}, Date.now());
    return targets.filter(({ periods }) => periods.some(({ isUp }) => !isUp)).map(({ name }) => name);
  }

  #provider(): Provider {
    const dial = async (address: string, port: number, signal: AbortSignal) => {
      const socket = connect({ ...(await this.locate(address, port)), signal });
      await once(socket, 'connect');
      return socket.on('error', () => undefined);
    };
    const deadline = (_ms: number, signal: AbortSignal) => createClock().deadline(ANSWER_MS, signal);
    return { dialer: { connect: dial }, clock: { deadline, sleep: () => sleep(0) }, cloud: {} } as unknown as Provider;
  }
}
