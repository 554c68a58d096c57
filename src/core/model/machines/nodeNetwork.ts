import * as v from 'valibot';

/** On a node of this computer, it holds the `NodeNetwork` in effect. Only root may read it, because a proxy's URL may have a password. */
export const NODE_NETWORK_FILE = '/etc/deis/network.json';

/** How a node reaches the Internet from the user's network. */
export const NodeNetwork = v.object({
  /** HTTP_PROXY and its like, as environment variables. */
  proxy: v.record(v.string(), v.string()),
  /** Settings for the node's daemon.json. */
  docker: v.object({
    mtu: v.optional(v.number()),
    'registry-mirrors': v.optional(v.array(v.string())),
    'insecure-registries': v.optional(v.array(v.string())),
  }),
  /** Certificate authorities, in PEM. */
  authorities: v.array(v.string()),
});
export type NodeNetwork = v.InferOutput<typeof NodeNetwork>;

export const DIRECT_NETWORK: NodeNetwork = { proxy: {}, docker: {}, authorities: [] };

/** A missing or damaged file counts as one without settings, so that Repair Cluster writes it again. */
export const parseNodeNetwork = (text: string | undefined): NodeNetwork =>
  v.parse(v.fallback(v.pipe(v.string(), v.parseJson(), NodeNetwork), DIRECT_NETWORK), text);
