import { imageFacts, sha256, splitReference, tagged } from '../../daemons/docker/images';
import type { NewImage } from '../../daemons/docker/imageTypes';
import { NO_CONFIG, publicImage } from '../../daemons/docker/publicImages';
import { askRegistry } from '../../daemons/docker/registryClient';
import { insideOf } from '../../node/inside';
import type { ProgramContext } from '../program';

/** buildah ends with `Error:` and this message. */
export class BuildahError extends Error {}

export const STORAGE = '/var/lib/containers/storage';
/** Registries of today's base images. The practice cloud has none of them: each name there is a small image. */
const ELSEWHERE = /^(?:gcr\.io|ghcr\.io|mcr\.microsoft\.com)\//;

/** Images and working containers are files. They take no simulated disk space. */
const fileOf = (name: string): string => `${STORAGE}/${sha256(tagged(name))}`;

export function keep({ host }: ProgramContext, name: string, { config, layers }: NewImage): void {
  insideOf(host).tree.write(fileOf(name), JSON.stringify({ config, layers }));
}

export function find({ host }: ProgramContext, name: string): NewImage | undefined {
  const text = insideOf(host).tree.text(fileOf(name));
  return text === undefined ? undefined : (JSON.parse(text) as NewImage); // as `keep` wrote it
}

export async function pull(context: ProgramContext, name: string): Promise<NewImage> {
  const inside = insideOf(context.host);
  const { simulation } = inside;
  const full = tagged(name.replace(/@.*/, ''));
  context.stderr(`Trying to pull ${full}...\n`);
  const refusal = ELSEWHERE.test(full)
    ? undefined
    : await askRegistry(inside, full, context.signal, { readsOci: true });
  if (refusal !== undefined) {
    const cause = refusal
      .replace('Error response from daemon: ', '')
      .replace(/^manifest for .*/, 'manifest unknown')
      .replace(/^repository .*/, 'requested access to the resource is denied');
    throw new BuildahError(`initializing source docker://${full}: ${cause}`);
  }
  const { pulledMb = 2, diskMb = 2 } = imageFacts(full) ?? {};
  const ms = simulation.profile.pullMs(full, pulledMb);
  await simulation.ledger.delay('pull', `${context.host.name} ${full}`, ms, context.signal);
  const layer = { id: sha256(`id ${full}`), diskMb, createdBy: '/bin/sh', createdAt: simulation.timeline.now() };
  const image = { config: publicImage(splitReference(full))?.config ?? NO_CONFIG, layers: [layer] };
  keep(context, name, image);
  return image;
}
