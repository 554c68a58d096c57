/**
 * The nodes hold back the new web processes whose home page fails (`homePageHolds.ts`). This decides whether that is the release's fault.
 * If it may not be, the change goes on without the check.
 */
import { CAUSE_LINES } from '../../../core/deploy/diagnosis/lastLines';
import { lacksConnection } from '../../../core/deploy/diagnosis/serviceRules';
import { isGoodAnswer } from '../../../core/deploy/release/deployNotes';
import type { AppRecord } from '../../cluster/appRecord';
import { hasDatabaseRefused, rolesOf } from './refusedConnections';
import { askHomePage, parseHold } from './homePageHolds';
import type { Stream } from '../../stream';
import { now, SECOND } from '../../system/timing';
import type { Agent } from '../agent';
import { hostOfChecks } from '../containers/serviceSpec';
import type { Task } from '../containers/services';
import { readLastLines } from '../logs/logs';

/** One process that fails, or whose node has just died, says nothing about its release. */
const MAX_ASKED = 3;
const REVIEW_MS = 5 * SECOND;

interface Watched {
  readonly old: AppRecord;
  readonly app: AppRecord;
  /** Changes the record, unless the lock is lost. */
  readonly edit: (edit: (app: AppRecord) => AppRecord) => Promise<unknown>;
}

export class HomePageWatch {
  /** The change goes on without the check. */
  hasEnded = false;
  #wasOldGood = false;
  #hasTold = false;
  #reviewedAt = now();
  readonly #startedAt = now();

  /** The running release is asked while the new processes start, so a good change does not wait for it. */
  constructor(
    private readonly agent: Agent,
    private readonly stream: Stream,
    private readonly watched: Watched,
  ) {
    void this.#isOldGood();
  }

  /** Tells the nodes that no process has to wait. */
  async end(): Promise<void> {
    if (!this.hasEnded)
      await this.watched.edit((app) => ({ ...app, change: app.change && { ...app.change, skipsHomePage: true } }));
    this.hasEnded = true;
  }

  /**
   * Call it with each list of the new web processes that are starting. Undefined if they go on waiting. It has no `failed` if it has just
   * ended the check.
   */
  async review(starting: readonly Task[]): Promise<{ readonly failed?: Task; readonly status?: number } | undefined> {
    if (this.hasEnded || starting.length === 0 || now() - this.#reviewedAt < REVIEW_MS) return undefined;
    this.#reviewedAt = now();
    for (const task of starting) {
      const status = (await this.#readHold(task))?.status;
      if (status === undefined) continue;
      // One bad answer may be chance, so the running release is asked again.
      if (await this.#excuse(task, status, this.#wasOldGood || (await this.#isOldGood()))) return {};
      // Swarm replaces a lost process of the running release with a new one, which is held too. So only a return brings the site back.
      if (this.isOldLost) return { failed: task, status };
      if (!this.#hasTold)
        this.stream.send({
          event: 'output',
          text: `A new web process answers / with status ${status}, so it gets no visitors yet.`,
        });
      this.#hasTold = true;
    }
    return undefined;
  }

  /** The running release has answered well, and has no process left. */
  get isOldLost(): boolean {
    return this.#wasOldGood && this.#oldProcesses().length === 0;
  }

  /** For a process whose time to start is over. Undefined if it was not held back. It has no `status` if the change goes on. */
  async judge(task: Task): Promise<{ readonly status?: number } | undefined> {
    const hold = await this.#readHold(task);
    if (hold?.status === undefined) return hold;
    return this.hasEnded || (await this.#excuse(task, hold.status, (await this.#isOldGood()) || this.isOldLost))
      ? {}
      : hold;
  }

  async #excuse(task: Task, status: number, isOldGood: boolean): Promise<boolean> {
    if (isOldGood && !(await this.#wasRefused(task))) return false;
    const cause = isOldGood ? 'the database has refused the app a connection' : 'the running release fails too';
    this.stream.send({
      event: 'warning',
      text: `A new web process answers / with status ${status}. The change goes on, because ${cause}.`,
    });
    await this.end();
    return true;
  }

  async #wasRefused({ containerId: id }: Task): Promise<boolean> {
    const { agent, watched } = this;
    const lines = await readLastLines(agent, { app: watched.app.name, id }, CAUSE_LINES);
    return (
      lacksConnection(lines.map(({ text }) => text)) ||
      (await hasDatabaseRefused(agent, rolesOf(watched.app), now() - this.#startedAt))
    );
  }

  async #readHold({ containerId: id }: Task) {
    const [last] = await readLastLines(this.agent, { app: this.watched.app.name, id, only: 'check' }, 1);
    return parseHold(last?.text);
  }

  #oldProcesses(): { address: string; port: number }[] {
    const { peers } = this.agent;
    const { name, releases } = this.watched.old;
    return peers.living.flatMap((address) =>
      (peers.lastReport(address)?.containers ?? []).flatMap(({ app, version, port }) =>
        app === name && version === releases[0]?.version && port !== undefined ? { address, port } : [],
      ),
    );
  }

  /** It is asked in the same way as the new processes. */
  async #isOldGood(): Promise<boolean> {
    const host = hostOfChecks(this.watched.app);
    const asked = this.#oldProcesses().slice(0, MAX_ASKED);
    const answers = await Promise.all(asked.map(({ address, port }) => askHomePage(address, port, host)));
    const isGood = answers.some(isGoodAnswer);
    this.#wasOldGood ||= isGood;
    return isGood;
  }
}
