import type { SshKey } from '../model/machines/cloud';
import { ClusterError } from '../model/errors';
import { vendorWord } from '../model/machines/providers';
import { partOf } from '../ports/cloud';
import { record, type Run } from '../ports/step';
import { Stopwatch } from '../steps/stopwatch';

/** DigitalOcean needs some seconds to know a new SSH key. Its own Terraform provider waits this long. */
const NEW_KEY_MS = 2 * 60_000;
const PAUSE_MS = 2_000;

/** Such a refusal has had no effect. */
export const isAboutNewKey = (error: unknown): boolean => ClusterError.is(error) && error.facts.isAboutNewKey === true;

/** Starts the wait for a new key. The function that it returns makes one pause, or resolves with false if the time is up. */
export function waitForNewKey(run: Run): () => Promise<boolean> {
  const { clock } = run.provider;
  const stopwatch = new Stopwatch(clock);
  return async () => {
    if (stopwatch.elapsedMs >= NEW_KEY_MS) return false;
    run.report(`Waiting until ${vendorWord(run.journal.data.spec)} knows the new SSH key`);
    await clock.sleep(PAUSE_MS, run.signal);
    return true;
  };
}

/** Reads a key of the account. One that has just been uploaded is waited for. */
export async function findKey(run: Run, fingerprint: string): Promise<SshKey | undefined> {
  const read = (): Promise<SshKey | undefined> => partOf(run.provider, 'sshKeys').getSshKey(fingerprint, run.signal);
  const { isPending, ...stored } = run.journal.data.sshKey ?? { fingerprint, isOurs: false };
  let key = await read();
  if (isPending !== true) return key;
  const pause = waitForNewKey(run);
  while (key === undefined && (await pause())) key = await read();
  await record(run, { sshKey: stored });
  return key;
}
