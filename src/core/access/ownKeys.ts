/** Gives computers and access files keys of their own. No key is used before the nodes have shown that they accept it. */
import type { AccessKey } from '../model/cluster/access';
import { ClusterError } from '../model/errors';
import { joinNames } from '../model/format';
import { privateKeySecret } from '../model/cluster/secretKeys';
import { publicKeyOf } from '../operations/listedKeys';
import { waitFor } from '../steps/poll';
import type { RosterStore } from '../ports/access';
import type { Run } from '../ports/step';
import { generatePrivateKey, readPrivateKey } from '../ssh/keys/privateKey';
import { connectTo, endpointOf, nodesInScope, onEachNode } from '../ssh/nodes';

const APPLY_MS = 20_000;

export const ownFingerprint = async (run: Run): Promise<string> => publicKeyOf(await readPrivateKey(run)).fingerprint;

export interface Spread {
  /** Nodes that this computer can't log in to. They follow when they are back. */
  readonly down: readonly string[];
  /** Nodes that answer, but have not followed. */
  readonly late: readonly string[];
}

/** Waits until the keys that each node accepts, as fingerprints, fulfil the condition. */
export async function waitForNodes(
  run: Run,
  store: RosterStore,
  holds: (keys: readonly string[]) => boolean,
): Promise<Spread> {
  const outcomes = await onEachNode(run, (node) => {
    const hasFollowed = async (): Promise<boolean> => {
      const keys = await store.readAppliedKeys(node, run.signal);
      return keys !== undefined && holds(keys);
    };
    return waitFor(run, hasFollowed, { timeoutMs: APPLY_MS, maxWaitMs: 1_000, message: '' }).then(
      () => true,
      () => false,
    );
  });
  return {
    down: outcomes.flatMap((outcome) => ('error' in outcome ? outcome.name : [])),
    late: outcomes.flatMap((outcome) => ('value' in outcome && !outcome.value ? outcome.name : [])),
  };
}

/** Tries each node once, because sshd blocks an address after a few failed logins. */
export async function findAccepting(run: Run, pem: string): Promise<string[]> {
  // Under another id, the shared connections to the nodes stay open.
  const clusterId = `${run.clusterId}.trial`;
  const results = await Promise.allSettled(
    nodesInScope(run).map(async ({ name }) => {
      const endpoint = await endpointOf(run, name);
      (await connectTo(run, { ...endpoint, clusterId, privateKey: pem, isTrial: true })).dispose();
      run.provider.nodes.forget(clusterId, name);
      return name;
    }),
  );
  run.signal.throwIfAborted();
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
}

/** Resolves with a new private key that every node accepts to which this computer can log in. */
export async function issueKey(run: Run, store: RosterStore, label: Pick<AccessKey, 'name' | 'kind'>): Promise<string> {
  const [pem, by] = await Promise.all([generatePrivateKey(), ownFingerprint(run)]);
  const { line, fingerprint } = publicKeyOf(pem);
  try {
    await store.addKey(run, { ...label, line, by });
    const { down } = await waitForNodes(run, store, (keys) => keys.includes(fingerprint));
    const scope = run.journal.data.nodes.map(({ name }) => name).filter((name) => !down.includes(name));
    const accepting = await findAccepting({ ...run, scope }, pem);
    const refusing = scope.filter((name) => !accepting.includes(name));
    if (refusing.length === 0 && accepting.length > 0) return pem;
    throw new ClusterError(`The new key does not work on ${joinNames(refusing) || 'any node'}. Run Repair Cluster.`, {
      code: 'sshAuthFailed',
      remedy: 'repairCluster',
    });
  } catch (error) {
    // A key that stays in the list does no harm, because its private half is not kept.
    await store.revokeKey({ ...run, signal: AbortSignal.timeout(APPLY_MS) }, fingerprint, by).catch(() => undefined);
    throw error;
  }
}

/** The old key stays valid, so an interruption at any point leaves this computer with a key that works. */
export async function switchToNewKey(run: Run, store: RosterStore, name: string): Promise<void> {
  await run.secrets.store(privateKeySecret(run.clusterId), await issueKey(run, store, { name, kind: 'computer' }));
}
