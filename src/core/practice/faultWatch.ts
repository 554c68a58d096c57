import type { ActiveFault, Fault } from '../../../practice/src/protocol';
import { invalidInput } from '../model/errors';
import type { SimulatedFailure } from '../model/cluster/requests';
import type { ProviderName } from '../model/machines/providers';
import type { Disposable, Log } from '../ports/host';
import type { FaultApi, Provider } from '../ports/provider';
import type { UserTime } from '../watch/pollInterval';
import { ReadOrder } from '../watch/sharedReads';
import { WatchedLoop } from '../watch/watchedLoop';

/** A failure may end by itself, and another window or program may start one. */
const INTERVAL_MS = 2_000;

export interface FaultWatchDeps {
  openProvider(name: ProviderName): Promise<Provider>;
  /** The providers of existing clusters. Others are not opened just for this check. */
  providersInUse(): readonly ProviderName[];
  readonly time: UserTime;
  readonly log: Log;
  onDidChange(): void;
}

/** Keeps the list of simulated failures up to date while there are watchers. */
export class FaultWatch implements Disposable {
  readonly #brokenIn = new Set<ProviderName>();
  #known: ReadonlyMap<ProviderName, readonly ActiveFault[]> = new Map();
  readonly #reads = new ReadOrder();
  readonly #loop = new WatchedLoop((signal) => this.#run(signal));

  constructor(private readonly deps: FaultWatchDeps) {}

  get active(): readonly SimulatedFailure[] {
    return [...this.#known].flatMap(([provider, faults]) => faults.map((fault) => ({ ...fault, provider })));
  }

  activeIn(provider: ProviderName): readonly ActiveFault[] {
    return this.#known.get(provider) ?? [];
  }

  watch(): Disposable {
    return this.#loop.watch();
  }

  async add(provider: ProviderName, fault: Fault): Promise<ActiveFault> {
    const added = await (await this.#faultsOf(provider)).add(fault);
    this.#brokenIn.add(provider);
    await this.refresh();
    return added;
  }

  async remove(provider: ProviderName, id?: string): Promise<void> {
    await (await this.#faultsOf(provider)).remove(id);
    await this.refresh();
  }

  /** Never rejects: other checks report a practice cloud that does not answer. */
  async refresh(): Promise<void> {
    const names = [...new Set([...this.deps.providersInUse(), ...this.#brokenIn])];
    const isNewest = this.#reads.begin();
    const lists = await Promise.all(names.map(async (name) => [name, await this.#list(name)] as const));
    if (!isNewest()) return;
    const failing = lists.filter(([, faults]) => faults.length > 0);
    if (JSON.stringify(failing) === JSON.stringify([...this.#known])) return;
    this.#known = new Map(failing);
    this.deps.onDidChange();
  }

  dispose(): void {
    this.#loop.dispose();
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.refresh();
      await this.deps.time.sleep(INTERVAL_MS, signal);
    }
  }

  async #list(name: ProviderName): Promise<readonly ActiveFault[]> {
    try {
      const { faults } = await this.deps.openProvider(name);
      return (await faults?.list()) ?? [];
    } catch (error) {
      this.deps.log.debug(`Can't read the simulated failures of ${name}: ${String(error)}`);
      return [];
    }
  }

  async #faultsOf(name: ProviderName): Promise<FaultApi> {
    const { faults } = await this.deps.openProvider(name);
    if (faults === undefined) {
      throw invalidInput('Only practice clouds can simulate failures.');
    }
    return faults;
  }
}
