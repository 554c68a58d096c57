import { describeKey, readPrivateKey } from '../ssh/keys/privateKey';
import { fingerprintOf } from '../ssh/keys/sshFormat';
import type { SshKey } from '../model/machines/cloud';
import { ClusterError } from '../model/errors';
import { sshKeyName } from '../model/cluster/names';
import { vendorWord } from '../model/machines/providers';
import { partOf } from '../ports/cloud';
import { record, type Run, type Step } from '../ports/step';
import { effect, ensureSameAccount } from './account';
import { findKey, isAboutNewKey } from './newKey';

/** Uploads the public key, which the account must have before machines are created with it. */
export const sshKeyStep: Step = {
  id: 'sshKey',
  title: 'Upload the SSH key',
  needs: 'sshKeys',

  async observe(run) {
    if (isRevoked(run)) return false;
    const { fingerprint } = await chooseKey(run);
    const key = await findKey(run, fingerprint);
    if (key === undefined) {
      return false;
    }
    await adopt(run, key);
    return true;
  },

  async apply(run) {
    if (isRevoked(run)) {
      await dropRegisteredKey(run);
      if (await sshKeyStep.observe(run)) return;
    }
    const { fingerprint, publicLine } = await chooseKey(run);
    const wasOurs = run.journal.data.sshKey?.isOurs === true;
    // Written first: if the reply is lost, the journal still shows that this cluster uploaded the key.
    await record(run, { sshKey: { fingerprint, isOurs: true } });
    const comment = sshKeyName(run.clusterId);
    try {
      const { id } = await effect(run, (signal) =>
        partOf(run.provider, 'sshKeys').createSshKey(comment, `${publicLine} ${comment}`, signal),
      );
      await record(run, { sshKey: { id, fingerprint, isOurs: true, isPending: true } });
    } catch (error) {
      if (!isAboutNewKey(error)) throw error;
      // An earlier request whose reply was lost has uploaded it, or the user has.
      await record(run, { sshKey: { fingerprint, isOurs: wasOurs, isPending: true } });
    }
  },

  noEffect: (run) =>
    new ClusterError(
      `${vendorWord(run.journal.data.spec)} accepted the SSH key but does not list it after two minutes. Run Resume Setup to try again.`,
      {
        code: 'badReply',
        remedy: 'resumeSetup',
      },
    ),
};

const findRegistered = ({ journal: { data } }: Run): string | undefined =>
  data.accessKeys?.find(({ line }) => fingerprintOf(line) === data.sshKey?.fingerprint)?.line;

/** All computers use the same key in the account. */
async function chooseKey(run: Run): Promise<{ publicLine: string; fingerprint: string }> {
  const publicLine = findRegistered(run) ?? describeKey(await readPrivateKey(run)).publicLine;
  return { publicLine, fingerprint: fingerprintOf(publicLine) };
}

/** The provider would let that key log in to a new machine as root. */
function isRevoked(run: Run): boolean {
  const { sshKey, accessKeys } = run.journal.data;
  return sshKey !== undefined && accessKeys?.some(({ isOwn }) => isOwn) === true && findRegistered(run) === undefined;
}

async function dropRegisteredKey(run: Run): Promise<void> {
  const { sshKey } = run.journal.data;
  const keys = partOf(run.provider, 'sshKeys');
  await ensureSameAccount(run); // With another team's token the key looks deleted.
  const key = sshKey?.isOurs === true ? await keys.getSshKey(sshKey.fingerprint, run.signal) : undefined;
  if (key !== undefined) await effect(run, (signal) => keys.deleteSshKey(key.id, signal));
  await run.journal.change((journal) => delete journal.sshKey);
}

/** Uses the key. One that was in the account before is never deleted. */
async function adopt(run: Run, key: SshKey): Promise<void> {
  const before = run.journal.data.sshKey;
  if (before?.id === key.id) {
    return;
  }
  await record(run, { sshKey: { id: key.id, fingerprint: key.fingerprint, isOurs: before?.isOurs ?? false } });
}
