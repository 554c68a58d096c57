import { readFileSync } from 'node:fs';
import { SSH } from '../../cluster/git/userGit';
import type { OpenCluster } from '../../cluster/rig/window';

/** Lets the user's key log in to the node as `core`. Gives OpenSSH's command for that. */
export async function openPlainLogin(cluster: OpenCluster, node: { name: string; address: string }): Promise<string[]> {
  const publicKey = readFileSync(`${process.env['HOME'] ?? ''}/.ssh/id_ed25519.pub`, 'utf8');
  await cluster.onNode(node.name, 'sh', '-c', 'printf "\\n%s" "$0" >> ~/.ssh/authorized_keys', publicKey);
  return ['ssh', '-oStrictHostKeyChecking=accept-new', '-oLogLevel=ERROR', ...SSH.slice(1), `core@${node.address}`];
}
