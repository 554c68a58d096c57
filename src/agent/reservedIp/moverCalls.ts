import type { Agent, Handlers } from '../apps/agent';
import { removeMover, storeMover, updateMover } from '../cluster/moverRecord';
import { patiently } from '../docker/api';
import { AgentError, messageOf } from '../errors';
import type { Input } from '../../protocol';
import { reservedIpApi } from './reservedIpApi';

/** `status` shows the change at once. */
async function change({ view }: Agent, write: () => Promise<unknown>): Promise<void> {
  await patiently(write, AbortSignal.timeout(20_000));
  await view.refresh();
}

async function giveAddressToken(agent: Agent, settings: Input<'giveAddressToken'>): Promise<void> {
  await reservedIpApi.read(settings).catch((error: unknown) => {
    throw new AgentError('failed', `${messageOf(error)}. The token was not given to the cluster.`);
  });
  await change(agent, () => storeMover(settings));
}

const withdrawAddressToken = (agent: Agent): Promise<void> => change(agent, removeMover);

const setDroplets = (agent: Agent, { ip, droplets }: Input<'setDroplets'>): Promise<void> =>
  change(agent, () => updateMover((mover) => ({ ...mover, ip, droplets })));

export const RESERVED_IP_HANDLERS = {
  giveAddressToken: (agent, _, input) => giveAddressToken(agent, input),
  withdrawAddressToken,
  setDroplets: (agent, _, input) => setDroplets(agent, input),
} satisfies Partial<Handlers>;
