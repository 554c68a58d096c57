import { once } from 'node:events';
import * as v from 'valibot';
import { NodesReply } from '../../../practice/src/protocol';
import { ClusterError, isRefused } from '../../core/model/errors';
import type { Clock } from '../../core/ports/host';
import type { Dialer } from '../../core/ports/nodeConnection';
import { SSH_PORT } from '../../core/model/network';
import { dial, nodeCode, unreachable } from '../../adapters/net/dialer';
import { call, unexpected, type PracticeAddress } from './get';

interface Deps {
  readonly clock: Clock;
  open(): Promise<PracticeAddress>;
}

/**
 * Connects to the local port at which the practice cloud serves a droplet's public address and port. Its list of ports
 * respects firewalls and power, so a port that is not in it does not answer.
 */
export function createPracticeDialer(deps: Deps): Dialer {
  const known = new Map<string, number>();
  const dialer: Dialer = {
    async connect(address, port, signal) {
      const place = `${address} port ${port}`;
      const key = `${address}:${port}`;
      const to = { clock: deps.clock, address: '127.0.0.1', signal, shownAs: place };
      const first = known.get(key);
      if (first !== undefined) {
        try {
          return await dial({ ...to, port: first });
        } catch (error) {
          known.delete(key);
          if (signal.aborted || !isRefused(error)) {
            throw error;
          }
        }
      }
      // Unknown or outdated: the process may have restarted, or a droplet or port may have changed.
      const practice = await deps.open();
      const second = await findPort(practice, { address, port }, signal).catch((error: unknown) => {
        throw signal.aborted || ClusterError.is(error)
          ? error
          : unreachable(place, 'cannot be reached', nodeCode(error));
      });
      if (second === undefined) {
        known.delete(key);
        throw unreachable(place, 'does not answer', 'ETIMEDOUT');
      }
      known.set(key, second);
      return await dial({ ...to, port: second });
    },
    /** The practice cloud accepts connections even for a dead machine, so only data from the node counts as an answer. */
    async probe(address, signal) {
      try {
        const stream = await dialer.connect(address, SSH_PORT, signal);
        try {
          await once(stream, 'data', { signal });
          return true;
        } finally {
          stream.destroy();
        }
      } catch (error) {
        signal.throwIfAborted();
        return isRefused(error);
      }
    },
    async locate(address, port, signal = new AbortController().signal) {
      const local = await findPort(await deps.open(), { address, port }, signal);
      if (local === undefined) {
        throw unreachable(`${address} port ${port}`, 'does not answer', 'ETIMEDOUT');
      }
      return { host: '127.0.0.1', port: local };
    },
  };
  return dialer;
}

/** Undefined: no port of this computer leads there. Asks for one port only, because the practice cloud opens what it lists. */
async function findPort(
  practice: PracticeAddress,
  { address, port }: { readonly address: string; readonly port: number },
  signal: AbortSignal,
): Promise<number | undefined> {
  const path = `/practice/nodes?address=${encodeURIComponent(address)}&port=${port}`;
  const { status, body } = await call(practice, { path }, signal);
  if (status === 400) {
    return undefined; // The practice cloud never opens this port.
  }
  if (status !== 200 || body === undefined) {
    throw unexpected(path, status);
  }
  const { nodes } = v.parse(NodesReply, body);
  // An address may have been reused. Only its current droplet is listed.
  return nodes.find(({ publicAddress }) => publicAddress === address)?.ports[String(port)];
}
