import { describeKey, readPrivateKey } from '../ssh/keys/privateKey';
import type { SshKey } from '../model/cloud';
import { ClusterError } from '../model/errors';
import { sshKeyName } from '../model/names';
import { vendorWord } from '../model/providers';
import { partOf } from '../ports/cloud';
import { record, type Run, type Step } from '../ports/step';
import { effect } from './account';

/** Uploads the public key, which the account must have before machines are created with it. */
export const sshKeyStep: Step = {
  id: 'sshKey',
  title: 'Upload the SSH key',
  needs: 'sshKeys',

  async observe(run) {
    const { fingerprint } = describeKey(await readPrivateKey(run));
    const key = await partOf(run.provider, 'sshKeys').getSshKey(fingerprint, run.signal);
    if (key === undefined) {
      return false;
    }
    await adopt(run, key);
    return true;
  },

  async apply(run) {
    const { fingerprint, publicLine } = describeKey(await readPrivateKey(run));
    // Written first: if the reply is lost, the journal still shows that this cluster uploaded the key.
    await record(run, { sshKey: { fingerprint, isOurs: true } });
    const comment = sshKeyName(run.clusterId);
    const key = await effect(run, (signal) =>
      partOf(run.provider, 'sshKeys').createSshKey(comment, `${publicLine} ${comment}`, signal),
    );
    await adopt(run, key);
  },

  noEffect: (run) =>
    new ClusterError(
      `${vendorWord(run.journal.data.spec)} accepted the SSH key but does not list it. Run Resume Setup to try again.`,
      {
        code: 'badReply',
        remedy: 'resumeSetup',
      },
    ),
};

/** Uses the key. One that was in the account before is never deleted. */
async function adopt(run: Run, key: SshKey): Promise<void> {
  const before = run.journal.data.sshKey;
  if (before?.id === key.id) {
    return;
  }
  await record(run, { sshKey: { id: key.id, fingerprint: key.fingerprint, isOurs: before?.isOurs ?? false } });
}
