import { directoryProblem, emailProblem, isLetsEncrypt } from '../../../agent/httpsProtocol';
import type { Https } from '../../../core/ports/https';
import { callCluster } from '../client';
import { withQuorum } from './agentApps';

export const swarmHttps: Https = {
  findProblem: ({ directory, email }) =>
    directoryProblem(directory) ?? (email === undefined ? undefined : emailProblem(email)),
  isOnInternet: isLetsEncrypt,
  readTerms: async (run, directory) => (await callCluster(run, 'readTerms', { directory })).url,
  async enable(run, authority) {
    await withQuorum(run, () => callCluster(run, 'enableHttps', authority));
  },
  async disable(run) {
    await withQuorum(run, () => callCluster(run, 'disableHttps', {}));
  },
};
