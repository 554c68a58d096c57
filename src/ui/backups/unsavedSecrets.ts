/** The plan generates secrets such as APP_KEY, which the user has never seen. Destroying their app may delete the only copy. */
import { hasAbility } from '../../core/model/cluster/abilities';
import { hasPlatform, type AppDetails } from '../../core/model/cluster/apps';
import { isSecretName } from '../../core/model/apps/buildVariables';
import { joinNames } from '../../core/model/format';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { timeLimit } from '../../core/model/timeLimit';
import type { Operator } from '../../core/operator';
import { withProgress } from '../progress';

/** A cluster whose nodes don't answer must be destroyed without a long wait. */
const READ_MS = 15_000;
const SHOWN_SECRETS = 30;
const ADVICE = 'If an app has encrypted data, it needs its keys to read it.';

const isInBackup = ({ backups }: ClusterSnapshot, { releases }: AppDetails): boolean =>
  backups?.includesApps === true && (releases[0]?.createdAt ?? 0) <= backups.lastAt;

/** The cluster does not note which values were generated, so this gives all secrets, by app. */
async function findUnsaved(core: Operator, cluster: ClusterSnapshot, only: string | undefined, signal: AbortSignal) {
  const apps = only === undefined ? (await core.apps.list(cluster.id, signal)).map(({ id }) => id) : [only];
  const unsaved = new Map<string, string[]>();
  for (const app of apps) {
    const details = await core.apps.readDetails(cluster.id, app, signal);
    const names = details.configNames.filter(isSecretName);
    if (names.length > 0 && !isInBackup(cluster, details)) unsaved.set(app, names);
  }
  return unsaved;
}

/** For one app, or for all. Gives sentences that end with a space, or an empty text if a backup has all secrets. */
export async function warnOfSecrets(core: Operator, cluster: ClusterSnapshot, app?: string): Promise<string> {
  if (!hasAbility(cluster, 'databases') || (app === undefined && !hasPlatform(cluster))) return '';
  const hasBackups = cluster.backups?.includesApps === true;
  const unsaved = await withProgress(`Looking for secrets on ${cluster.name}`, async ({ signal }) => {
    const limited = AbortSignal.any([signal, timeLimit(READ_MS)]);
    const found = await findUnsaved(core, cluster, app, limited).catch(() => undefined);
    signal.throwIfAborted();
    return found;
  });
  if (unsaved === undefined) return hasBackups ? '' : `No backup has generated secrets such as APP_KEY. ${ADVICE} `;
  if (unsaved.size === 0) return '';

  const names = [...new Set([...unsaved.values()].flat())].sort();
  const secrets = `secrets of ${joinNames([...unsaved.keys()])}: ${joinNames(names, SHOWN_SECRETS)}`;
  return hasBackups
    ? `The last backup is older than the last release, so it may lack these ${secrets}. ${ADVICE} To keep them, first run Back Up Now. `
    : `No backup has these ${secrets}. Those that were generated exist nowhere else. ${ADVICE} To keep them, first run "deis config:export" in a terminal, or env with Run Command in App, and save the output. `;
}
