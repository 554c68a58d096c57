import path from 'node:path';
import { createProviders } from '../../src/providers/providers';
import { baseOf } from '../../src/platforms/deis/bases/base';
import { runCommand } from '../../src/core/ssh/command';
import { generateHostKey } from '../../src/core/ssh/keys/firstLogin';
import { onAllNodes } from '../../src/core/ssh/nodes';
import { describeKey, generatePrivateKey } from '../../src/core/ssh/keys/privateKey';
import { newJournal } from '../../src/core/model/cluster/journal';
import { JournalFile } from '../../src/core/steps/journalFile';
import { runPlan } from '../../src/core/steps/runPlan';
import type { Run, Step } from '../../src/core/ports/step';
import { privateKeySecret } from '../../src/core/model/cluster/secretKeys';
import { memorySecrets, windowOptions } from '../integration/adapters/window';
import { SETTINGS, SPEC } from '../samples';
import { MIRROR, serveInternet } from './internet';
import { Machine } from './machine';
import { addressesOf, networkConfig, startNetwork } from './network';
import { openSsh } from './openssh';
import { stage } from './stage';
import { createDeisPlatform } from '../../src/platforms/deis/platform';

const spec = {
  ...SPEC,
  stepByStep: true,
  routerMeshSize: 3,
  image: 'debian-13-x64',
  instances: 3,
  bootstrap: 'static',
  swapSizeMb: 16,
} as const;

/** Three machines, and the product's own steps and connections to work with them as with droplets that were just created. */
export class Cluster {
  readonly machines: readonly Machine[];

  private constructor(
    readonly run: Run,
    readonly userData: string,
  ) {
    this.machines = run.journal.data.nodes.map(({ name }, index) => new Machine(name, index));
  }

  static async create(): Promise<Cluster> {
    await startNetwork();
    const sources = await serveInternet(stage.archives);
    const bootstrapHostKey = await generateHostKey();
    const privateKey = await generatePrivateKey();
    const userData = baseOf(spec.image).renderUserData({
      bootstrapHostKey,
      publicKey: describeKey(privateKey).publicLine,
      swapSizeMb: spec.swapSizeMb,
      release: spec.release,
      sources,
    });

    const id = 'base';
    const secrets = memorySecrets();
    await secrets.store(privateKeySecret(id), privateKey);
    const settings = { ...SETTINGS, mirrorUrl: MIRROR };
    const options = windowOptions(stage.folder, secrets, { settings: () => settings });
    const journal = newJournal(id, spec, { accountUuid: 'none', createdAt: Date.now() });
    journal.bootstrapHostKey = bootstrapHostKey.publicLine;
    journal.nodes = journal.nodes.map((node, index) => ({
      ...node,
      instanceId: index + 1,
      publicAddress: addressesOf(index).public,
      privateAddress: addressesOf(index).private,
    }));
    const provider = await createProviders(options).open('digitalocean');
    // There is no account here, and the swap step asks for the size of the disk.
    const cloud = { ...provider.cloud, listSizes: () => Promise.resolve([]) };
    const run: Run = {
      clusterId: id,
      provider: { ...provider, cloud, nodes: openSsh },
      platform: createDeisPlatform(),
      journal: new JournalFile(path.join(stage.folder, 'journal.json'), journal),
      secrets,
      settings,
      log: options.log,
      signal: new AbortController().signal,
      report: () => undefined,
    };
    return new Cluster(run, userData);
  }

  /** What creating droplets does. */
  async powerOnFirstTime(): Promise<void> {
    await Promise.all(
      this.machines.map(async (machine) => {
        await machine.install({
          'user-data': this.userData,
          'meta-data': `instance-id: ${machine.name}\nlocal-hostname: ${machine.name}\n`,
          'network-config': networkConfig(addressesOf(machine.index)),
        });
        await machine.powerOn();
      }),
    );
  }

  /** Runs steps of the guide, as a setup does. */
  async follow(...steps: readonly Step[]): Promise<void> {
    await runPlan(steps, this.run, { ownsSteps: false, onProgress: () => undefined });
  }

  /** Runs a command on every node. Gives what each printed, in their order. */
  async ask(...command: readonly string[]): Promise<string[]> {
    const outcomes = await onAllNodes(this.run, (node) => runCommand(node, command));
    return [...outcomes.values()].map((text) => text.trim());
  }
}
