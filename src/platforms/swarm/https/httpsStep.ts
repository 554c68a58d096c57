import { HTTPS_PORT } from '../../../core/model/network';
import { hasHostFirewall } from '../../../core/model/machines/providers';
import { unverified, type Step } from '../../../core/ports/step';
import { acceptsConnection } from '../../../core/provision/portCheck';
import { callCluster } from '../client';

/** Turns on HTTPS in a new cluster. It does not ask the authority, so the setup does not depend on that. */
export const httpsStep = (directory: string): Step => ({
  id: 'https',
  title: 'Turn on HTTPS',

  // The agent changes nothing if HTTPS has ever been on, because the user may have disabled it since.
  observe: () => Promise.resolve(false),

  async apply(run) {
    const { spec, nodes } = run.journal.data;
    const addresses = nodes.flatMap(({ publicAddress }) => publicAddress ?? []);
    // The firewall of the servers' vendor can't be read. With a certificate, visitors would be redirected to a closed port.
    if (hasHostFirewall(spec) && !(await acceptsConnection(run, addresses, HTTPS_PORT)))
      run.log.warn(`${run.clusterId}: HTTPS stays off, because no server answers on port ${HTTPS_PORT}.`);
    else await callCluster(run, 'enableHttps', { directory, isSetup: true });
  },

  verify: unverified, // The agent has waited for the routers.
});
