import * as v from 'valibot';
import type { OperatorParts } from '../operations/operatorParts';
import { readMemberStatus } from '../provision/memberStatus';
import { compareOwner, wrongOwner } from '../provision/owner';
import { computerNameProblem, toComputerName } from '../model/cluster/access';
import { ClusterError, ignoring, invalidInput, messageOf } from '../model/errors';
import { journalSchema, type Journal } from '../model/cluster/journal';
import { fromStoredNames, toStoredNames } from '../model/cluster/storedNames';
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
} from '../model/cluster/secretKeys';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { isPublic, createsMachines, needsToken } from '../model/machines/providers';
import { clusterName } from '../model/cluster/names';
import { parseJson } from '../parse/reply';
import { damaged, decryptAccess, encryptAccess, readAccessFile } from './accessFile';
import { findPassphrase, importPassphrase } from './backupPassphrase';
import { findAccepting, issueKey, switchToNewKey } from './ownKeys';
import { computerNameOf, defaultComputerName } from '../ssh/keys/computerName';
import type { PlatformRun } from '../ports/platform';
import { billedFor } from '../account/billed';
import { mergeRecords } from '../operations/mergeRecords';
import { readListedKeys } from '../operations/listedKeys';
import { rosterStoreOf } from '../operations/reconcile';
import { checksumOf } from '../operations/sharedFields';
import { isClaimed } from '../servers/checkServers';

