import { readBaseImage, withDownloads, type BaseImage } from '../../deploy/baseImage';
import { messageOf } from '../../errors';
import { log } from '../../system/timing';
import type { Agent } from '../agent';
import type { Change } from '../changes/change';

/**
 * Gives the other nodes an app's base image while the app is still being built. It stays there after a failure, for the next try. This only
 * saves time: whatever a node lacks of the base, it gets with the built image.
 */
export class BaseMover {
  readonly #built = new AbortController();
  #moved: Promise<BaseImage | undefined> | undefined;

  constructor(
    private readonly agent: Agent,
    private readonly change: Pick<Change, 'old' | 'edit'>,
    private readonly cancelled: AbortSignal,
  ) {}

  /** Only the first call counts, because a build prints the line of a step again when it returns to it. */
  start(digest: string): void {
    this.#moved ??= this.#move(digest).catch((error: unknown) => {
      log(`The base image of ${this.change.old.name} will move with the built image: ${messageOf(error)}`);
      return undefined;
    });
  }

  /** Call it when the build has ended. Resolves with the base if this node's registry has it. Never rejects. */
  async finish(): Promise<BaseImage | undefined> {
    this.#built.abort();
    return await this.#moved;
  }

  async #move(digest: string): Promise<BaseImage | undefined> {
    const { agent, change, cancelled } = this;
    const base = await readBaseImage(digest);
    if (base === undefined || (base.tag === change.old.base && agent.images.stored.has(base.tag))) return base;
    const claim = () => change.edit((app) => ({ ...app, base: base.tag }));
    const isStored = await withDownloads(base, { built: this.#built.signal, cancelled }, (open) =>
      agent.images.addBase(base, open, claim, cancelled),
    );
    return isStored ? base : undefined;
  }
}
