import { createClock } from '../../adapters/net/clock';
import { ClusterError } from '../../core/model/errors';
import type { Disposable } from '../../core/ports/host';
import { attach, type Attached, type OpenPractice } from './attach';
import type { PracticeAddress } from './get';

/** How long an operation waits to find out what answers, in real milliseconds. A later answer is used by the next operation. */
const MAX_WAIT_MS = 2_000;
const CHECK_MS = 30_000;
/** How long to wait for a practice cloud that is restarting, in real milliseconds. */
const RESTART_MS = 5_000;
const PAUSE_MS = 100;

const realTime = createClock();

interface Check {
  readonly done: Promise<Attached | undefined>;
  readonly doneOrLate: Promise<unknown>;
}

/**
 * Finds out whether the API address in the settings is a practice cloud that was started by hand. It may restart at any time.
 * The extension attaches to it but never starts it.
 */
export class FoundPractice implements Disposable {
  readonly #stop = new AbortController();
  #attached: Attached | undefined;
  #isPractice = false;
  #check: Check | undefined;

  constructor(
    private readonly address: () => Promise<PracticeAddress>,
    private readonly onOpen: (practice: Attached) => void,
  ) {}

  /** While nothing answers, the last result is returned. */
  async isPractice(): Promise<boolean> {
    if ((await this.#known()) === undefined) await this.#checkAgain().doneOrLate;
    return this.#isPractice;
  }

  /** @throws ClusterError cloudUnavailable */
  async open(): Promise<OpenPractice> {
    const end = performance.now() + RESTART_MS;
    for (;;) {
      const known = (await this.#known()) ?? (await this.#checkAgain().done);
      if (known !== undefined) return known;
      if (performance.now() > end || !this.#isPractice || this.#stop.signal.aborted) throw await this.#absence();
      await realTime.sleep(PAUSE_MS);
    }
  }

  dispose(): void {
    this.#stop.abort();
    this.#attached?.dispose();
  }

  async #absence(): Promise<ClusterError> {
    const { api } = await this.address();
    const message = `No practice cloud answers at ${api}. Start it again, or change deis.digitalOcean.apiUrl.`;
    return new ClusterError(message, { code: 'cloudUnavailable', remedy: 'openSettings' });
  }

  async #known(): Promise<Attached | undefined> {
    const { token } = await this.address();
    return this.#attached?.isOpen === true && this.#attached.token === token ? this.#attached : undefined;
  }

  #checkAgain(): Check {
    if (this.#check !== undefined) return this.#check;
    const patience = new AbortController();
    const done = this.#find().finally(() => {
      this.#check = undefined;
      patience.abort();
    });
    const late = realTime.sleep(MAX_WAIT_MS, patience.signal).catch(() => undefined);
    this.#check = { done, doneOrLate: Promise.race([done, late]) };
    return this.#check;
  }

  async #find(): Promise<Attached | undefined> {
    const address = await this.address();
    const silence = AbortSignal.timeout(CHECK_MS);
    this.#attached?.dispose();
    this.#attached = undefined;
    try {
      const attached = await attach(address, AbortSignal.any([this.#stop.signal, silence]));
      if (attached === undefined) return undefined;
      this.#attached = attached;
      this.#isPractice = true;
      this.onOpen(attached);
      return attached;
    } catch {
      // Another server answered, or the token was refused. Without an answer the last result stays.
      if (!silence.aborted && !this.#stop.signal.aborted) this.#isPractice = false;
      return undefined;
    }
  }
}
