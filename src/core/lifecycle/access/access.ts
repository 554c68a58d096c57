import * as v from 'valibot';
import type { OperatorParts } from '../../operations/operatorParts';
import { readMemberStatus } from '../../provision/memberStatus';
import { compareOwner, wrongOwner } from '../../provision/owner';
import { ClusterError, ignoring, invalidInput } from '../../model/errors';
import { journalSchema, type Journal } from '../../model/journal';
import { fromStoredNames, toStoredNames } from '../../model/storedNames';
import {
  adminSecret,
  backupPassphraseSecret,
  backupPassphraseTimeSecret,
  clusterSecrets,
  keyPassphrasesSecret,
  privateKeySecret,
  pushKeySecret,
  registryLoginsSecret,
  tokenSecret,
} from '../../model/secretKeys';
import type { ClusterSnapshot } from '../../model/snapshot';
import { isPublic, createsMachines, needsToken } from '../../model/providers';
import { clusterName } from '../../model/names';
import { parseJson } from '../../parse/reply';
import { damaged, decryptAccess, encryptAccess, readAccessFile } from './accessFile';
import { findPassphrase, importPassphrase } from './backupPassphrase';
import { billedFor } from './billed';
import { mergeRecords } from '../../operations/mergeRecords';
import { checksumOf } from '../../operations/sharedFields';
import { isClaimed } from '../../provision/ownServers/checkServers';

/** Moves access to another computer: the cluster's journal and keys, encrypted. The token is not included. */
export interface AccessOperations {
  /** Rejects for a cluster that exists only on this computer, and if the private key is missing. */
  ensureExportable(clusterId: string): Promise<void>;
  /** Resolves with the text of the file. Rejects like `ensureExportable`. */
  export(clusterId: string, passphrase: string, signal?: AbortSignal): Promise<string>;
  /** Reads the cluster id from a file. @throws ClusterError invalidInput if the file is damaged or not an access file */
  clusterOf(text: string): string;
  /**
   * Imports a cluster, or updates its records if it is already on this computer. Rejects with wrongPassphrase, invalidInput
   * (also if the records here are newer), wrongAccount, or locked while another operation runs. Stores nothing if it rejects.
   */
  import(text: string, passphrase: string, signal?: AbortSignal): Promise<ClusterSnapshot>;
}

const contentSchema = v.object({
  journal: v.pipe(v.unknown(), v.transform(fromStoredNames), journalSchema),
  secrets: v.record(v.string(), v.string()),
  /** It is not in `secrets`, because version 0.2.0 refuses a file with an unknown one. */
  backupPassphrase: v.optional(v.string()),
  backupPassphraseAt: v.optional(v.number()),
});

/** The id is used as a file name. */
const CLUSTER_ID = /^[a-z0-9-]{1,100}$/;

