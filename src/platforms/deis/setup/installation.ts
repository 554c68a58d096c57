import type { Installation, Settings } from '../../../core/ports/admin';
import { DOCKER, ETCD, FLEET } from '../model/sources';
import { platformImages } from '../model/platformImages';
import { platformUnits } from '../model/platformUnits';
import { domainOf } from '../../../core/ssh/readDomain';
import { readPlatformConfig } from '../clients/storedConfig';
import { configureStep, createConfigureStep } from './configureStep';
import { deisctlStep } from './deisctlStep';
import { adminSteps } from '../admin/adminSteps';
import { invalidInput } from '../../../core/model/errors';
import type { PlatformVerb } from '../../../core/model/cluster/requests';
import { machineWord } from '../../../core/model/machines/providers';
import type { Step } from '../../../core/ports/step';
import { fleetStep } from './fleetStep';
import { refuseEarlyStep } from './guideSteps';
import { installStep } from './installStep';
import { preseedStep } from './preseedStep';
import { startStep } from './startStep';
import { stopStep, uninstallStep } from './stopStep';
import { verifySwapStep, swapStep } from './swapStep';
import { hasSwapUnit } from '../bases/shared/swapUnit';

const INSTALL = [preseedStep, deisctlStep, configureStep, installStep];

/** The steps of each command, with those that it depends on. These are usually done already. */
const STEPS: Readonly<Record<PlatformVerb, readonly Step[]>> = {
  configure: [deisctlStep, configureStep],
  install: INSTALL,
  start: [...INSTALL, startStep, ...adminSteps],
  stop: [stopStep],
  uninstall: [uninstallStep],
};

export const installation: Installation = {
  steps: (verb) => [...STEPS[verb]],
  swapSteps(spec) {
    if (hasSwapUnit(spec)) return [fleetStep, swapStep, verifySwapStep];
    throw invalidInput(
      `This cluster was created without swap, so its nodes have no swap unit. Create a cluster with swap or with larger ${machineWord(spec)}s.`,
      'openSettings',
    );
  },
  refuseEarly: refuseEarlyStep,
  parts: (release) => ({
    images: platformImages(release).map(({ name }) => name),
    urls: [DOCKER, ETCD, FLEET].map(({ url }) => url),
    units: platformUnits(1).map(({ name }) => name),
  }),
};

export const settings: Settings = {
  async read(run) {
    const found = await readPlatformConfig(run);
    return { ...found, domain: found.domain ?? domainOf(run) };
  },
  steps: (changes) => [deisctlStep, createConfigureStep(changes)],
  hasKey: true,
};
