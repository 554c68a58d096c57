import { ClusterError } from '../model/errors';
import type { Account } from '../model/machines/cloud';
import { clusterTag } from '../model/cluster/cluster';
import type { Journal } from '../model/cluster/journal';
import type { Provider } from '../ports/provider';

/** The owner of a cluster according to its journal. */
export type Owner = Pick<Journal, 'accountUuid' | 'teamUuid'>;

/**
 * Machines belong to the token's team, not to the user. `unknown`: the journal or the API names no team, and a user may
 * have several. Then the token is right only if it shows a resource of the cluster.
 */
export function compareOwner(owner: Owner, { uuid, team }: Account): 'same' | 'another' | 'unknown' {
  if (owner.teamUuid === undefined && team === undefined) {
    return owner.accountUuid === uuid ? 'same' : 'another';
  }
  if (owner.teamUuid === undefined || team === undefined) {
    return 'unknown';
  }
  return owner.teamUuid === team.uuid ? 'same' : 'another';
}

/** The owner to store in the journal. */
export const ownerOf = ({ uuid, team }: Account): { accountUuid: string; teamUuid?: string } => ({
  accountUuid: uuid,
  ...(team === undefined ? {} : { teamUuid: team.uuid }),
});

/** `the account ann@example.com in the team Blue`; without the team where the API names none. */
export const ownerName = ({ email, team }: Account): string =>
  `the account ${email}${team === undefined ? '' : ` in the team ${team.name}`}`;

/** The word for the owner in a message. */
const ownerKind = ({ team }: Account): 'team' | 'account' => (team === undefined ? 'account' : 'team');

/**
 * The error for a token that does not belong to the owner of a cluster. `cause` replaces the first sentence when the owner is not
 * certain; `consequence` says what that means for the cluster. `file` is the journal, which the user may delete if the owner is gone.
 */
export function wrongOwner(
  clusterName: string,
  account: Account,
  { cause, consequence, file }: { readonly cause?: string; readonly consequence?: string; readonly file?: string } = {},
): ClusterError {
  const kind = ownerKind(account);
  const sentences = [
    cause ?? `Cluster ${clusterName} belongs to another ${kind}.`,
    `The stored token is for ${ownerName(account)}.`,
    consequence,
    `Set the token of the ${kind} that owns the cluster.`,
    file === undefined ? undefined : `If that ${kind} no longer exists, delete the file ${file}.`,
  ];
  return new ClusterError(sentences.filter((sentence) => sentence !== undefined).join(' '), {
    code: 'wrongAccount',
    remedy: 'setToken',
  });
}

/**
 * In another Docker engine, the containers of a cluster would look deleted, and new ones would be created there. `file` is the journal.
 * @throws ClusterError wrongAccount
 */
export async function ensureSameEngine(
  { computer }: Pick<Provider, 'computer'>,
  { id, accountUuid, file }: Owner & { readonly id: string; readonly file?: string },
  signal: AbortSignal,
): Promise<void> {
  if (computer === undefined || (await computer.has(clusterTag(id), signal))) return;
  if ((await computer.check(0, signal)).id === accountUuid) return;
  const ifGone = file === undefined ? 'run Destroy Cluster' : `delete the file ${file}`;
  throw new ClusterError(
    `This cluster was created in another Docker engine. Nothing was changed. Switch to it with "docker context use", ` +
      `then try again. If that engine was reset or removed, ${ifGone}.`,
    { code: 'wrongAccount', remedy: 'showLog' },
  );
}
