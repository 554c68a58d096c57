import pLimit from 'p-limit';
import { formatSize } from '../../core/model/format';
import { roomForTest } from '../limits/databaseRoom';
import type { ClusterView } from '../cluster/clusterView';
import type { Peers } from '../cluster/peers';
import { isUnderstood, readState, type State } from '../cluster/state';
import { removeFromDocker, callDocker } from '../docker/api';
import { flushImages, hasImage, listTags, pullImage, pushImage, tagImage, untagImage } from '../docker/images';
import { AgentError, messageOf } from '../errors';
import { readNodeKind } from '../limits/budget';
import { LIMITS } from '../../protocol/rules';
import { readDisk } from '../system/files';
import { Changes, log, MINUTE, now, SECOND } from '../system/timing';
import type { BaseImage } from './baseImage';
import {
  copyImage,
  imageName,
  listStoredTags,
  peerHasImage,
  removeStoredImages,
  REPOSITORY,
  storeImage,
  type BlobSource,
} from './registry';
import { runUnlessAborted } from '../system/queue';

/** A node stores each image twice: compressed, and unpacked to about twice the size. */
const PACKED_AND_UNPACKED = 3;

/** Removing images takes a node longer than copying one. So it waits until no deploy has changed them for this time. */
const QUIET_MS = 30 * SECOND;
/** It does not wait with less free disk space than this, or for longer than `SWEEP_MS`. */
const AMPLE_BYTES = 5 * LIMITS.diskReserveBytes;
const SWEEP_MS = 5 * MINUTE;

const baseTags = ({ apps }: State): string[] => [...new Set(apps.flatMap(({ base }) => base ?? []))];

/** `kept` is in the order of need: what a deploy waits for, what runs, what a rollback would use. */
export function wantedTags({ apps }: State): { kept: string[]; current: string[] } {
  const current = apps.flatMap(({ releases }) => releases[0]?.tag ?? []);
  const coming = apps.flatMap(({ change, prepared }) => [change?.tag ?? [], prepared?.tag ?? []].flat());
  const older = apps.flatMap(({ releases }) => releases.flatMap(({ tag }) => tag ?? []));
  return { kept: [...new Set([...coming, ...current, ...older])], current: [...new Set(current)] };
}

/**
 * The images of deploys whose processes start in turns, because they replace others or share a database. The later ones start sooner if
 * their nodes have unpacked the image meanwhile.
 */
const tagsStartedInTurns = ({ apps }: State): string[] =>
  apps
    .filter(({ releases, database }) => releases[0]?.tag !== undefined || database !== undefined)
    .flatMap(({ change }) => change?.tag ?? []);

/** Keeps every kept release's image in this node's registry, and the current ones unpacked, so that a fail-over is quick. */
export class ImageStore {
  stored: ReadonlySet<string> = new Set();
  /** Why the last try to copy failed. */
  problem: string | undefined;
  readonly hints = new Changes();
  /** Announces that there may be images to unpack. */
  readonly copies = new Changes();
  /** Only this agent writes to the node's registry, so this queue makes its garbage collection safe. */
  readonly #writes = pLimit(1);
  readonly #view: ClusterView;
  readonly #peers: Peers;
  /** What the last complete pass has aimed for. Undefined if another is due. */
  #synced: string | undefined;
  #sweepsAt = -Infinity;
  #sweptAt = -Infinity;
  #due: ReadonlySet<string> | undefined;
  /** The images that were unpacked when the disk was last synced. */
  #flushed: ReadonlySet<string> = new Set();
  /** Those of them that were seen since the last sweep. */
  #seen: ReadonlySet<string> = new Set();
  /** The space needed by the images that did not fit on the disk. */
  readonly #waitingBytes = new Map<string, number>();

  constructor(view: ClusterView, peers: Peers) {
    this.#view = view;
    this.#peers = peers;
  }

