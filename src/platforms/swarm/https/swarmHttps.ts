import { directoryProblem, emailProblem, isLetsEncrypt, PEM_LABEL } from '../../../protocol/https';
import { isStaging } from '../../../core/model/https';
import { ClusterError } from '../../../core/model/errors';
import { runCommand } from '../../../core/ssh/command';
import type { Authority, Https } from '../../../core/ports/apps';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { callAgent, callCluster, failedWith, readStatusInQuorum, routeCall } from '../client';

const wouldReplace = (message: string): ClusterError => new ClusterError(message, { code: 'replacesCertificates' });

/** An agent of version 1 replaces certificates without asking, and does not tell who has issued them. */
async function hasUnguardedCertificates(node: NodeConnection, signal: AbortSignal): Promise<boolean> {
  if ((await readStatusInQuorum(node, signal)).agent.version > 1) return false;
  const list = ['sudo', 'docker', 'config', 'ls', '--quiet', '--filter', `label=${PEM_LABEL}`];
  return (await runCommand(node, list, { signal })).trim() !== '';
}

async function enableOn(node: NodeConnection, authority: Authority, signal: AbortSignal): Promise<void> {
  const { directory, replaceCertificates = false } = authority;
  if (!replaceCertificates && isStaging(directory) && (await hasUnguardedCertificates(node, signal)))
    throw wouldReplace(
      `The cluster has certificates, and ${new URL(directory).host} would replace every certificate that it did not issue.`,
    );
  await callAgent(node, 'enableHttps', authority, signal).catch((error: unknown) => {
    throw failedWith(error, 'taken') ? wouldReplace(error.message) : error;
  });
}

export const swarmHttps: Https = {
  findProblem: ({ directory, email }) =>
    directoryProblem(directory) ?? (email === undefined ? undefined : emailProblem(email)),
  isOnInternet: isLetsEncrypt,
  readTerms: async (run, directory) => (await callCluster(run, 'readTerms', { directory })).url,
  async enable(run, authority) {
    await routeCall(run, 'enableHttps', (node) => enableOn(node, authority, run.signal));
  },
  async disable(run) {
    await callCluster(run, 'disableHttps', {});
  },
};
