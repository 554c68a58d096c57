/** The SSH keys of the computers that manage the cluster, in its record. */
import { LAST_KEY } from '../../core/model/cluster/access';
import { parsePublicKey } from '../../core/model/publicKey';
import type { Input, Result } from '../../protocol';
import type { Agent, Handlers } from '../apps/agent';
import { updateShared, endLease, readRoster, renewLease, storeRoster, takeLease, type Access } from './roster';
import { AgentError, messageOf } from '../errors';

const MAX_KEYS = 50;
/** A node that is off while more keys than this are revoked would keep the first of them. */
const MAX_REVOKED = 500;

type Keys = Promise<Result<'addAccessKey'>>;

/** `by` is the caller's own key. Of two computers that revoke each other at once, the second is refused. */
async function change({ view }: Agent, by: string, edit: (access: Access) => Access): Keys {
  const { access } = await updateShared((record) => {
    const old = record.access ?? { keys: [], revoked: [] };
    if (old.revoked.includes(by))
      throw new AgentError('invalidInput', "This computer's key was revoked. Run Import Access with a new file.");
    const changed = edit(old);
    return changed === old ? record : { ...record, access: changed };
  });
  view.hints.announce();
  return { keys: access?.keys ?? [] };
}

export async function addAccessKey(agent: Agent, { line, name, kind, by }: Input<'addAccessKey'>): Keys {
  let fingerprint: string;
  try {
    ({ fingerprint } = parsePublicKey(line));
  } catch (error) {
    throw new AgentError('invalidInput', messageOf(error));
  }
  return await change(agent, by, (access) => {
    const { keys, revoked } = access;
    if (keys.some((key) => key.fingerprint === fingerprint)) return access;
    if (revoked.includes(fingerprint)) throw new AgentError('invalidInput', 'This key was revoked. Use a new one.');
    if (keys.length >= MAX_KEYS)
      throw new AgentError('invalidInput', `The cluster has ${MAX_KEYS} keys, which is the limit. Revoke one first.`);
    return { ...access, keys: [...keys, { line, fingerprint, name, kind, addedAt: Date.now(), addedBy: by }] };
  });
}

export const revokeAccessKey = (agent: Agent, { fingerprint, by }: Input<'revokeAccessKey'>): Keys =>
  change(agent, by, (access) => {
    const keys = access.keys.filter((key) => key.fingerprint !== fingerprint);
    if (keys.length === access.keys.length) return access;
    if (keys.length === 0) throw new AgentError('invalidInput', LAST_KEY);
    return { ...access, keys, revoked: [...access.revoked, fingerprint].slice(-MAX_REVOKED) };
  });

export const ACCESS_HANDLERS = {
  readRoster,
  storeRoster: (agent, _, input) => storeRoster(agent, input),
  takeLease: (agent, _, input) => takeLease(agent, input),
  renewLease: (agent, _, { id }) => renewLease(agent, id),
  endLease: (_agent, _stream, { id }) => endLease(id),
  addAccessKey: (agent, _, input) => addAccessKey(agent, input),
  revokeAccessKey: (agent, _, input) => revokeAccessKey(agent, input),
} satisfies Partial<Handlers>;
