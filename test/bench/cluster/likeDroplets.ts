/** Nodes that don't compete for the processor, and that install the database's packages themselves. */
import { DATABASE_LAYER, NODE_IMAGE } from '../../../src/platforms/swarm/setup/nodeImage';
import { NodeImage } from '../../../src/providers/local/image';
import { docker, image } from '../../cluster/rig/nodes';
import type { Contender } from './contender';

/** Five such shares leave a tenth of two cores to the rig. */
const CORES_OF_NODE = 0.36;

/** The product finds its image by the name, so it takes this one for the rest of the rig's life. */
export async function useImageWithoutDatabase(): Promise<void> {
  const Dockerfile = NODE_IMAGE['Dockerfile']?.replace(DATABASE_LAYER, '') ?? '';
  const bare = new NodeImage(docker, { ...NODE_IMAGE, Dockerfile });
  await bare.build();
  await docker(['tag', bare.name, image.name]);
}

export async function capNodes(cluster: Contender): Promise<Contender> {
  await docker(['update', `--cpus=${CORES_OF_NODE}`, ...cluster.nodes.map(({ container }) => container)]);
  return cluster;
}
