/** Labels are the inventory: nothing is found or removed by its name. */
export const LABELS = {
  /** On every container, volume and network of a cluster. The value is the cluster's tag. */
  cluster: 'deis.cluster',
  /** On a node: its id, name, address and creation time, as JSON. */
  node: 'deis.node',
  /** On a container that passes requests to a healthy node: `1` for apps, `git` for git push. */
  front: 'deis.front',
  /** On a network: the number of its block. */
  block: 'deis.block',
  /** On an empty volume that stands for a split of the network. */
  split: 'deis.split',
  image: 'deis.node-image',
} as const;

export const label = (name: keyof typeof LABELS, value: string | number): string => `--label=${LABELS[name]}=${value}`;

/** Without `value`, whatever has the label. */
export function withLabel(name: keyof typeof LABELS, value?: string): string {
  if (value === '') throw new TypeError(`An empty ${LABELS[name]} could select the resources of other clusters.`);
  return `--filter=label=${LABELS[name]}${value === undefined ? '' : `=${value}`}`;
}

/** For `asJson`. */
export const valueOf = (name: keyof typeof LABELS): string => `.Label "${LABELS[name]}"`;

/** The name of a cluster's network, and the start of the names of its containers. */
export const nameOf = (tag: string): string => tag.replace(/[^\w.-]/g, '-');
