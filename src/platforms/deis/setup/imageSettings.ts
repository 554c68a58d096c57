import type { Run } from '../../../core/ports/step';
import { onAnyNode } from '../../../core/ssh/nodes';
import { clientsOf } from '../clients/clients';

/** etcd keys for images that are only at another registry. `get_image` on the nodes reads them. */
const settings = (run: Run): [key: string, image: string][] =>
  Object.entries(run.journal.data.images ?? {}).map(([component, image]) => [`/deis/${component}/image`, image]);

/** Whether each component has an image in etcd. A user may have set another one. */
export const areImagesSet = async (run: Run): Promise<boolean> => (await findMissing(run)).length === 0;

export async function setImages(run: Run): Promise<void> {
  const missing = await findMissing(run);
  if (missing.length === 0) return;
  await onAnyNode(run, async (node) => {
    for (const [key, image] of missing) {
      await clientsOf(run).etcd.setKey(node, key, image, run.signal);
    }
  });
}

async function findMissing(run: Run): Promise<[key: string, image: string][]> {
  const wanted = settings(run);
  if (wanted.length === 0) return [];
  const { etcd } = clientsOf(run);
  return await onAnyNode(run, async (node) => {
    const found = await Promise.all(wanted.map(([key]) => etcd.getKey(node, key, run.signal)));
    return wanted.filter((_, i) => found[i] === undefined);
  });
}
