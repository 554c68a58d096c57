import type { OpenCluster } from '../rig/window';

/** Runs a script as root, with `words` as its arguments. It stops at the first command that fails. */
export const shell = (cluster: OpenCluster, node: string, script: string, ...words: string[]): Promise<string> =>
  cluster.onNode(node, 'sudo', 'sh', '-ec', script, 'sh', ...words);

export const readNames = async (cluster: OpenCluster): Promise<string[]> =>
  (await cluster.look()).nodes.map(({ name }) => name).sort();

export const shellOnAll = async (cluster: OpenCluster, script: string, ...words: string[]): Promise<string[]> =>
  await Promise.all((await readNames(cluster)).map((name) => shell(cluster, name, script, ...words)));
