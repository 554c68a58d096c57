import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import type { ProcessFacts } from '../../../practice/src/protocol';
import { ClusterError } from '../../core/model/errors';
import { timeLimit } from '../../core/model/timeLimit';
import { acquireLock } from '../../core/steps/lock';
import type { Disposable, Log, SecretStore } from '../../core/ports/host';
import { attach, type Attached, type OpenPractice } from './attach';
import { followLog } from './followLog';
import { launch, logFileOf } from './launch';
import { findProcess, isAlive } from './processFile';

/** Timeout for the start of the practice process, in real milliseconds. It loads its programs and its state. */
const START_MS = 30_000;
/** Interval for checking whether another window has started the process, or whether an old one has ended. */
const RETRY_MS = 50;

export interface PracticeDeps {
  readonly main: string;
  /** Ends a practice cloud that runs another `main` when the window first needs one. */
  readonly replacesOthers: boolean;
  readonly stateFolder: string;
  /** The secret that holds the process's token. */
  readonly token: string;
  readonly secrets: SecretStore;
  readonly log: Log;
  settings(): { readonly speed: number | 'max'; readonly catalogue: string };
  /** Called when the process was found or started, with data such as its speed. */
  onOpen(practice: Attached): void;
}

/**
 * The practice process, shared by all windows and kept alive while one is attached. Every call that needs it calls `open`
 * first, which restarts a process that has ended.
 */
export class PracticeCloud implements Disposable {
  readonly #deps: PracticeDeps;
  readonly #stop = new AbortController();
  #attached: Attached | undefined;
  #opening: Promise<Attached> | undefined;
  #logFollower: Disposable | undefined;
  #hasOpened = false;

  constructor(deps: PracticeDeps) {
    this.#deps = deps;
  }

  /** @throws ClusterError practiceUnavailable */
  async open(): Promise<OpenPractice> {
    if (this.#attached?.isOpen === true) {
      return this.#attached;
    }
    this.#opening ??= this.#attach().finally(() => (this.#opening = undefined));
    return await this.#opening;
  }

  dispose(): void {
    this.#stop.abort();
    this.#logFollower?.dispose();
    this.#attached?.dispose();
  }

  async #attach(): Promise<Attached> {
    const { stateFolder } = this.#deps;
    this.#logFollower ??= followLog(logFileOf(stateFolder), this.#deps.log);
    await mkdir(stateFolder, { recursive: true, mode: 0o700 });
    const token = await this.#token();
    const limit = AbortSignal.any([this.#stop.signal, timeLimit(START_MS)]);
    try {
      this.#attached = await this.#findOrStart(token, limit);
    } catch (error) {
      if (ClusterError.is(error) || this.#stop.signal.aborted) {
        throw error;
      }
      const message = `The practice cloud did not start within ${START_MS / 1000} seconds. See its log: ${logFileOf(stateFolder)}.`;
      throw new ClusterError(message, { code: 'practiceUnavailable', cause: error });
    }
    this.#hasOpened = true;
    this.#deps.onOpen(this.#attached);
    return this.#attached;
  }

  async #findOrStart(token: string, limit: AbortSignal): Promise<Attached> {
    for (;;) {
      limit.throwIfAborted();
      const attached = (await this.#find(token, limit)) ?? (await this.#start(token, limit));
      if (attached !== undefined) {
        return attached;
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }

  async #find(token: string, limit: AbortSignal): Promise<Attached | undefined> {
    const facts = await findProcess(this.#deps.stateFolder);
    if (facts === undefined || this.#mustEnd(facts)) return undefined;
    return await attach({ api: facts.api, token }, limit);
  }

  /** Later, another window may have replaced it in turn, and both use that one. Older versions write no `main`. */
  #mustEnd({ main }: ProcessFacts): boolean {
    return this.#deps.replacesOthers && !this.#hasOpened && main !== this.#deps.main;
  }

  /** It saves its state. Its windows attach to the next one. */
  async #endOther(token: string, limit: AbortSignal): Promise<void> {
    const facts = await findProcess(this.#deps.stateFolder);
    if (facts === undefined || !this.#mustEnd(facts)) return;
    // Only a practice cloud of this VS Code accepts the token.
    const other = await attach({ api: facts.api, token }, limit);
    if (other === undefined) return;
    other.dispose();
    process.kill(facts.pid, 'SIGTERM');
    while (isAlive(facts.pid)) {
      limit.throwIfAborted();
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }

  /** Undefined if another window holds the lock, because it is starting the process. */
  async #start(token: string, limit: AbortSignal): Promise<Attached | undefined> {
    const lock = await this.#lock();
    if (lock === undefined) {
      return undefined;
    }
    try {
      const { main, stateFolder } = this.#deps;
      const settings = this.#deps.settings();
      await this.#endOther(token, limit);
      // Checked again: the process may have started before the lock was acquired.
      return (
        (await this.#find(token, limit)) ??
        (await attach({ token, ...(await launch({ main, stateFolder, token, ...settings }, limit)) }, limit))
      );
    } finally {
      await lock.release();
    }
  }

  async #lock(): Promise<Awaited<ReturnType<typeof acquireLock>> | undefined> {
    try {
      return await acquireLock(path.join(this.#deps.stateFolder, 'start.lock'), 'practice', 'working');
    } catch (error) {
      if (ClusterError.is(error, 'locked')) {
        return undefined;
      }
      throw error;
    }
  }

  async #token(): Promise<string> {
    const key = this.#deps.token;
    const known = await this.#deps.secrets.get(key);
    if (known !== undefined) {
      return known;
    }
    await this.#deps.secrets.store(key, randomBytes(32).toString('hex'));
    // Read back, because another window may have stored a token at the same time.
    return (await this.#deps.secrets.get(key)) ?? '';
  }
}
