import * as vscode from 'vscode';
import type { ClusterSnapshot } from '../core/model/cluster/snapshot';
import type { Operator } from '../core/operator';
import type { SimulatedFailure, UnknownCluster } from '../core/model/cluster/requests';

/**
 * Loads the operator on first use: ssh2, the API client and the schemas would exceed the limit for activation time.
 * Until then there are no clusters to show. `loadIfNeeded` loads it when there is a journal, `askAccount` when there is a token.
 */
export class LazyOperator implements vscode.Disposable {
  readonly #changed = new vscode.EventEmitter<void>();
  #loading: Promise<Operator> | undefined;
  #operator: Operator | undefined;
  #isDisposed = false;

  /** For this extension's own views: listening does not start polling. */
  readonly onDidChange = this.#changed.event;

  /** For other extensions: the clusters are polled as long as there is a listener. */
  readonly onDidChangeWatched: vscode.Event<void> = (listener, thisArgs: unknown, disposables) => {
    const subscription = vscode.Disposable.from(this.onDidChange(listener, thisArgs), this.watch());
    // The first cluster may come from another window.
    void this.get().catch(() => undefined);
    disposables?.push(subscription);
    return subscription;
  };

  constructor(
    private readonly load: () => Promise<Operator>,
    private readonly hasJournals: () => Promise<boolean>,
    /** With a token, the account may have clusters from other computers. */
    private readonly hasToken: () => Promise<boolean> = () => Promise.resolve(false),
  ) {}

  /** Loads the operator on first use. After a failed load, the next call tries again. */
  get(): Promise<Operator> {
    this.#loading ??= this.#start().catch((error: unknown) => {
      this.#loading = undefined;
      throw error;
    });
    return this.#loading;
  }

  /** Loads the operator only when there are clusters to show. */
  async loadIfNeeded(): Promise<void> {
    if (this.#operator === undefined && (await this.hasJournals())) {
      await this.get();
    }
  }

  /** Polls until the returned handle is disposed. If the operator is not loaded yet, polling starts when it is. */
  watch(): vscode.Disposable {
    let handle: { dispose(): void } | undefined;
    let isDisposed = false;
    const start = (): void => {
      if (!isDisposed && handle === undefined) handle = this.#operator?.watch();
    };
    start();
    const subscription = this.onDidChange(start);
    return new vscode.Disposable(() => {
      isDisposed = true;
      subscription.dispose();
      handle?.dispose();
    });
  }

  /** Refreshes, including clusters from other windows and computers. Does nothing without a journal and a token. */
  async refresh(): Promise<void> {
    if (this.#operator === undefined) {
      if ((await this.hasJournals()) || (await this.hasToken())) await this.get();
    } else {
      await this.#operator.refresh();
    }
  }

  /** Asks the account for clusters of other computers, if a token is stored. Offline, they stay unknown without an error. */
  async askAccount(): Promise<void> {
    if (await this.hasToken()) await (await this.get()).account.findUnknownClusters();
  }

  /** Undefined until the operator is loaded. */
  get loaded(): Operator | undefined {
    return this.#operator;
  }

  /** True once the window has begun to close. */
  get isDisposed(): boolean {
    return this.#isDisposed;
  }

  snapshots(): readonly ClusterSnapshot[] {
    return this.#operator?.snapshots() ?? [];
  }

  unknownClusters(): readonly UnknownCluster[] {
    return this.#operator?.account.unknownClusters() ?? [];
  }

  faults(): readonly SimulatedFailure[] {
    return this.#operator?.faults.active() ?? [];
  }

  /** API callers may pass a cluster's `name`, which was its id in earlier versions. */
  find(idOrName: string): ClusterSnapshot | undefined {
    const clusters = this.snapshots();
    return clusters.find(({ id }) => id === idOrName) ?? clusters.find(({ name }) => name === idOrName);
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#operator?.dispose();
    this.#changed.dispose();
  }

  async #start(): Promise<Operator> {
    const operator = await this.load();
    if (this.#isDisposed) {
      operator.dispose(); // The window was closed while the operator was loading.
      return operator;
    }
    this.#operator = operator;
    operator.onDidChange(() => this.#changed.fire());
    this.#changed.fire();
    return operator;
  }
}
