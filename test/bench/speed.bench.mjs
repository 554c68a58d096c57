/** The part of cluster.bench.mjs that times creating a cluster and deploying to it. */
import { measureCluster } from './cluster.bench.mjs';

/** It needs root, and the whole computer for a few minutes. */
export const isOnRequest = true;

export const measure = () =>
  measureCluster(['rate', 'memory', 'config', 'loss', 'refresh', 'first', 'database', 'folder', 'redis']);
