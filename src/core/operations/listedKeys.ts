import { ignoring, messageOf } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import { createsMachines } from '../model/machines/providers';
import { parsePublicKey, type PublicKey } from '../model/publicKey';
import type { RosterStore, RosterView } from '../ports/access';
import type { Run } from '../ports/step';
import { computerNameOf } from '../ssh/keys/computerName';
import { describeKey, readPrivateKey } from '../ssh/keys/privateKey';
import { fingerprintOf } from '../ssh/keys/sshFormat';

export const publicKeyOf = (pem: string): PublicKey => parsePublicKey(describeKey(pem).publicLine);

/**
 * The journal's copy of the cluster's keys, if it has changed. This computer's key is added to the list if it is missing there, except on
 * the user's servers: those never had the first key, so older access files must not begin to open them.
 */
export async function readListedKeys(
  run: Run,
  store: RosterStore,
  view: RosterView,
): Promise<Pick<Journal, 'accessKeys'> | undefined> {
  const { data } = run.journal;
  if (!view.isCurrent) return undefined;
  const addsOwn = createsMachines(data.spec);
  // The user's servers are still reached with personal keys if the secret storage is lost.
  const pem = await (addsOwn ? readPrivateKey(run) : readPrivateKey(run).catch(ignoring('secretMissing')));
  const own = pem === undefined ? undefined : publicKeyOf(pem);
  let { keys } = view;
  if (addsOwn && own !== undefined && !keys.some(({ line }) => line === own.line)) {
    const { line, fingerprint: by } = own;
    const kind = fingerprintOf(line) === data.sshKey?.fingerprint ? 'original' : 'computer';
    keys = await store.addKey(run, { line, kind, name: computerNameOf(data), by }).catch((error: unknown) => {
      run.log.warn(`${run.clusterId}: This computer's key was not added to the cluster's list. ${messageOf(error)}`);
      return view.keys;
    });
  }
  const accessKeys = keys.map((key) => ({ ...key, isOwn: key.line === own?.line }));
  return JSON.stringify(accessKeys) === JSON.stringify(data.accessKeys) ? undefined : { accessKeys };
}
