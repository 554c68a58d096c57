import { Readable } from 'node:stream';
import type { NodeConnection } from '../../../src/core/ports/nodeConnection';
import { runStream, type StreamOptions } from '../../../src/platforms/swarm/client';
import type { ImageInput } from '../../../src/protocol';

const changes = { values: {}, replaces: {}, settings: {} };

/** Builds and releases on this node, where the engine would choose one itself. `source` is a tar archive or the name of an image. */
export async function deployOnNode(
  node: NodeConnection,
  { app, counts }: Pick<ImageInput, 'app' | 'counts'>,
  source: Buffer | string,
  options: StreamOptions,
): Promise<void> {
  const { id } =
    typeof source === 'string'
      ? await runStream(node, 'prepareImage', { app, image: source, changes }, options)
      : await runStream(node, 'prepareArchive', { app, changes }, { ...options, archive: Readable.from([source]) });
  await runStream(node, 'releasePrepared', { apps: [{ app, id, counts, changes }] }, options);
}
