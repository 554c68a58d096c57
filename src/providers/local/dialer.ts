import { dial, unreachable } from '../../adapters/net/dialer';
import { resolveOnSystem } from '../../adapters/dns/systemResolver';
import { isRefused } from '../../core/model/errors';
import { SSH_PORT } from '../../core/model/network';
import type { Clock } from '../../core/ports/host';
import type { Dialer } from '../../core/ports/nodeConnection';
import { isAppPort, LOOPBACK, publishedPorts } from './addresses';

/** Reaches nodes through their ports on 127.0.0.1, because Docker Desktop routes no address of a container. */
export function createLocalDialer(clock: Clock): Dialer {
  const publishedPort = (address: string, port: number): number => {
    const published = address === LOOPBACK && isAppPort(port) ? port : publishedPorts(address).get(port);
    if (published === undefined)
      throw unreachable(`${address} port ${port}`, 'is not open to this computer', 'EHOSTUNREACH');
    return published;
  };
  const connect: Dialer['connect'] = async (address, port, signal) => {
    const shownAs = `${address} port ${port}`;
    try {
      return await dial({ clock, address: LOOPBACK, port: publishedPort(address, port), signal, shownAs });
    } catch (error) {
      // Docker closes the ports of a node that is off. To callers, a refusal would mean that the node is on.
      throw isRefused(error) ? unreachable(shownAs, 'does not answer', 'EHOSTUNREACH') : error;
    }
  };
  return {
    connect,
    async probe(address, signal) {
      try {
        (await connect(address, SSH_PORT, signal)).destroy();
        return true;
      } catch {
        signal.throwIfAborted();
        return false;
      }
    },
    locate: (address, port) => Promise.resolve().then(() => ({ host: LOOPBACK, port: publishedPort(address, port) })),
  };
}

/** Browsers resolve names under `localhost` themselves. The resolvers of some systems don't know them. */
export const resolveLocally = async (name: string): Promise<readonly string[]> =>
  /(?:^|\.)localhost$/i.test(name) ? [LOOPBACK] : await resolveOnSystem(name);
