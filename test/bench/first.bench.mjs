/** The part of cluster.bench.mjs that times the first two deploys of an Express app with a database. */
import { measureCluster } from './cluster.bench.mjs';

/** It needs root, and the whole computer for a quarter of an hour. */
export const isOnRequest = true;

export const measure = () => measureCluster(['apps', 'database', 'folder', 'redis']);
