import {
  GUIDE_STEPS,
  missingStep,
  nextStepOf,
  type GuideStep,
  type GuideStepId,
} from '../../../core/model/cluster/guideSteps';
import { clusterName } from '../../../core/model/cluster/names';
import type { Run, Step } from '../../../core/ports/step';
import { runCommand, succeeds } from '../../../core/ssh/command';
import { readPrivateKey } from '../../../core/ssh/keys/privateKey';
import { holdsOnAll, onAllNodes } from '../../../core/ssh/nodes';
import { domainOf } from '../../../core/ssh/readDomain';
import { renderUnit, swapUnitOptions } from '../bases/shared/swapUnit';
import { readPlatformConfig } from '../clients/storedConfig';
import { describeGuideSteps } from '../model/guideSteps';
import { SWAP_UNIT } from '../model/platformUnits';
import { readFleet } from '../units/platformState';
import { setPrivateKey } from './configureStep';
import { onNodeWithDeisctl } from './deisctlStep';

const SWAP_UNIT_FILE = `/home/core/${SWAP_UNIT}`;

/** The guide downloads this file to a node. A file that the user has edited is kept. */
export const swapFileStep: Step = {
  id: 'swapFile',
  title: `Copy ${SWAP_UNIT} to the nodes`,

  observe: (run) => holdsOnAll(run, (node) => succeeds(node, ['test', '-f', SWAP_UNIT_FILE], run.signal)),

  async apply(run) {
    const write = [
      'sh',
      '-c',
      'cat > "$1.new" && { test -f "$1" || mv "$1.new" "$1"; } && rm -f "$1.new"',
      'sh',
      SWAP_UNIT_FILE,
    ];
    const stdin = renderUnit(swapUnitOptions(run.journal.data.spec.swapSizeMb));
    await onAllNodes(run, (node) => runCommand(node, write, { signal: run.signal, stdin }));
  },
};

/** The user can't type this part of the configuration on a node, because the key is on this computer. */
export const platformKeyStep: Step = {
  id: 'platformKey',
  title: "Store the platform's SSH key",

  observe: async (run) => (await readPlatformConfig(run)).privateKey !== undefined,

  async apply(run) {
    const key = await readPrivateKey(run);
    await onNodeWithDeisctl(run, (node) => setPrivateKey(run, node, key));
  },
};

export async function readGuideSteps(run: Run): Promise<GuideStep[]> {
  const [{ units, rows }, { domain }] = await Promise.all([readFleet(run), readPlatformConfig(run)]);
  const facts = { units, instances: rows, hasDomain: domain !== undefined };
  return describeGuideSteps(run.journal.data.spec, domain ?? domainOf(run), facts);
}

/** Rejects if the user takes the steps one by one, and one before `step` is missing. */
export async function refuseEarlyStep(run: Run, step: GuideStepId): Promise<void> {
  const { data } = run.journal;
  if (data.spec.stepByStep === true) {
    const all = await readGuideSteps(run);
    const position = all.findIndex(({ id }) => id === step);
    const missing = nextStepOf({ guideSteps: all.slice(0, position) });
    if (missing === undefined) return;
    throw missingStep(`${clusterName(data)} is not ready for ${GUIDE_STEPS[step].title}.`, missing.id);
  }
  if (step !== 'openPorts') return;
  // Only a running controller shows that registration is closed.
  const { units } = await readFleet(run);
  if (!units.some(({ name, desiredState }) => name === 'deis-controller.service' && desiredState === 'launched')) {
    throw missingStep(`The platform of ${clusterName(data)} is not running.`, 'start');
  }
}
