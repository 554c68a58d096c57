import { lookup } from 'node:dns/promises';
import { ClusterError } from '../../core/model/errors';
import { nodeCode } from '../net/dialer';

/** Resolves a name like a browser on this computer does, with its hosts file. */
export async function resolveOnSystem(name: string): Promise<readonly string[]> {
  try {
    return (await lookup(name, { all: true })).map(({ address }) => address);
  } catch (error) {
    const code = nodeCode(error);
    if (code === 'ENOTFOUND' || code === 'ENODATA') return [];
    throw new ClusterError(`This computer can't resolve names now (${code}). Check the network, then try again.`, {
      code: 'cloudUnavailable',
    });
  }
}
