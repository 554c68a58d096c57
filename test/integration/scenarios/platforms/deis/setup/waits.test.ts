import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { waitForRecovery } from '../../../../../../src/core/drill/runDrill';
import { explainFailure } from '../../../../../../src/core/provision/explain';
import { activeStep } from '../../../../../../src/core/provision/activeStep';
import { baseStep } from '../../../../../../src/platforms/deis/setup/baseStep';
import { deisctlStep } from '../../../../../../src/platforms/deis/setup/deisctlStep';
import { etcdStep } from '../../../../../../src/platforms/deis/setup/etcdStep';
import { hostKeyStep } from '../../../../../../src/core/provision/hostKeyStep';
import { installStep } from '../../../../../../src/platforms/deis/setup/installStep';
import { powerPlan } from '../../../../../../src/core/provision/powerSteps';
import { JournalFile } from '../../../../../../src/core/steps/journalFile';
import { runPlan } from '../../../../../../src/core/steps/runPlan';
import { inScope, type Run, type Step } from '../../../../../../src/core/ports/step';
import { unitPlan } from '../../../../../../src/platforms/deis/units/unitSteps';
import { SETTINGS, SPEC } from '../../../../../samples';
import type { FakeWorld } from '../../../../../unit/fakes/fakeWorld';
import { context, Harness, OWN_KEY } from '../../../../../unit/fakes/harness';
import { deisSetup } from '../../../../../../src/platforms/deis/setup/setup';

const TEN_MINUTES_MS = 10 * 60_000;
const ROUTER = 'deis-router@1.service';

interface Wait {
  readonly steps: readonly Step[];
  /** What the step waits for. */
  readonly arrange: (world: FakeWorld, run: Run) => unknown;
}

const WAITS: Readonly<Record<string, Wait>> = {
  'a droplet that does not become active': {
    steps: [inScope(['deis-1'], activeStep(SPEC))],
    arrange: ({ cloud, clock }) => {
      cloud.droplets = cloud.droplets.map((one) =>
        one.name === 'deis-1' ? { ...one, createdAt: clock.now() + 60 * 60_000 } : one,
      );
    },
  },
  'a node that does not answer on SSH': {
    steps: [hostKeyStep],
    arrange: (_world, { journal }) =>
      journal.change((data) => {
        data.nodes = data.nodes.map((node) => (node.name === 'deis-5' ? { ...node, hostKeys: [] } : node));
      }),
  },
  'the setup of a node': {
    steps: [inScope(['deis-1'], baseStep)],
    arrange: ({ cluster }, { journal }) => {
      cluster.stages.set('deis-1', ['installing packages']);
      return journal.change((data) => {
        data.spec = { ...data.spec, image: 'debian-13-x64' };
      });
    },
  },
  'an etcd member': { steps: [etcdStep], arrange: () => undefined },
  deisctl: { steps: [deisctlStep], arrange: ({ cluster }) => (cluster.hasDeisctl = false) },
  'the installation of the platform': { steps: [installStep], arrange: ({ cluster }) => cluster.units.delete(ROUTER) },
  'a node that returns to fleet': {
    steps: powerPlan('deis-1', 'power_on', () => Promise.resolve(), deisSetup).filter(
      ({ id }) => id === 'return.fleetMachine',
    ),
    arrange: () => undefined,
  },
  'a unit that restarts': {
    steps: unitPlan('restart', { unit: ROUTER, nodes: ['deis-1'] }),
    arrange: () => undefined,
  },
};

describe('A wait during which the cluster loses its quorum', () => {
  let harness: Harness;
  let run: Run;
  beforeEach(async () => {
    harness = await Harness.create();
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create({ ...SPEC, openPorts: false }, context(), OWN_KEY);
    const { provider, secrets, log } = harness.world;
    const journal = new JournalFile(harness.fileOf(id), await harness.journal(id));
    const { signal } = new AbortController();
    run = {
      clusterId: id,
      provider,
      platform: harness.world.platform,
      journal,
      secrets,
      log,
      signal,
      settings: SETTINGS,
      report: () => undefined,
    };
  });
  afterEach(() => harness.dispose());

  for (const [what, { steps, arrange }] of Object.entries(WAITS)) {
    it(`A wait for ${what} names a lost quorum within 10 minutes`, async () => {
      const { clock, cloud } = harness.world;
      await arrange(harness.world, run);
      let lostAt: number | undefined;
      const observed = steps.map((step) => ({
        ...step,
        observe: () => Promise.resolve(false),
        apply(each: Run) {
          lostAt ??= clock.now();
          for (const droplet of cloud.droplets) droplet.isOn = /-[12]$/.test(droplet.name);
          return step.apply(each);
        },
      }));
      const options = { ownsSteps: false, onProgress: () => undefined, explain: explainFailure };

      await assert.rejects(runPlan(observed, run, options), { code: 'quorumLost', message: /2 of 5 members are up/ });

      assert.ok(clock.now() - (lostAt ?? 0) < TEN_MINUTES_MS, `${(clock.now() - (lostAt ?? 0)) / 60_000} minutes`);
    });
  }

  it('A fault drill ends within 10 minutes when another node fails and the quorum is lost', async () => {
    const { clock, cloud } = harness.world;
    const from = clock.now();
    for (const droplet of cloud.droplets) droplet.isOn = /-[12]$/.test(droplet.name);

    await assert.rejects(waitForRecovery(run, { maxMs: 15 * 60_000, isDone: () => false }), { code: 'quorumLost' });

    assert.ok(clock.now() - from < TEN_MINUTES_MS);
  });

  it('A fault drill waits until the time is up while the cluster keeps its quorum', async () => {
    const { clock, cloud } = harness.world;
    const from = clock.now();
    for (const droplet of cloud.droplets) droplet.isOn = /-[123]$/.test(droplet.name);

    await waitForRecovery(run, { maxMs: 15 * 60_000, isDone: () => false });

    assert.ok(clock.now() - from >= 15 * 60_000);
  });
});
