import { createDialer } from '../../adapters/net/dialer';
import { isRefused } from '../../core/model/errors';
import { HTTP_PORT } from '../../core/model/network';
import type { Clock } from '../../core/ports/host';
import type { Dialer } from '../../core/ports/nodeConnection';
import type { ServerLogins } from '../../core/ports/servers';
import { isPrivate } from './addresses';
import type { KnownServers } from './knownServers';

/** A server without a public address is reached through its jump hosts. */
export function createServersDialer(clock: Clock, known: KnownServers, logins: Pick<ServerLogins, 'dial'>): Dialer {
  const direct = createDialer(clock);
  const connect: Dialer['connect'] = async (address, port, signal) => {
    const hidden = (isPrivate(address) ? await known() : []).find(
      ({ publicAddress, login }) => publicAddress === address && login.jumps.length > 0,
    );
    return await (hidden === undefined
      ? direct.connect(address, port, signal)
      : logins.dial(hidden.login, port, signal));
  };
  return {
    connect,
    // Not at the SSH port: Debian's sshd blocks an address that often connects without a login.
    async probe(address, signal) {
      try {
        (await connect(address, HTTP_PORT, signal)).destroy();
        return true;
      } catch (error) {
        signal.throwIfAborted();
        return isRefused(error);
      }
    },
  };
}
