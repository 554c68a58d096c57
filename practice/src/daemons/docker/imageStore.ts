import type { Cancel } from '../../ports';
import type { HostInside, Output } from '../../node/inside';
import { imageFacts, imageIdOf, sha256, splitReference } from './images';
import { fetchImage, isPrivate, sendImage } from './privateRegistry';
import { NO_CONFIG, publicImage } from './publicImages';
import { askRegistry, placeOf } from './registryClient';
import type { Image, Layer, NewImage, StoredImage } from './imageTypes';
import { reportIfUnexpected } from '../../unexpected';

export const NO_SPACE = 'no space left on device';

/** Stands for the name of an image without one. */
const UNNAMED = 'sha256';

/** What a node's Docker has of images: names, and the layers that they share. */
export class ImageStore {
  readonly #inside: HostInside;
  readonly #stored: Record<string, StoredImage>;
  /** Disk space by layer. */
  readonly #space = new Map<string, Cancel>();
  readonly #pulls = new Map<string, Promise<string | undefined>>();

  constructor(inside: HostInside, stored: Record<string, StoredImage>) {
    this.#inside = inside;
    this.#stored = stored;
    for (const reference of Object.keys(stored)) {
      this.#claim(this.#image(reference)?.layers ?? []);
    }
  }

  get all(): Readonly<Record<string, StoredImage>> {
    return this.#stored;
  }

