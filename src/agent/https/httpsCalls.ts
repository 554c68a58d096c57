import type { Peers } from '../cluster/peers';
import { readState } from '../cluster/records';
import type { Input } from '../protocol';
import { waitForRouters } from '../routing/waitForRouters';
import { storeAccount, storeOff } from './store';
import { newAccountKey, register, thumbprintOf } from './uacme';

export async function enableHttps(
  peers: Peers,
  { directory, email }: Input<'enableHttps'>,
  signal: AbortSignal,
): Promise<void> {
  // One key serves every authority, so the routers' answer to a challenge never changes.
  const key = (await readState()).https?.key ?? newAccountKey();
  await register({ directory, key }, email, signal);
  const [thumbprint, time] = [thumbprintOf(key), Date.now()];
  await storeAccount({ kind: 'https', directory, key, thumbprint, acceptedAt: time, onSince: time });
  await waitForRouters(peers, '', ({ hasHttps }) => hasHttps === true);
}

export async function disableHttps(peers: Peers): Promise<void> {
  await storeOff();
  await waitForRouters(peers, '', ({ hasHttps }) => hasHttps !== true);
}
