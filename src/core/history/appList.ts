import type { ClusterSnapshot } from '../model/snapshot';
import type { UserTime } from '../watch/pollInterval';
import type { Answers, RunningApp } from './measure';

/** How long the list of apps is used before the platform is asked again. */
const APPS_AGE_MS = 5 * 60_000;
const PREFIX = 'app/';

interface AppListDeps {
  readonly time: Pick<UserTime, 'now'>;
  /** The names of the apps that have processes. Undefined: the platform does not answer. */
  ask(cluster: ClusterSnapshot, signal: AbortSignal): Promise<readonly string[] | undefined>;
}

/** The apps that have processes. While the platform does not answer, those that were known before. */
export class AppList {
  readonly #lists = new Map<string, { readonly at: number; readonly names: readonly string[] }>();

  constructor(private readonly deps: AppListDeps) {}

  /** Calls `measure` with the apps. `known`: routers and apps that have answered before. */
  async measure(
    cluster: ClusterSnapshot,
    { known, signal }: { readonly known: ReadonlySet<string>; readonly signal: AbortSignal },
    measure: (apps: readonly RunningApp[]) => Promise<Answers | undefined>,
  ): Promise<Answers | undefined> {
    const answers = await measure(await this.#read(cluster, known, signal));
    return answers === undefined ? undefined : await this.#withoutStopped(cluster, answers, signal);
  }

  async #read(cluster: ClusterSnapshot, known: ReadonlySet<string>, signal: AbortSignal): Promise<RunningApp[]> {
    const list = this.#lists.get(cluster.id);
    const isCurrent = list !== undefined && Math.abs(this.deps.time.now() - list.at) < APPS_AGE_MS;
    const names = isCurrent ? list.names : ((await this.#ask(cluster, signal)) ?? list?.names ?? appNames(known));
    // The router goes by the first label.
    return names.map((name) => ({ name, host: `${name}.${cluster.domain ?? 'local'}` }));
  }

  /** An app that does not answer may have been scaled to zero or destroyed since the list was read. That is no outage. */
  async #withoutStopped(cluster: ClusterSnapshot, answers: Answers, signal: AbortSignal): Promise<Answers> {
    if (appNames(answers.down).length === 0) return answers;
    const names = await this.#ask(cluster, signal);
    if (names === undefined) return answers;
    const isStopped = (target: string): boolean =>
      target.startsWith(PREFIX) && !names.includes(target.slice(PREFIX.length));
    return { ...answers, down: answers.down.filter((target) => !isStopped(target)) };
  }

  async #ask(cluster: ClusterSnapshot, signal: AbortSignal): Promise<readonly string[] | undefined> {
    const names = await this.deps.ask(cluster, signal);
    if (names !== undefined) this.#lists.set(cluster.id, { at: this.deps.time.now(), names });
    return names;
  }
}

const appNames = (targets: Iterable<string>): string[] =>
  [...targets].flatMap((target) => (target.startsWith(PREFIX) ? target.slice(PREFIX.length) : []));