export function createAccess(
  parts: Pick<OperatorParts, 'deps' | 'clusterStore' | 'operations' | 'runner' | 'snapshotOf'>,
  onImport: (clusterId: string) => void,
): AccessOperations {
  const { deps, clusterStore, operations } = parts;

  /** Runs `work` with the cluster locked, so that no unfinished change is exported or imported. */
  const locked = <T>(clusterId: string, signal: AbortSignal, work: () => Promise<T>): Promise<T> =>
    operations.run(clusterId, { activity: 'working', signal }, work);

  const collect = async (clusterId: string): Promise<v.InferInput<typeof contentSchema>> => {
    const journal = await clusterStore.folder.read(clusterId);
    if (!isPublic(journal.spec)) {
      throw invalidInput(`${clusterName(journal)} exists only on this computer, so other computers can't use it.`);
    }
    const secrets: Record<string, string> = {};
    const personal = [registryLoginsSecret(clusterId), keyPassphrasesSecret(clusterId)];
    for (const key of clusterSecrets(clusterId)) {
      const secret = await deps.secrets.get(key);
      if (secret !== undefined && !personal.includes(key)) secrets[key] = secret;
    }
    if (secrets[privateKeySecret(clusterId)] === undefined) {
      throw new ClusterError(
        `The private key of ${clusterName(journal)} is not on this computer. Run Export Access on the computer that created the cluster.`,
        { code: 'secretMissing' },
      );
    }
    const {
      [backupPassphraseSecret(clusterId)]: backupPassphrase,
      [backupPassphraseTimeSecret(clusterId)]: knownAt,
      ...others
    } = secrets;
    const backupPassphraseAt = knownAt === undefined ? undefined : Number(knownAt);
    return {
      journal: toStoredNames({ ...journal, leaseId: undefined }),
      secrets: others,
      backupPassphrase,
      backupPassphraseAt,
    };
  };

  return {
    async ensureExportable(clusterId) {
      await collect(clusterId);
    },

    async export(clusterId, passphrase, signal = new AbortController().signal) {
      await parts.runner.catchUp(clusterId, signal);
      return await locked(clusterId, signal, async () => {
        await findPassphrase(parts, clusterId, signal);
        return await encryptAccess(clusterId, JSON.stringify(await collect(clusterId)), passphrase);
      });
    },

    clusterOf: (text) => readAccessFile(text).cluster,

    async import(text, passphrase, signal = new AbortController().signal) {
      const file = readAccessFile(text);
      const { journal, secrets, backupPassphrase, backupPassphraseAt } = readContent(
        await decryptAccess(file, passphrase),
      );
      await locked(journal.id, signal, async () => {
        await refuseOtherTeam(journal, signal);
        // The import replaces a damaged journal.
        const here = await clusterStore.folder.read(journal.id).catch(ignoring('notFound', 'journalDamaged'));
        const records =
          here === undefined
            ? asOldestRevision(journal)
            : await mergeRecords(here, journal, {
                exists: (id) =>
                  createsMachines(here.spec) ? hasMachine(journal, id, signal) : hasServer([here, journal], id, signal),
                isHereComplete: () => hasAllMembers(journal.id, signal),
              });
        signal.throwIfAborted();
        // The keys are stored first: without them the nodes of the journal could not be reached.
        for (const [key, secret] of Object.entries(secrets)) {
          if (!(await isNewerHere(key, journal.id))) await deps.secrets.store(key, secret);
        }
        if (backupPassphrase !== undefined)
          await importPassphrase(deps.secrets, journal.id, backupPassphrase, backupPassphraseAt);
        await clusterStore.create(records);
      });
      await parts.runner.catchUp(journal.id, signal);
      await replaceRejectedLogin(journal.id, secrets[adminSecret(journal.id)], signal);
      await findPassphrase(parts, journal.id, signal);
      onImport(journal.id);
      await deps.observer.refresh(journal.id);
      return parts.snapshotOf(journal.id);
    },
  };

  /** The administrator's login and the push key can change after the file was saved. The other entries of `secrets` never change. */
  async function isNewerHere(key: string, clusterId: string): Promise<boolean> {
    const mayChange = [adminSecret, pushKeySecret].some((keyOf) => key === keyOf(clusterId));
    return mayChange && (await deps.secrets.get(key)) !== undefined;
  }

  /** If the platform rejects the login that is stored here, that of the file is newer. */
  async function replaceRejectedLogin(
    clusterId: string,
    other: string | undefined,
    signal?: AbortSignal,
  ): Promise<void> {
    const key = adminSecret(clusterId);
    if (other === undefined || other === (await deps.secrets.get(key))) return;
    try {
      const run = await parts.runner.open(clusterId, signal ?? new AbortController().signal);
      await run.platform.apps.list(run);
    } catch (error) {
      signal?.throwIfAborted();
      if (ClusterError.is(error, 'loginRejected')) await deps.secrets.store(key, other);
    }
  }

  async function hasMachine(journal: Journal, id: number, signal?: AbortSignal): Promise<boolean> {
    const { cloud } = await deps.openProvider(journal.spec.provider);
    return (await cloud.getMachine(id, signal)) !== undefined;
  }

  async function hasServer(
    [here, file]: readonly [Journal, Journal],
    id: number,
    signal = new AbortController().signal,
  ): Promise<boolean> {
    const login = [...here.nodes, ...file.nodes].find(({ instanceId }) => instanceId === id)?.login;
    return await isClaimed(await parts.runner.open(here.id, signal), login);
  }

  /** Whether the cluster has a quorum, and the records here name all its members. */
  async function hasAllMembers(clusterId: string, signal = new AbortController().signal): Promise<boolean> {
    const { inQuorum, isJournalOutdated } = await readMemberStatus(await parts.runner.open(clusterId, signal));
    return inQuorum.length > 0 && isJournalOutdated !== true;
  }

  /** Accepts the cluster if there is no token or the account can't be read: each change checks the team again. */
  async function refuseOtherTeam(journal: Journal, signal?: AbortSignal): Promise<void> {
    if (!needsToken(journal.spec) || (await deps.secrets.get(tokenSecret(journal.spec.provider))) === undefined) return;
    const { cloud } = await deps.openProvider(journal.spec.provider);
    const account = await cloud.getAccount?.(signal).catch((error: unknown) => {
      signal?.throwIfAborted();
      deps.log.warn(`Can't check the team of ${journal.id}: ${String(error)}`);
      return undefined;
    });
    if (account === undefined) return;
    const owner = compareOwner(journal, account);
    // If the journal names no team, a visible machine proves that the account is the right one.
    const isOther =
      owner === 'another' ||
      (owner === 'unknown' && (await billedFor(cloud, { id: journal.id, journal }, signal)).machines === 0);
    if (isOther) {
      throw wrongOwner(clusterName(journal), account, { consequence: 'Nothing was imported.' });
    }
  }
}

/** A file from before the cluster had a roster is older than every revision of it. */
const asOldestRevision = (journal: Journal): Journal => ({
  ...journal,
  agreed: journal.agreed ?? { revision: 0, sha256: checksumOf(journal) },
});

/** Checks the decrypted content too: its author could have written anything. */
function readContent(text: string): v.InferOutput<typeof contentSchema> {
  const content = v.safeParse(contentSchema, parseJson(text));
  if (!content.success) {
    throw damaged();
  }
  const { journal, secrets } = content.output;
  const known = clusterSecrets(journal.id);
  if (
    !CLUSTER_ID.test(journal.id) ||
    !isPublic(journal.spec) ||
    Object.keys(secrets).some((key) => !known.includes(key))
  ) {
    throw damaged();
  }
  return content.output;
}
