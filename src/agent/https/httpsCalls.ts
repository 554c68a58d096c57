import { joinNames } from '../../core/model/format';
import type { Handlers } from '../apps/agent';
import type { Peers } from '../cluster/peers';
import { readState, type State } from '../cluster/state';
import { AgentError } from '../errors';
import type { Input } from '../../protocol';
import { waitForRouters } from '../router/waitForRouters';
import { addCertificate, removeCertificate } from './installedCalls';
import { findEndangered } from './schedule';
import { storeAccount, storeOff } from './store';
import { newAccountKey, register, thumbprintOf, readTerms } from './uacme';

const MAX_NAMED = 5;

function refuseReplacing(state: State, directory: string): void {
  const domains = findEndangered(state, directory, Date.now());
  if (domains.length === 0) return;
  const more = domains.length > MAX_NAMED ? [`${domains.length - MAX_NAMED} more`] : [];
  const which = domains.length === 1 ? 'the valid certificate' : `the ${domains.length} valid certificates`;
  throw new AgentError(
    'taken',
    `Changing the certificate authority to ${new URL(directory).host} would replace ${which} of ${joinNames([...domains.slice(0, MAX_NAMED), ...more])}.`,
  );
}

async function enableHttps(
  peers: Peers,
  { directory, email, replaceCertificates, isSetup = false }: Input<'enableHttps'>,
  signal: AbortSignal,
): Promise<void> {
  const state = await readState();
  if (isSetup && state.https !== undefined) return;
  if (replaceCertificates !== true) refuseReplacing(state, directory);
  // One key serves every authority, so the routers' answer to a challenge never changes.
  const key = state.https?.key ?? newAccountKey();
  if (!isSetup) await register({ directory, key }, email, signal);
  const thumbprint = thumbprintOf(key);
  const time = Date.now();
  await storeAccount({ kind: 'https', directory, key, thumbprint, acceptedAt: time, onSince: time });
  await waitForRouters(peers, '', ({ hasHttps }) => hasHttps === true);
}

async function disableHttps(peers: Peers): Promise<void> {
  await storeOff();
  await waitForRouters(peers, '', ({ hasHttps }) => hasHttps !== true);
}

export const HTTPS_HANDLERS = {
  readTerms: async (_, stream, { directory }) => ({ url: await readTerms(directory, stream.signal) }),
  enableHttps: ({ peers }, stream, input) => enableHttps(peers, input, stream.signal),
  disableHttps: ({ peers }) => disableHttps(peers),
  addCertificate: (agent, _, input) => addCertificate(agent, input),
  removeCertificate: (agent, _, input) => removeCertificate(agent, input),
} satisfies Partial<Handlers>;
