import assert from 'node:assert/strict';
import { before, it } from 'node:test';
import { nextStepOf, type GuideStepId } from '../../src/core/model/cluster/guideSteps';
import { runCommand } from '../../src/core/ssh/command';
import { withNode } from '../../src/core/ssh/nodes';
import { waitFor } from '../../src/core/steps/poll';
import { readPlatformConfig } from '../../src/platforms/deis/clients/storedConfig';
import { deisctlStep } from '../../src/platforms/deis/setup/deisctlStep';
import {
  platformKeyStep,
  readGuideSteps,
  refuseEarlyStep,
  swapFileStep,
} from '../../src/platforms/deis/setup/guideSteps';
import { configureStep } from '../../src/platforms/deis/setup/configureStep';
import { installStep } from '../../src/platforms/deis/setup/installStep';
import { startStep } from '../../src/platforms/deis/setup/startStep';
import { uninstallStep } from '../../src/platforms/deis/setup/stopStep';
import { swapStep } from '../../src/platforms/deis/setup/swapStep';
import type { Cluster } from './cluster';

/** The steps that the tree shows, on a cluster whose etcd and fleet run. Open Router Ports needs a controller, which is not here. */
export function guideStepTests(cluster: () => Cluster): void {
  const readNext = async () => nextStepOf({ guideSteps: await readGuideSteps(cluster().run) });
  const untilNext = (id: GuideStepId): Promise<void> =>
    waitFor(cluster().run, async () => (await readNext())?.id === id, {
      timeoutMs: 120_000,
      message: async () => `The next step is ${(await readNext())?.id}, not ${id}.`,
    });

  /** Types the command of the next step, as the tree shows it. */
  async function type(id: GuideStepId, node: string): Promise<void> {
    const next = await readNext();
    assert.equal(next?.id, id);
    await withNode(cluster().run, node, (each) =>
      runCommand(each, ['bash', '-lc', next.command], { timeoutMs: 300_000 }),
    );
  }

  before(() => cluster().follow(swapFileStep, deisctlStep, platformKeyStep));

  it('the commands that the tree shows take each step, on any node', async () => {
    const { run } = cluster();
    await assert.rejects(refuseEarlyStep(run, 'install'), /Run Register swapon\.service first/);
    await type('swap', 'deis-1');
    await untilNext('configure');
    await type('configure', 'deis-2');
    await type('install', 'deis-3');
    await untilNext('start');
    await assert.rejects(refuseEarlyStep(run, 'openPorts'), /Run Start Platform first/);
    await type('start', 'deis-1');
    await untilNext('openPorts');

    await refuseEarlyStep(run, 'openPorts');
    assert.match((await readPlatformConfig(run)).privateKey ?? '', /PRIVATE KEY/);
    for (const step of [swapStep, configureStep, installStep]) assert.ok(await step.observe(run), step.title);
  });

  it('the steps of the palette do the same', async () => {
    const { run } = cluster();
    await cluster().follow(uninstallStep);
    await withNode(run, 'deis-1', (node) => runCommand(node, ['fleetctl', 'destroy', 'swapon.service']));
    await withNode(run, 'deis-1', (node) => runCommand(node, ['deisctl', 'config', 'platform', 'rm', 'domain']));
    await untilNext('swap');

    for (const [step, next] of [
      [swapStep, 'configure'],
      [configureStep, 'install'],
      [installStep, 'start'],
      [startStep, 'openPorts'],
    ] as const) {
      await cluster().follow(step);
      await untilNext(next);
    }
    await cluster().follow(uninstallStep);
  });
}
