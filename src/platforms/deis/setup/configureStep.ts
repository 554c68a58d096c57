import { randomBytes } from 'node:crypto';
import { readPrivateKey } from '../../../core/ssh/keys/privateKey';
import { commandFailed } from '../../../core/model/errors';
import { runCommand } from '../../../core/ssh/command';
import { adoptDomain, domainOf } from '../../../core/ssh/readDomain';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { record, type Run, type Step } from '../../../core/ports/step';
import { DEISCTL } from '../bases/deisctl/installDeisctl';
import { readPlatformConfig, type PlatformConfig } from '../clients/storedConfig';
import { onNodeWithDeisctl } from './deisctlStep';
import { areImagesSet, setImages } from './imageSettings';

/**
 * Sets the domain and the SSH key with `deisctl config platform set` when they are missing. Existing values are kept.
 */
export const configureStep: Step = createConfigureStep({});

/** The same, but `changes` replace existing values. */
export function createConfigureStep(changes: PlatformConfig): Step {
  return {
    id: 'configure',
    title: 'Configure the platform',

    async observe(run) {
      const found = await readPlatformConfig(run);
      await adoptDomain(run, found.domain);
      const isSet = (name: keyof PlatformConfig): boolean =>
        found[name] !== undefined && (changes[name] ?? found[name]) === found[name];
      return isSet('domain') && isSet('privateKey') && (await areImagesSet(run));
    },

    async apply(run) {
      const found = await readPlatformConfig(run);
      const domain = changes.domain ?? (found.domain === undefined ? domainOf(run) : undefined);
      const key = changes.privateKey ?? (found.privateKey === undefined ? await readPrivateKey(run) : undefined);
      await onNodeWithDeisctl(run, async (node) => {
        if (domain !== undefined) {
          await runCommand(node, [DEISCTL, 'config', 'platform', 'set', `domain=${domain}`], { signal: run.signal });
          // Record the domain immediately, because a domain that is missing from the journal is assumed to be set by the owner.
          await record(run, { domain });
        }
        if (key !== undefined) await setPrivateKey(run, node, key);
      });
      await setImages(run);
    },

    noEffect: () =>
      commandFailed(
        'deisctl accepted the platform configuration but did not store it in etcd. Run Configure Platform to try again.',
        'configurePlatform',
      ),
  };
}

/**
 * deisctl reads the key from a file on the node. The output is dropped, because the original deisctl prints the stored
 * key in base64.
 */
export async function setPrivateKey(run: Run, node: NodeConnection, key: string): Promise<void> {
  const file = `/home/core/.deis-key-${randomBytes(6).toString('hex')}`;
  try {
    const write = ['sh', '-c', 'umask 077 && cat > "$1"', 'sh', file];
    await runCommand(node, write, { signal: run.signal, stdin: key });
    const { exitCode } = await node.exec([DEISCTL, 'config', 'platform', 'set', `sshPrivateKey=${file}`], {
      signal: run.signal,
    });
    if (exitCode !== 0) {
      throw commandFailed(
        `deisctl on ${node.endpoint.name} failed to store the platform's SSH key. Run Configure Platform to try again.`,
        'configurePlatform',
      );
    }
  } finally {
    // Without the run's signal: a cancel must not leave a private key behind.
    await node.exec(['rm', '-f', file], { timeoutMs: 10_000 }).catch(() => {
      run.log.warn(`${run.clusterId}: could not delete the temporary key file on ${node.endpoint.name}`);
    });
  }
}