/** Moves access to another computer: the cluster's journal and keys, encrypted. The token is not included. */
export interface AccessOperations {
  /** Rejects for a cluster that exists only on this computer, and if the private key is missing. */
  ensureExportable(clusterId: string): Promise<void>;
  /** Resolves with the text of the file, which has a key of its own if the cluster can add one. Rejects like `ensureExportable`. */
  export(clusterId: string, passphrase: string, signal?: AbortSignal): Promise<string>;
  /** Reads the cluster id from a file. @throws ClusterError invalidInput if the file is damaged or not an access file */
  clusterOf(text: string): string;
  /** The name to suggest for this computer's key. Undefined if the cluster has one key for all. @throws ClusterError wrongPassphrase */
  suggestName(text: string, passphrase: string): Promise<string | undefined>;
  /**
   * Imports a cluster, or updates its records if it is already on this computer. Rejects with wrongPassphrase, invalidInput
   * (also if the records here are newer), wrongAccount, or locked while another operation runs. Stores nothing if it rejects.
   * This computer gets a key of its own with the given `name`. If the cluster can't add one, it uses the file's key.
   */
  import(text: string, passphrase: string, signal?: AbortSignal, name?: string): Promise<ClusterSnapshot>;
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
  parts: Pick<OperatorParts, 'deps' | 'clusterStore' | 'operations' | 'runner' | 'snapshotOf' | 'changed'>,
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
      journal: toStoredNames({ ...journal, leaseId: undefined, accessKeys: undefined }),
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
      const text = await locked(clusterId, signal, async () => {
        await findPassphrase(parts, clusterId, signal);
        const content = await collect(clusterId);
        const key = await issueFileKey(await parts.runner.open(clusterId, signal));
        if (key !== undefined) content.secrets[privateKeySecret(clusterId)] = key;
        return await encryptAccess(clusterId, JSON.stringify(content), passphrase);
      });
      await parts.runner.catchUp(clusterId, signal);
      parts.changed();
      return text;
    },

    clusterOf: (text) => readAccessFile(text).cluster,

    async suggestName(text, passphrase) {
      const { journal } = readContent(await decryptAccess(readAccessFile(text), passphrase));
      return hasOwnKeys(journal) ? computerNameOf(clusterStore.get(journal.id) ?? journal) : undefined;
    },

    async import(text, passphrase, signal = new AbortController().signal, name = defaultComputerName()) {
      const problem = computerNameProblem(name);
      if (problem !== undefined) throw invalidInput(problem);
      const file = readAccessFile(text);
      const { journal, secrets, backupPassphrase, backupPassphraseAt } = readContent(
        await decryptAccess(file, passphrase),
      );
      await locked(journal.id, signal, async () => {
        await refuseOtherTeam(journal, signal);
        // The import replaces a damaged journal.
        const here = await clusterStore.folder.read(journal.id).catch(ignoring('notFound', 'journalDamaged'));
        const records = here === undefined ? asOldestRevision(journal) : await merge(here, journal, signal);
        signal.throwIfAborted();
        // The keys are stored first: without them the nodes of the journal could not be reached.
        for (const [key, secret] of Object.entries(secrets)) {
          if (!(await isNewerHere(key, journal))) await deps.secrets.store(key, secret);
        }
        if (backupPassphrase !== undefined)
          await importPassphrase(deps.secrets, journal.id, backupPassphrase, backupPassphraseAt);
        // The import may change this computer's key.
        await clusterStore.create({ ...records, accessKeys: undefined });
      });
      const fileKey = secrets[privateKeySecret(journal.id)];
      if (hasOwnKeys(journal) && fileKey !== undefined) await takeOwnKey(journal.id, fileKey, name.trim(), signal);
      await parts.runner.catchUp(journal.id, signal);
      await replaceRejectedLogin(journal.id, secrets[adminSecret(journal.id)], signal);
      await findPassphrase(parts, journal.id, signal);
      onImport(journal.id);
      await deps.observer.refresh(journal.id);
      return parts.snapshotOf(journal.id);
    },
  };

  function hasOwnKeys({ spec, isFormed }: Journal): boolean {
    return isFormed === true && deps.platformOf(spec).roster !== undefined;
  }

  async function merge(here: Journal, file: Journal, signal: AbortSignal): Promise<Journal> {
    // The cluster has told this computer at least as much as it had told the other one.
    const isKnown = (here.agreed?.revision ?? 0) >= Math.max(1, file.agreed?.revision ?? 0);
    if (isKnown && here.createdAt === file.createdAt) return here;
    return await mergeRecords(here, file, {
      exists: (id) => (createsMachines(here.spec) ? hasMachine(file, id, signal) : hasServer([here, file], id, signal)),
      isHereComplete: () => hasAllMembers(file.id, signal),
    });
  }

  /** A computer keeps a key of its own that works, so that an old or revoked file can't lock it out. */
  async function takeOwnKey(clusterId: string, fileKey: string, name: string, signal: AbortSignal): Promise<void> {
    const own = await deps.secrets.get(privateKeySecret(clusterId));
    const hasOther = own !== undefined && own !== fileKey;
    const before = await parts.runner.open(clusterId, signal);
    const isWorking = hasOther && (await findAccepting(before, own)).length > 0;
    if (hasOther && !isWorking) {
      if ((await findAccepting(before, fileKey)).length === 0) return;
      await deps.secrets.store(privateKeySecret(clusterId), fileKey);
    }
    // The new key must be tried on the nodes of today.
    await parts.runner.catchUp(clusterId, signal);
    const { accessKeys = [] } = clusterStore.get(clusterId) ?? {};
    if (isWorking && accessKeys.some(({ isOwn, kind }) => isOwn && kind === 'computer')) return;
    await locked(clusterId, signal, async () => {
      const run = await parts.runner.open(clusterId, signal);
      const store = rosterStoreOf(run);
      if ((await store?.read(run))?.isCurrent === true && store !== undefined) await switchToNewKey(run, store, name);
    }).catch((error: unknown) => {
      signal.throwIfAborted();
      deps.log.warn(`${clusterId}: This computer uses the key of the access file. ${messageOf(error)}`);
    });
  }

  /** These may be newer than the file's. The other entries of `secrets` never change. */
  async function isNewerHere(key: string, journal: Journal): Promise<boolean> {
    const mayChange = [adminSecret, pushKeySecret, ...(hasOwnKeys(journal) ? [privateKeySecret] : [])];
    return mayChange.some((keyOf) => key === keyOf(journal.id)) && (await deps.secrets.get(key)) !== undefined;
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

/** Undefined: the file gets this computer's key. An export must work while the cluster is in trouble, when it is needed most. */
async function issueFileKey(run: PlatformRun): Promise<string | undefined> {
  const store = rosterStoreOf(run);
  try {
    const view = await store?.read(run);
    if (store === undefined || view?.isCurrent !== true) return undefined;
    const computer = computerNameOf(run.journal.data);
    const { accessKeys = [] } = (await readListedKeys(run, store, view)) ?? run.journal.data;
    // On the user's servers, the file would otherwise have the last key, which can't be revoked.
    if (!accessKeys.some(({ isOwn }) => isOwn)) await switchToNewKey(run, store, computer);
    return await issueKey(run, store, { name: toComputerName(`Access file from ${computer}`), kind: 'file' });
  } catch (error) {
    run.signal.throwIfAborted();
    run.log.warn(`${run.clusterId}: The access file gets this computer's key. ${messageOf(error)}`);
    return undefined;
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
