/** The part of cluster.bench.mjs that measures the speed and the memory of a Redis. */
import { measureCluster } from './cluster.bench.mjs';

/** It needs root, and the whole computer for a few minutes. */
export const isOnRequest = true;

export const measure = () => measureCluster(['apps', 'first', 'database', 'folder']);