  /** Excludes images that don't fit on the disk, because there is no point in waiting for them. */
  get missing(): number {
    const { kept } = wantedTags(this.#view.known.state);
    return kept.filter((tag) => !this.stored.has(tag) && !this.#waitingBytes.has(tag)).length;
  }

  /** An image for a rollback that finds no room does not count: the node can still run every app. */
  async isFull(): Promise<boolean> {
    const { apps } = this.#view.known.state;
    const needed = apps.flatMap(({ releases, change }) => [releases[0]?.tag, change?.tag]);
    const bytes = needed.map((tag = '') => (this.stored.has(tag) ? 0 : (this.#waitingBytes.get(tag) ?? 0)));
    return (await readDisk()).freeBytes < LIMITS.fullDiskBytes + Math.max(0, ...bytes);
  }

  /** Puts an image of the local Docker into the registry. `claim` writes its tag into a record before a clean-up can run. */
  add(name: string, tag: string, claim: () => Promise<unknown>, signal: AbortSignal): Promise<void> {
    const push = async (): Promise<void> => {
      await tagImage(name, REPOSITORY, tag);
      if (!(await listStoredTags()).includes(tag)) await pushImage(REPOSITORY, tag, signal);
    };
    return this.receive(tag, push, claim, signal);
  }

  /** The same for the base image of a build that is running. */
  addBase(
    { tag, manifest }: BaseImage,
    open: BlobSource['open'],
    claim: () => Promise<unknown>,
    signal: AbortSignal,
  ): Promise<void> {
    const store = async (): Promise<void> => {
      if (!(await listStoredTags()).includes(tag))
        await storeImage(tag, manifest, { checkRoom: (packed) => this.#checkRoomForBase(packed), open });
    };
    return this.receive(tag, store, claim, signal);
  }

  /** The same for an image that `store` writes to the registry. */
  receive(tag: string, store: () => Promise<void>, claim: () => Promise<unknown>, signal: AbortSignal): Promise<void> {
    return runUnlessAborted(
      this.#writes,
      async () => {
        this.#synced = undefined;
        await store();
        await claim();
        this.stored = new Set([...this.stored, tag]);
      },
      signal,
    );
  }

  async sync(): Promise<void> {
    const keepsBases = (await this.#readSpareBytes()) > 0;
    const known = this.#view.known.state;
    const wanted = JSON.stringify([wantedTags(known), keepsBases ? baseTags(known) : []]);
    const hasChanged = wanted !== this.#synced;
    if (hasChanged) this.#sweepsAt = Math.min(now() + QUIET_MS, this.#sweptAt + SWEEP_MS);
    const lacksRoom = this.#waitingBytes.size > 0 || !keepsBases || (await readDisk()).freeBytes < AMPLE_BYTES;
    const sweeps = now() >= this.#sweepsAt || (hasChanged && lacksRoom);
    if (!hasChanged && !sweeps) return;
    await this.#writes(async () => {
      try {
        this.stored = new Set(await listStoredTags());
        if (!this.#view.hasQuorum) return;
        // Only a fresh read may decide what is removed.
        const state = sweeps ? await readState() : this.#view.known.state;
        const { kept, current } = wantedTags(state);
        const bases = keepsBases ? baseTags(state) : [];
        if (sweeps && isUnderstood(state)) await this.#removeOthers([...kept, ...bases], await listTags(REPOSITORY));
        await this.#copyMissing(kept);
        await this.#copyBases(bases);
        const ahead = bases.filter((tag) => this.stored.has(tag) && !this.#isBuiltHere(state, tag));
        if (sweeps) {
          this.#sweptAt = now();
          this.#sweepsAt = now() + SWEEP_MS;
          this.#seen = new Set();
        }
        this.#due = new Set([...current, ...tagsStartedInTurns(state), ...ahead]);
        this.copies.announce();
        this.#synced = wanted;
      } catch (error) {
        this.problem = messageOf(error);
        throw error;
      }
    });
  }

  /** Unpacks what the last `sync` asks for. It has a loop of its own, because a deploy that waits for its copy must not wait for this. */
  async unpack(): Promise<void> {
    const due = this.#due;
    if (due === undefined) return;
    this.#due = undefined;
    const seen = this.#seen;
    try {
      for (const tag of due) {
        if (seen.has(tag) || (await hasImage(imageName(tag)))) continue;
        if (await this.isFull()) throw new AgentError('diskFull', 'The disk is full.');
        this.#flushed = new Set();
        await pullImage(imageName(tag));
      }
    } catch (error) {
      // The next `sync` may free some room, and asks again.
      this.#synced = undefined;
      this.#sweptAt = -Infinity;
      throw error;
    }
    if ([...due].some((tag) => !this.#flushed.has(tag))) await flushImages();
    this.#flushed = due;
    if (seen === this.#seen) this.#seen = due;
  }

  /** The build unpacks its base itself. A pull would do the same work beside it. */
  #isBuiltHere({ apps }: State, tag: string): boolean {
    const { members, nodeId } = this.#view.known;
    const address = members.find(({ id }) => id === nodeId)?.address;
    return apps.some(({ base, builtOn }) => base === tag && builtOn === address);
  }

  async #removeOthers(kept: readonly string[], unpacked: readonly string[]): Promise<void> {
    const names = unpacked.filter((tag) => !kept.includes(tag)).map(imageName);
    if (readNodeKind() === 'server') {
      // A prune would also delete the owner's untagged images. So an image that is in use keeps its tag until a later pass.
      for (const name of names)
        await removeFromDocker(`/images/${name}`).catch((error: unknown) =>
          log(`${name} stays for now: ${messageOf(error)}`),
        );
    } else {
      for (const name of names) await untagImage(name);
      // An image that was still in use when it lost its tag is removed here.
      await callDocker('/images/prune', { idleMs: 5 * MINUTE });
    }
    const unwanted = [...this.stored].filter((tag) => !kept.includes(tag));
    this.stored = new Set([...this.stored].filter((tag) => kept.includes(tag)));
    if (unwanted.length > 0) await removeStoredImages(unwanted);
  }

  /** One image that can't be copied does not hold up the others. */
  async #copyMissing(kept: readonly string[]): Promise<void> {
    this.problem = undefined;
    const problems: unknown[] = [];
    for (const tag of kept)
      if (!this.stored.has(tag))
        await this.#copy(tag, (packed) => this.#checkRoom(tag, packed)).catch((error: unknown) => problems.push(error));
    if (problems.length > 0) throw problems[0];
  }

  /** A failure is no problem of the node, because no release needs these images. */
  async #copyBases(bases: readonly string[]): Promise<void> {
    for (const tag of bases)
      if (!this.stored.has(tag))
        await this.#copy(tag, (packed) => this.#checkRoomForBase(packed)).catch((error: unknown) =>
          log(`The base image ${tag} is left out: ${messageOf(error)}`),
        );
  }

  /** A base image only saves time. So it leaves room for a second copy of the databases, and for any image that waits for room. */
  async #readSpareBytes(): Promise<number> {
    const { state } = this.#view.known;
    if (wantedTags(state).kept.some((tag) => this.#waitingBytes.has(tag) && !this.stored.has(tag))) return 0;
    const sizes = this.#peers.living.flatMap((address) =>
      Object.values(this.#peers.lastReport(address)?.database?.primary?.sizes ?? {}),
    );
    return (await readDisk()).freeBytes - roomForTest(sizes.reduce((sum, bytes) => sum + bytes, 0));
  }

  async #checkRoomForBase(packed: number): Promise<void> {
    if (packed > 0 && (await this.#readSpareBytes()) < LIMITS.diskReserveBytes + packed * PACKED_AND_UNPACKED)
      throw new AgentError('diskFull', 'The disk has no room to spare.');
  }

  async #checkRoom(tag: string, packed: number): Promise<void> {
    const bytes = packed * PACKED_AND_UNPACKED;
    const { freeBytes } = await readDisk();
    if (freeBytes >= LIMITS.fullDiskBytes + bytes) return;
    this.#waitingBytes.set(tag, bytes);
    throw new AgentError('diskFull', `The disk is full: ${formatSize(LIMITS.fullDiskBytes + bytes)} must be free.`);
  }

  async #copy(tag: string, checkRoom: BlobSource['checkRoom']): Promise<void> {
    const { living } = this.#peers;
    const have = await Promise.all(living.map((address) => peerHasImage(address, tag)));
    const sources = living.filter((_, index) => have[index]);
    const source = sources[Math.floor(Math.random() * sources.length)];
    if (source === undefined) throw new Error(`No reachable node has the image ${tag}.`);
    await copyImage(source, tag, checkRoom);
    this.#waitingBytes.delete(tag);
    this.stored = new Set([...this.stored, tag]);
  }
}
