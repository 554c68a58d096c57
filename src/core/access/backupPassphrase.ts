/** Another computer can change the passphrase of the backups. So the cluster decides, and this computer keeps a copy for when it is lost. */
import { messageOf } from '../model/errors';
import { backupPassphraseSecret, backupPassphraseTimeSecret } from '../model/cluster/secretKeys';
import { timeLimit } from '../model/timeLimit';
import type { OperatorParts } from '../operations/operatorParts';
import type { SecretStore } from '../ports/host';

/** The passphrase is most needed when the nodes are gone, and each of them would take its time to fail. */
const ASK_MS = 20_000;

export interface FoundPassphrase {
  readonly passphrase: string;
  /** False: the cluster did not answer or has old agents, so it may use another one by now. */
  readonly isConfirmed: boolean;
  /** This computer had another one until now. */
  readonly hasChanged: boolean;
}

/** `knownAt` is when the cluster was known to use it. */
export async function storePassphrase(
  secrets: SecretStore,
  clusterId: string,
  passphrase: string,
  knownAt = Date.now(),
): Promise<void> {
  await secrets.store(backupPassphraseSecret(clusterId), passphrase);
  await secrets.store(backupPassphraseTimeSecret(clusterId), `${knownAt}`);
}

/** Keeps the more recent of the two copies. Release 0.3.0 stored no time. */
export async function importPassphrase(
  secrets: SecretStore,
  clusterId: string,
  passphrase: string,
  knownAt: number | undefined,
): Promise<void> {
  const isAbsent = (await secrets.get(backupPassphraseSecret(clusterId))) === undefined;
  const hereAt = Number((await secrets.get(backupPassphraseTimeSecret(clusterId))) ?? 0);
  if (knownAt !== undefined && (isAbsent || knownAt > hereAt))
    await storePassphrase(secrets, clusterId, passphrase, knownAt);
  else if (isAbsent) await secrets.store(backupPassphraseSecret(clusterId), passphrase);
}

/** After Stop Backups, it is the last one that this computer knew. Undefined if neither has one. */
export async function findPassphrase(
  { deps, runner }: Pick<OperatorParts, 'deps' | 'runner'>,
  clusterId: string,
  signal?: AbortSignal,
): Promise<FoundPassphrase | undefined> {
  const ask = async () => {
    const run = await runner.open(clusterId, AbortSignal.any([timeLimit(ASK_MS), ...(signal ? [signal] : [])]));
    return run.journal.data.isFormed === true ? await run.platform.databases?.backups.readPassphrase(run) : undefined;
  };
  const answer = await ask().catch((error: unknown) => {
    signal?.throwIfAborted();
    deps.log.debug(`${clusterId} did not tell the passphrase of its backups: ${messageOf(error)}`);
  });
  const here = await deps.secrets.get(backupPassphraseSecret(clusterId));
  const isConfirmed = answer?.isCurrent === true;
  const passphrase = answer?.passphrase ?? here;
  // A node without quorum may have missed a change, so its answer replaces nothing.
  if (answer?.passphrase !== undefined && (isConfirmed || here === undefined))
    await storePassphrase(deps.secrets, clusterId, answer.passphrase, isConfirmed ? Date.now() : 0);
  if (passphrase === undefined) return undefined;
  return { passphrase, isConfirmed, hasChanged: here !== undefined && here !== passphrase };
}
