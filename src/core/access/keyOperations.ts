import { LAST_KEY, NO_KEYS, type ListedKey } from '../model/cluster/access';
import { commandFailed, invalidInput, notFound } from '../model/errors';
import { joinNames } from '../model/format';
import type { OperationContext } from '../model/cluster/requests';
import type { OperatorParts } from '../operations/operatorParts';
import { readListedKeys } from '../operations/listedKeys';
import { rosterStoreOf } from '../operations/reconcile';
import type { PlatformRun } from '../ports/platform';
import type { RosterStore } from '../ports/access';
import { ensureQuorum } from '../provision/explain';
import { computerNameOf } from '../ssh/keys/computerName';
import { ownFingerprint, switchToNewKey, waitForNodes, type Spread } from './ownKeys';

export interface Revocation extends Spread {
  /** The keys that are left. */
  readonly keys: readonly ListedKey[];
}

/** The SSH keys that may log in to the nodes: one for each computer, and one for each access file. */
export type KeyOperations = ReturnType<typeof createKeyOperations>;

export function createKeyOperations(parts: OperatorParts) {
  const { clusterStore, operations, runner } = parts;
  return {
    /** As last read. Undefined: the cluster has no such list, or it has never been read. */
    keysOf: (clusterId: string) => clusterStore.get(clusterId)?.accessKeys,
    list: async (clusterId: string, signal: AbortSignal) => (await readKeys(await runner.open(clusterId, signal))).keys,

    /** `key` is a fingerprint or a name. If this computer uses that key, it gets a new one first. */
    async revoke(clusterId: string, wanted: string, context: OperationContext): Promise<Revocation> {
      const { signal } = context;
      await runner.catchUp(clusterId, signal);
      const run = await runner.open(clusterId, signal);
      const { store, keys } = await readKeys(run);
      const { fingerprint, isOwn } = findKey(keys, wanted);
      if (keys.length === 1) throw invalidInput(LAST_KEY);
      if (isOwn) {
        context.report('Giving this computer a new key');
        const name = computerNameOf(run.journal.data);
        await operations.run(clusterId, { activity: 'working', signal }, () => switchToNewKey(run, store, name));
      }
      await store.revokeKey(run, fingerprint, await ownFingerprint(run));
      context.report('Waiting for the nodes');
      const spread = await waitForNodes(run, store, (applied) => !applied.includes(fingerprint));
      await runner.catchUp(clusterId, signal);
      parts.changed();
      const left = clusterStore.get(clusterId)?.accessKeys ?? keys;
      return { ...spread, keys: left.filter((key) => key.fingerprint !== fingerprint) };
    },
  };
}

async function readKeys(run: PlatformRun): Promise<{ store: RosterStore; keys: readonly ListedKey[] }> {
  const store = rosterStoreOf(run);
  if (store === undefined)
    throw invalidInput(
      run.platform.roster === undefined
        ? `${run.platform.title} has one key for all computers.`
        : 'Only a running cluster that other computers can reach has a key for each computer.',
    );
  await ensureQuorum(run);
  const view = await store.read(run);
  if (view === undefined) {
    throw commandFailed(
      'A key for each computer needs a newer agent on every node. Run Repair Cluster.',
      'updateAgents',
    );
  }
  return { store, keys: ((await readListedKeys(run, store, view)) ?? run.journal.data).accessKeys ?? [] };
}

function findKey(keys: readonly ListedKey[], wanted: string): ListedKey {
  const [key, other] = keys.filter(({ name, fingerprint }) => [name, fingerprint].includes(wanted));
  if (key !== undefined && other === undefined) return key;
  if (keys.length === 0) throw invalidInput(NO_KEYS);
  const all = joinNames(keys.map(({ name, fingerprint }) => `${name} (${fingerprint})`));
  throw key === undefined
    ? notFound(`The cluster has no such key. Its keys: ${all}.`, 'refresh')
    : invalidInput(`Several keys have that name. Give the fingerprint: ${all}.`);
}
