/** The rows of the Clusters view. They are loaded with the engine, which keeps the activation fast. */
import './providers/descriptors';

export { clusterRow } from './ui/tree/clusterRow';
export { rootRow } from './ui/tree/rootRow';
