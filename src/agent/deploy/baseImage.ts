/**
 * The base image that a build downloads. Docker deletes the compressed layers once it has unpacked them, and compresses them again for a
 * push, which takes longer than many builds. It skips that for a layer that the registry has in the form in which it was downloaded.
 */
import { open, readFile, type FileHandle } from 'node:fs/promises';
import { addAbortSignal } from 'node:stream';
import * as v from 'valibot';
import { baseImageOf, parseDockerfile } from '../../core/deploy/dockerfile/parse';
import { readStages, type Stage } from '../../core/deploy/dockerfile/stages';
import { sleep } from '../system/timing';
import { Blob, findLacking, Manifest, tagOf, writeManifest, type BlobSource } from './registry';
import { reportIfUnexpected } from '../system/unexpected';

const FROM_STEP = /^#\d+ \[(?:(\S+) )? *1\/\d+\] FROM [^\s@]+@(sha256:[0-9a-f]{64})$/;

const ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch;
const Index = v.object({
  manifests: v.array(v.object({ ...Blob.entries, platform: v.object({ os: v.string(), architecture: v.string() }) })),
});
/** The checks for disk space count on compressed layers, and every Docker reads gzip. */
const Compressed = v.object({ layers: v.array(v.object({ mediaType: v.pipe(v.string(), v.endsWith('gzip')) })) });

export interface BaseImage {
  readonly tag: string;
  readonly manifest: Buffer;
  readonly packedBytes: number;
}

/** No API gives these files. With a Docker that keeps them elsewhere, the base moves as a part of the built image. */
export const downloadedFile = (digest: string): string =>
  `/var/lib/docker/buildkit/content/blobs/${digest.replace(':', '/')}`;

const sourceOf = (stage?: Stage): string | undefined => stage?.instructions[0] && baseImageOf(stage.instructions[0]);

/** Returns a function that gives the digest of the last stage's base image, if a line of the build's output names it. */
export function baseFinder(dockerfile: string): (line: string) => string | undefined {
  const stages = readStages(parseDockerfile(dockerfile));
  let root = stages.at(-1);
  while (root?.parent !== undefined) root = root.parent;
  // Stages with the same base share one step, which has the name of any of them.
  const names = stages.flatMap((stage, index) =>
    sourceOf(stage) === sourceOf(root) ? (stage.name ?? `stage-${index}`) : [],
  );
  return (line) => {
    const [, name, digest] = FROM_STEP.exec(line) ?? [];
    return (name === undefined ? stages.length === 1 : names.includes(name)) ? digest : undefined;
  };
}

/** `digest` is that of a manifest, or of an index with one for each platform. */
export async function readBaseImage(digest: string): Promise<BaseImage | undefined> {
  const content: unknown = JSON.parse(await readFile(downloadedFile(digest), 'utf8'));
  if (v.is(Index, content)) {
    const own = content.manifests.find(
      ({ platform }) => platform.architecture === ARCHITECTURE && platform.os === 'linux',
    );
    return own && (await readBaseImage(own.digest));
  }
  if (!v.is(Compressed, content)) return undefined;
  const { config, layers } = v.parse(Manifest, content);
  const packedBytes = layers.reduce((sum, { size }) => sum + size, 0);
  return { tag: tagOf(config.digest), manifest: writeManifest(config, layers), packedBytes };
}

async function openOnceDownloaded(digest: string, built: AbortSignal): Promise<FileHandle | undefined> {
  for (;;) {
    const file = await open(downloadedFile(digest)).catch(reportIfUnexpected);
    if (file !== undefined || built.aborted) return file;
    await sleep(100);
  }
}

/**
 * Waits until the build has downloaded all that this node's registry lacks of `base`, and then calls `store`. An open file can still be
 * read after Docker has deleted it. Resolves with false if the build ends first, as it does when its cache has the base.
 */
export async function withDownloads(
  base: BaseImage,
  { built, cancelled }: { readonly built: AbortSignal; readonly cancelled: AbortSignal },
  store: (open: BlobSource['open']) => Promise<void>,
): Promise<boolean> {
  const files = new Map<string, FileHandle>();
  try {
    // All layers stay until the last one is unpacked, so it is enough to wait for one at a time.
    for (const { digest } of await findLacking(base.manifest)) {
      const file = await openOnceDownloaded(digest, built);
      if (file === undefined) return false;
      files.set(digest, file);
    }
    await store(({ digest }) => {
      const file = files.get(digest);
      if (file === undefined) throw new Error(`The registry has lost ${digest} meanwhile.`);
      return Promise.resolve(addAbortSignal(cancelled, file.createReadStream()));
    });
    return true;
  } finally {
    for (const file of files.values()) await file.close();
  }
}
