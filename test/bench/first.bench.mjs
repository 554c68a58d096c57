/** The part of cluster.bench.mjs that times a first deploy on a real base image. */
import { measureCluster } from './cluster.bench.mjs';

/** It needs root, and the whole computer for a few minutes. */
export const isOnRequest = true;

export const measure = () => measureCluster(['apps', 'database', 'folder', 'redis']);
