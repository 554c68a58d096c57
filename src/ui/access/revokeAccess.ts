import { NO_KEYS, type ListedKey } from '../../core/model/cluster/access';
import { invalidInput } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import { isOnServers, isPublic, vendorWord } from '../../core/model/machines/providers';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { clusterCommand } from '../calls/frames';
import { choose, confirm, showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { describeAccessKey } from '../words';

/** Removes the key of a computer or of an access file from all nodes. */
export const revokeAccess = clusterCommand(
  {
    question: 'To which cluster do you want to revoke access?',
    cluster: isPublic,
    none: 'No cluster can be reached from other computers.',
    allow: ['key'],
    confirms: 'Revoking a key',
  },
  async ({ core, cluster }, call, { log }) => {
    const { id, name } = cluster;
    const { keys } = core;
    let wanted = call.by === 'apiCaller' ? call.args.string('key') : undefined;
    if (call.by === 'user') {
      const all = await withProgress('Reading the keys', ({ signal }) => keys.list(id, signal));
      if (all.length === 0) throw invalidInput(NO_KEYS);
      const key = all.find(({ fingerprint }) => fingerprint === call.target?.accessKey) ?? (await chooseKey(all));
      // The last key is refused without a question.
      if (key === undefined || (all.length > 1 && !(await isConfirmed(cluster, key, all)))) return undefined;
      wanted = key.fingerprint;
    }
    const result = await withProgress('Revoking the key', (context) => keys.revoke(id, wanted ?? '', context));
    log.info(`Revoked a key of ${id}`);
    if (call.by === 'apiCaller') return result;
    const { down, late } = result;
    const later =
      down.length === 0 ? '' : ` ${joinNames(down)} did not answer, and will remove it after rejoining the cluster.`;
    if (late.length === 0) void showInfo(`Revoked the key on ${name}.${later}`);
    else
      void showWarning(
        `The key is revoked, but may still work on ${joinNames(late)}. Run Repair Cluster.${later}`,
        'OK',
      );
    return undefined;
  },
);

async function chooseKey(keys: readonly ListedKey[]): Promise<ListedKey | undefined> {
  const items = keys.map((key) => ({
    key,
    label: key.name,
    description: describeAccessKey(key),
    detail: key.fingerprint,
  }));
  return (await choose(items, { title: 'Which key do you want to revoke?' }))?.key;
}

function isConfirmed(cluster: ClusterSnapshot, key: ListedKey, all: readonly ListedKey[]): Promise<boolean> {
  const source = key.kind === 'computer' ? all.find(({ fingerprint }) => fingerprint === key.addedBy) : undefined;
  const added = all
    .filter((other) => other !== key && other.addedBy === key.fingerprint)
    .map(({ name }) => `"${name}"`);
  const other = isOnServers(cluster) ? 'a personal SSH key for the servers' : `a ${vendorWord(cluster)} token`;
  const paragraphs = [
    `The key is removed from all nodes of ${cluster.name}, and its open connections end.`,
    key.isOwn && 'This computer uses that key, and gets a new one first.',
    key.kind === 'original' && 'Access files from version 0.3.0 and earlier contain this key, and stop working.',
    source && `The access file that this computer has imported keeps working until you also revoke "${source.name}".`,
    added.length > 0 && `These keys were added with it, and stay valid: ${joinNames(added)}.`,
    "Anyone who had this key was root on the nodes, and may still know the apps' configuration and data, the passwords of their databases, " +
      'the passphrase of the backups, the keys of your buckets, the addresses for alerts, the private keys of certificates and the reserved IP token. ' +
      `They may also have a git key or ${other}. Change or remove these if you no longer trust that person.`,
  ];
  return confirm(`Revoke the key "${key.name}"?`, paragraphs.filter(Boolean).join('\n\n'), 'Revoke Key');
}
