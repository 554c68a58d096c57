import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createHttpsOperations } from '../../../../src/core/https/httpsOperations';
import type { OperatorParts } from '../../../../src/core/operations/operatorParts';
import type { ClusterSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { createDeisPlatform } from '../../../../src/platforms/deis/platform';
import { swarmPlatform } from '../../../../src/platforms/swarm/platform';

const directory = 'https://acme-v02.api.letsencrypt.org/directory';
const OPEN = '192.0.2.1';
const FILTERED = '192.0.2.2';

/** Rejects with "reached" if the cluster would be asked. */
function enable(changes: Partial<ClusterSnapshot>, platform = swarmPlatform): Promise<void> {
  const provider = {
    clock: { deadline: () => ({ dispose: () => undefined }) },
    dialer: {
      connect: (address: string) =>
        address === OPEN ? Promise.resolve({ destroy: () => undefined }) : Promise.reject(new Error('no answer')),
    },
  };
  const parts = {
    deps: { platformOf: () => platform, observer: { refresh: () => Promise.resolve() } },
    snapshotOf: () => ({ name: 'shop', provider: 'digitalocean', software: {}, ...changes }),
    runner: { open: () => Promise.resolve({ provider }) },
    operations: { beside: () => Promise.reject(new Error('reached')) },
  };
  const https = createHttpsOperations(parts as unknown as OperatorParts, () => undefined);
  return https.enable('shop', { directory }, new AbortController().signal);
}

describe('Enable HTTPS', () => {
  const withPorts = (...publicPorts: number[]) => ({ exposure: { bare: [], opened: [], publicPorts } });

  it('is refused while port 443 is closed, where the redirect would lock visitors out', async () => {
    await assert.rejects(enable(withPorts(22, 80)), { remedy: 'openRouterPorts' });
    await assert.rejects(enable(withPorts(22, 80, 443)), /reached$/);
  });

  it("is refused while the vendor's firewall filters port 443 of all servers", async () => {
    const serverAt = (publicAddress: string) =>
      ({ provider: 'servers', nodes: [{ state: 'ready', publicAddress }] }) as unknown as ClusterSnapshot;
    await assert.rejects(enable(serverAt(FILTERED)), /No server of shop answers on port 443/);
    await assert.rejects(enable(serverAt(OPEN)), /reached$/);
  });

  it('says why a cluster on this computer, or Deis V1, gets no certificates', async () => {
    await assert.rejects(enable({ provider: 'local' }), /can't be reached from the Internet/);
    await assert.rejects(enable({}, createDeisPlatform()), /Deis V1 can't order certificates/);
  });
});
