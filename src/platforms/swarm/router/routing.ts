import { HEALTH_PATH, PORTS } from '../../../protocol';
import type { Routing } from '../../../core/ports/platformTraits';
import { callAgent, readStatus } from '../client';

const ROUTER_MS = 3_000;

export const swarmRouting: Routing = {
  readDomain: async (node, signal) => (await readStatus(node, signal)).domain,

  async readRunning(node, signal) {
    const [{ members }, { apps }] = await Promise.all([readStatus(node, signal), callAgent(node, 'apps', {}, signal)]);
    // A router also serves while its node's agent or Docker is down, so each router is asked directly.
    const ask = (address: string): Promise<string[]> =>
      node
        .request({
          target: { address, port: PORTS.router },
          method: 'GET',
          path: HEALTH_PATH,
          timeoutMs: ROUTER_MS,
          signal,
        })
        .then(
          ({ status }) => (status === 200 ? [address] : []),
          () => [],
        );
    const routers = await Promise.all(members.flatMap(({ address }) => (address === '' ? [] : [ask(address)])));
    signal.throwIfAborted();
    return {
      routers: routers.flat(),
      apps: apps.filter(({ processes }) => processes.length > 0).map(({ name }) => name),
    };
  },
};
