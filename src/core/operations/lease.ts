import pLimit from 'p-limit';
import { ClusterError, messageOf } from '../model/errors';
import { untilDestroyed } from '../steps/runningOperations';
import type { PlatformRun } from '../ports/platform';
import type { RosterStore, RosterView } from '../ports/access';
import { record, type OpenJournal, type Run } from '../ports/step';
import { readListedKeys } from './listedKeys';
import { reconcile } from './reconcile';
import { checksumOf, rosterText } from './sharedFields';

const RENEW_MS = 20_000;
/** A lease that was renewed longer ago is confirmed before it is relied on: this computer may have slept. */
const TRUSTED_MS = 60_000;
const END_MS = 30_000;

/** The cluster's lease while this computer holds it. It renews itself, and stores the journal's changes in the roster. */
export class Lease {
  readonly #lost = new AbortController();
  readonly #ended = new AbortController();
  readonly #oneAtATime = pLimit(1);
  readonly #renewing: Promise<void>;
  #renewedAt: number;
  /** The last revision that was sent. Undefined while the journal has not agreed with the roster, and must not replace it. */
  #revision: number | undefined;

  constructor(
    private readonly run: PlatformRun,
    private readonly store: RosterStore,
    private readonly id: string,
  ) {
    this.#renewedAt = run.provider.clock.now();
    this.#renewing = this.#keepRenewing().catch(() => undefined);
  }

  /** `view` is the answer that gave this computer the lease. */
  async reconcile(view: RosterView): Promise<void> {
    const { run } = this;
    const keys = await readListedKeys(run, this.store, view);
    if (keys !== undefined) await record(run, keys);
    const fields = await reconcile(run, view, (revision, text) => this.store.store(run, { revision, text }, this.id));
    if (fields !== undefined) await record(run, fields);
    if (fields !== undefined || view.roster !== undefined) this.#revision = run.journal.data.agreed?.revision;
  }

  /**
   * The run ends when another computer takes the lease. During a node change, the cluster learns of each change of the journal before
   * its effect, so that another computer can finish the work. Other work goes on without quorum: it may have to power a node on.
   */
  guard(isDestroy: boolean): PlatformRun {
    const { journal, provider } = this.run;
    const signal = AbortSignal.any([this.run.signal, this.#lost.signal]);
    const confirm = async (): Promise<void> => {
      const isTrusted = Math.abs(provider.clock.now() - this.#renewedAt) < TRUSTED_MS;
      if (signal.aborted || isDestroy || (isTrusted && !this.#hasNews())) return;
      await this.#send({ ...this.run, signal }).catch((error: unknown) => {
        if (journal.data.nodeChange !== undefined || signal.aborted) throw error;
      });
    };
    const guarded: OpenJournal = {
      file: journal.file,
      get data() {
        return journal.data;
      },
      change: (edit) => journal.change(edit).then(confirm),
      confirm,
    };
    return { ...this.run, signal, journal: guarded };
  }

  /** Never rejects: a lease that is not given back expires, and the journal's changes are stored at the next contact. */
  async end({ isClusterGone = false } = {}): Promise<void> {
    this.#ended.abort();
    await this.#renewing;
    if (isClusterGone) return;
    const deadline = this.run.provider.clock.deadline(END_MS, untilDestroyed(this.run).signal);
    const run = { ...this.run, signal: deadline.signal };
    try {
      if (!this.#lost.signal.aborted) {
        if (this.#hasNews()) await this.#send(run);
        await this.store.endLease(run, this.id);
      }
      await run.journal.change((journal) => delete journal.leaseId);
    } catch (error) {
      run.log.warn(`${run.clusterId}: The cluster could not be told that this work has ended. ${messageOf(error)}`);
    } finally {
      deadline.dispose();
    }
  }

  #hasNews(): boolean {
    const { data } = this.run.journal;
    if (this.#revision === undefined) return false;
    // After a lost reply, the roster may have either text.
    return data.agreed?.revision !== this.#revision || data.agreed.sha256 !== checksumOf(data);
  }

  /** Renews the lease, and stores what has changed. */
  #send(run: Run): Promise<void> {
    return this.#oneAtATime(async () => {
      const sentAt = run.provider.clock.now();
      const { data } = run.journal;
      try {
        if (this.#revision !== undefined && this.#hasNews()) {
          // Each try has a new number, so that one that arrives late can't undo a later one.
          const revision = ++this.#revision;
          await this.store.store(run, { revision, text: rosterText(data) }, this.id);
          await record(run, { agreed: { revision, sha256: checksumOf(data) } });
        } else await this.store.renewLease(run, this.id);
        this.#renewedAt = sentAt;
      } catch (error) {
        if (ClusterError.is(error, 'locked')) this.#lost.abort(error);
        throw error;
      }
    });
  }

  async #keepRenewing(): Promise<void> {
    const run = { ...this.run, signal: this.#ended.signal };
    while (!this.#lost.signal.aborted) {
      await run.provider.clock.sleep(RENEW_MS, run.signal);
      await this.#send(run).catch((error: unknown) =>
        run.log.debug(`${run.clusterId}: The lease was not renewed. ${messageOf(error)}`),
      );
    }
  }
}
