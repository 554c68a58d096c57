import type { FolderProblemKind } from '../../core/model/data/folders';
import { messageOf } from '../errors';
import { log, MINUTE, now, SECOND } from '../system/timing';
import { answers, keepMarked, type BucketProblem, type LocatedBucket } from './bucket';
import { hasRoom, installPackage, isLinked, mount, readDevice, unmount } from './mounts';

/** s3fs retries each of its many requests, and serves one lookup at a time. So only its end makes all writes fail in time. */
const OUTAGE = { ms: 15 * SECOND, probes: 3 };
/** The rare check finds what concerns only this node, such as a wrong clock. */
const KEY_CHECK_MS = { rare: 60 * MINUTE, inDoubt: 30 * SECOND, failed: 5 * SECOND };
const RETRY_MS = 10 * SECOND;

/** Keeps one bucket mounted on this node while the bucket answers. */
export class OwnMount {
  /** Present while containers can get the mount. */
  device: string | undefined;
  /** False until `device` has been read. An agent that has just started must not take the mount for lost. */
  isKnown = false;
  problem: FolderProblemKind | undefined;
  #silence: { readonly since: number; probes: number } | undefined;
  /** What the last check with the key has found, and how many checks in a row have failed. */
  #key: { readonly problem: BucketProblem | undefined; readonly failures: number } = {
    problem: undefined,
    failures: 0,
  };
  #checkedAt = -Infinity;
  #failedAt = -Infinity;

  constructor(
    private readonly id: string,
    private readonly place: LocatedBucket,
  ) {}

  /** `isInDoubt`: no leader has just used the key with success. */
  async run(isInDoubt: boolean): Promise<void> {
    await this.#readDevice();
    const askedAt = now();
    if (!(await answers(this.place))) {
      await this.#noteSilence(askedAt);
      return;
    }
    this.#silence = undefined;
    const { problem, failures } = this.#key;
    if (this.device !== undefined && problem !== undefined && failures >= OUTAGE.probes) {
      // With a key that is rejected, s3fs claims that every file exists.
      await this.#end(problem);
    } else if (this.device !== undefined) {
      const pause = KEY_CHECK_MS[failures > 0 ? 'failed' : isInDoubt ? 'inDoubt' : 'rare'];
      // Not awaited: a slow answer must not delay the next probe.
      if (now() - this.#checkedAt > pause) void this.#checkKey();
      this.problem = (await hasRoom()) ? undefined : 'noRoom';
    } else if (now() - this.#failedAt > RETRY_MS) {
      this.problem = await this.#start();
      if (this.problem !== undefined) this.#failedAt = now();
      await this.#readDevice();
    }
  }

  async #readDevice(): Promise<void> {
    this.device = (await isLinked(this.id)) ? await readDevice(this.id) : undefined;
    this.isKnown = true;
  }

  async #checkKey(): Promise<void> {
    this.#checkedAt = now();
    const { problem, said } = (await keepMarked(this.place)) ?? {};
    if (said !== undefined && problem !== this.#key.problem)
      log(`The bucket of the shared folder ${this.id} answers: ${said}`);
    this.#key = { problem, failures: problem === undefined ? 0 : this.#key.failures + 1 };
  }

  async #noteSilence(askedAt: number): Promise<void> {
    const silence = (this.#silence ??= { since: askedAt, probes: 0 });
    if (++silence.probes >= OUTAGE.probes && now() - silence.since >= OUTAGE.ms) await this.#end('unreachable');
  }

  async #end(problem: BucketProblem): Promise<void> {
    this.problem = problem;
    if (this.device === undefined) return;
    log(`Unmounting the shared folder ${this.id} until its bucket works again: ${problem}`);
    this.device = undefined;
    await unmount(this.id);
  }

  async #start(): Promise<FolderProblemKind | undefined> {
    const failing = (kind: FolderProblemKind) => (error: unknown) => {
      if (this.problem !== kind) log(`shared folder ${this.id}: ${messageOf(error)}`);
      return kind;
    };
    const noPackage = await installPackage().catch(failing('noPackage'));
    if (noPackage !== undefined) return noPackage;
    if (!(await hasRoom())) return 'noRoom';
    await this.#checkKey();
    return this.#key.problem ?? (await mount(this.id, this.place).then(() => undefined, failing('noMount')));
  }
}