  find(name: string): Image | undefined {
    const { repository, tag } = splitReference(name.replace(/^docker\.io\/(?:library\/)?/, ''));
    const byName = this.#image(`${repository}:${tag}`);
    if (byName !== undefined || !/^(?:sha256:)?[0-9a-f]{4,64}$/.test(name)) return byName;
    const id = name.replace('sha256:', '');
    const found = Object.entries(this.#stored).find(([, image]) => image.id.startsWith(id));
    return found && this.#image(found[0]);
  }

  /** False, with docker's words on stderr, when that fails. */
  async pull(reference: string, output: Output, signal: AbortSignal): Promise<boolean> {
    const { repository, tag } = splitReference(reference);
    const full = `${repository}:${tag}`;
    const problem = isPrivate(repository)
      ? await this.#pullPrivate({ repository, tag }, output, signal)
      : await this.#pullPublic(full, output, signal);
    // Who stopped it hears no reason.
    if (problem !== undefined && !signal.aborted) output.stderr(`${problem}\n`);
    return problem === undefined && !signal.aborted;
  }

  async push(reference: string, output: Output, signal: AbortSignal): Promise<boolean> {
    const { repository, tag } = splitReference(reference);
    const named = Object.keys(this.#stored).filter((each) => splitReference(each).repository === repository);
    const isWhole = reference === repository;
    output.stdout(
      `The push refers to a repository [${isPrivate(repository) ? repository : `docker.io/${repository}`}]\n`,
    );
    const images = (isWhole ? named : [`${repository}:${tag}`]).flatMap((each) => this.#image(each) ?? []);
    const problem =
      images.length === 0
        ? isWhole
          ? `An image does not exist locally with the tag: ${repository}`
          : `tag does not exist: ${repository}:${tag}`
        : await sendImages(this.#inside, { repository, images }, output, signal);
    if (problem !== undefined && !signal.aborted) output.stderr(`${problem}\n`);
    return problem === undefined && !signal.aborted;
  }

  tag(source: string, target: string): boolean {
    const image = this.find(source);
    if (image === undefined) return false;
    const { repository, tag } = splitReference(target);
    this.#put(`${repository}:${tag}`, image);
    return true;
  }

  /** Undefined, or what is wrong. */
  add(reference: string | undefined, { config, layers }: NewImage): string | undefined {
    if (!this.#claim(layers)) return NO_SPACE;
    const id = imageIdOf({ config, layers });
    const { repository, tag } = reference === undefined ? { repository: UNNAMED, tag: id } : splitReference(reference);
    this.#put(`${repository}:${tag}`, { config, layers, id });
    return undefined;
  }

  /** Takes one name away, and what no other name needs. */
  remove(reference: string): boolean {
    const image = this.find(reference);
    if (image === undefined) return false;
    Reflect.deleteProperty(this.#stored, image.reference);
    this.#release();
    this.#inside.save();
    return true;
  }

  #image(reference: string): Image | undefined {
    const stored = this.#stored[reference];
    if (stored === undefined) return undefined;
    const { id, diskMb, pulledAt } = stored;
    const config = stored.config ?? publicImage(splitReference(reference))?.config ?? NO_CONFIG;
    const layers = stored.layers ?? [
      { id, diskMb, createdBy: publicLayer(reference), createdAt: pulledAt - PUBLIC_AGE_MS },
    ];
    return { ...stored, reference, config, layers };
  }

  #put(reference: string, { id, config, layers }: NewImage & { readonly id: string }): void {
    const diskMb = layers.reduce((sum, layer) => sum + layer.diskMb, 0);
    const before = this.#image(reference);
    this.#stored[reference] = { id, config, layers, diskMb, pulledAt: this.#inside.simulation.timeline.now() };
    if (before !== undefined) this.#keepUnnamed(before);
    if (!reference.startsWith(`${UNNAMED}:`)) Reflect.deleteProperty(this.#stored, `${UNNAMED}:${id}`);
    this.#inside.save();
  }

  /** An image whose name another one has taken stays, without a name. */
  #keepUnnamed({ id, diskMb, pulledAt, config, layers }: Image): void {
    if (Object.values(this.#stored).some((image) => image.id === id)) return;
    this.#stored[`${UNNAMED}:${id}`] = { id, diskMb, pulledAt, config, layers };
  }

  async #pullPublic(full: string, output: Output, signal: AbortSignal): Promise<string | undefined> {
    const { repository, tag } = splitReference(full);
    const refusal = await askRegistry(this.#inside, full, signal);
    const facts = imageFacts(full);
    if (refusal !== undefined || facts === undefined) return refusal ?? `Error: image ${full} not found`;
    output.stdout(`${tag}: Pulling from ${placeOf(repository).path}\n`);
    const isNew = this.#stored[full] === undefined;
    const underWay = this.#pulls.get(full) ?? this.#fetchPublic(full, facts, signal);
    this.#pulls.set(full, underWay);
    const problem = await underWay.finally(() => this.#pulls.delete(full));
    if (problem !== undefined || signal.aborted) return problem;
    output.stdout(`Digest: sha256:${sha256(full)}\n`);
    output.stdout(`Status: ${isNew ? 'Downloaded newer image for' : 'Image is up to date for'} ${full}\n`);
    return undefined;
  }

  async #fetchPublic(
    reference: string,
    { pulledMb, diskMb }: { pulledMb: number; diskMb: number },
    signal: AbortSignal,
  ): Promise<string | undefined> {
    if (this.#stored[reference] !== undefined) return undefined;
    const id = sha256(`id ${reference}`);
    const now = this.#inside.simulation.timeline.now();
    const layer = { id, diskMb, createdBy: publicLayer(reference), createdAt: now - PUBLIC_AGE_MS };
    const problem = await this.#load(reference, { pulledMb, layers: [layer] }, signal);
    if (problem !== undefined) return problem;
    this.#stored[reference] = { id, diskMb, pulledAt: this.#inside.simulation.timeline.now() };
    this.#inside.save();
    return undefined;
  }

  async #pullPrivate(
    { repository, tag }: { repository: string; tag: string },
    output: Output,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const full = `${repository}:${tag}`;
    const found = await fetchImage(this.#inside, { repository, tag }, signal);
    if (typeof found === 'string') return found;
    output.stdout(`Pulling repository ${repository}\n`);
    const missing = found.layers.filter(({ id }) => !this.#space.has(id));
    const pulledMb = missing.reduce((sum, { diskMb }) => sum + diskMb, 0) / UNPACKED_SHARE;
    if (missing.length > 0) {
      const problem = await this.#load(full, { pulledMb, layers: found.layers }, signal);
      if (problem !== undefined) return problem;
    }
    for (const { id } of found.layers) output.stdout(`${id.slice(0, 12)}: Download complete\n`);
    const id = imageIdOf(found);
    const isNew = this.#stored[full]?.id !== id;
    this.#put(full, { ...found, id });
    output.stdout(`Status: ${isNew ? 'Downloaded newer image for' : 'Image is up to date for'} ${full}\n`);
    output.stdout(`${repository}: this image was pulled from a legacy registry.  ${LEGACY}\n`);
    return undefined;
  }

  /** Layers are loaded to the disk, then unpacked beside themselves. What is wrong, in docker's words; undefined: they are there. */
  async #load(
    reference: string,
    { pulledMb, layers }: { readonly pulledMb: number; readonly layers: readonly Layer[] },
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { simulation, host, resources } = this.#inside;
    const roomMb = Math.max(0, resources.diskTotalMb - resources.diskUsedMb);
    const release = resources.claimDisk(`${reference} on its way`, Math.min(pulledMb, roomMb));
    try {
      const share = pulledMb === 0 ? 1 : Math.min(1, roomMb / pulledMb);
      await simulation.ledger.delay(
        'pull',
        `${host.name} ${reference}`,
        simulation.profile.pullMs(reference, pulledMb) * share,
        signal,
      );
    } catch (error) {
      reportIfUnexpected(error);
      return 'net/http: request canceled'; // What was loaded so far is thrown away.
    } finally {
      release?.();
    }
    if (pulledMb > roomMb) {
      return `write /var/lib/docker/tmp/GetImageBlob${simulation.random.integer(100_000_000, 999_999_999)}: ${NO_SPACE}`;
    }
    return this.#claim(layers)
      ? undefined
      : `failed to register layer: Error processing tar file(exit status 1): write /usr/lib/locale/locale-archive: ${NO_SPACE}`;
  }

  /** Disk space for the layers that are not there yet; false: not all of them fit. */
  #claim(layers: readonly Layer[]): boolean {
    for (const { id, diskMb } of layers) {
      if (this.#space.has(id)) continue;
      const release = this.#inside.resources.claimDisk(id, diskMb);
      if (release === undefined) {
        this.#release();
        return false;
      }
      this.#space.set(id, release);
    }
    return true;
  }

  /** Gives back the space of layers that no image has. */
  #release(): void {
    const needed = new Set(
      Object.keys(this.#stored).flatMap((each) => this.#image(each)?.layers.map(({ id }) => id) ?? []),
    );
    for (const [id, release] of this.#space) {
      if (needed.has(id)) continue;
      release();
      this.#space.delete(id);
    }
  }
}

/** Layers of the images Deis built were some weeks old when they were pulled. */
const PUBLIC_AGE_MS = 20 * 86_400_000;
const publicLayer = (reference: string): string =>
  `/bin/sh -c #(nop) ADD ${splitReference(reference).repository}.tar.xz in /`;
const UNPACKED_SHARE = 3;
const LEGACY = 'Important: This registry version will not be supported in future versions of docker.';

async function sendImages(
  inside: HostInside,
  { repository, images }: { readonly repository: string; readonly images: readonly Image[] },
  output: Output,
  signal: AbortSignal,
): Promise<string | undefined> {
  for (const image of images) {
    const problem = await sendImage(inside, { repository, image }, { output, signal });
    if (problem !== undefined) return problem;
  }
  return undefined;
}
