/** Three droplets with a reserved IP, and the computers that manage them. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { createClock } from '../../../../src/adapters/net/clock';
import { tokenSecret } from '../../../../src/core/model/cluster/secretKeys';
import { JournalFolder } from '../../../../src/core/steps/journalFile';
import { createCloudApi } from '../../../../src/providers/digitalocean/cloudApi';
import { startDigitalOcean } from '../../rig/digitalOcean';
import { eventually, eventuallyInCloud } from '../../rig/eventually';
import { mountBackupPrograms, startS3Server } from '../../rig/s3Server';
import {
  context,
  openCluster,
  openOperator,
  secretsOf,
  storageOf,
  swarmSpec,
  type OpenCluster,
} from '../../rig/window';

export const OWNER = 'ada';
export const SETTLE_MS = 120_000;
const PASSPHRASE = 'a long passphrase';
const SPEC = swarmSpec('ocean', {
  provider: 'digitalocean',
  regionSlug: 'fra1',
  sizeSlug: 's-1vcpu-1gb',
  instances: 3,
  swapSizeMb: 1024,
  reservedIp: true,
});

/** As an `OpenCluster`, it is the owner's window. */
export type Ocean = Awaited<ReturnType<typeof createOcean>>;

export async function createOcean(story: TestContext) {
  const rig = await startDigitalOcean({ dockerDiskMb: 1024 });
  story.after(() => rig.close());
  const s3 = await startS3Server(await mountBackupPrograms());
  story.after(() => s3.stop());

  async function openWindow(user: string, t: TestContext) {
    await secretsOf(user).store(tokenSecret('digitalocean'), rig.token);
    const window = await openOperator(user, rig.apiUrl);
    t.after(() => window.dispose());
    return window;
  }

  let operator = await openWindow(OWNER, story);
  const { id } = await operator.clusters.create(SPEC, context);
  let accessFile: string | undefined;
  const exportOnce = async () => (accessFile ??= await operator.access.export(id, PASSPHRASE));

  return {
    id,
    get operator() {
      return operator;
    },
    look: () => openCluster(operator, id).look(),
    onNode: (name: string, ...command: string[]) => openCluster(operator, id).onNode(name, ...command),
    rig,
    api: createCloudApi({
      clock: createClock(),
      endpoint: () => Promise.resolve({ origin: rig.apiUrl, token: rig.token }),
    }),
    bucket: s3.bucket('backups'),
    openWindow,
    exportOnce,

    /** Another computer imports the one access file, however old that is by now. Its key is named after the user. */
    async importAs(user: string, t: TestContext): Promise<OpenCluster> {
      const window = await openWindow(user, t);
      await window.access.import(await exportOnce(), PASSPHRASE, context.signal, user);
      return openCluster(window, id);
    },

    /** Closes the owner's window during the work. */
    async withoutEditor(work: () => Promise<unknown>): Promise<void> {
      operator.dispose();
      try {
        await work();
      } finally {
        operator = await openWindow(OWNER, story);
      }
    },
  };
}

export const findLeader = async (ocean: Ocean) =>
  (await ocean.look()).nodes.find(({ vote }) => vote === 'leader') ?? assert.fail('The swarm has no leader.');

export const findNode = async (ocean: Ocean, name: string) =>
  (await ocean.look()).nodes.find((node) => node.name === name) ?? assert.fail(`There is no node ${name}.`);

/** How often each droplet has booted. */
export const countBoots = ({ rig }: Ocean): number[] => [...rig.machines.values()].map(({ boots }) => boots);

/** The computer's records must name exactly the droplets that the account pays for. */
export async function assertKnowsDroplets(ocean: Ocean, user: string): Promise<void> {
  const { nodes } = await new JournalFolder(storageOf(user)).read(ocean.id);
  assert.deepEqual(new Set(nodes.map(({ instanceId }) => instanceId)), new Set(ocean.rig.machines.keys()), user);
}

/** As in the control panel, which refuses while the droplet has another action. */
export async function deleteDroplet({ api, rig }: Ocean, instanceId: number): Promise<void> {
  await eventuallyInCloud(() => api.deleteMachine(instanceId), 30_000);
  await eventually(async () => assert.ok(!rig.machines.has(instanceId)), 30_000);
}
