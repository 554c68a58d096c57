import type { Installation } from '../../../core/ports/installation';
import type { Settings } from '../../../core/ports/settings';
import { DOCKER, ETCD, FLEET } from '../model/sources';
import { platformImages } from '../model/platformImages';
import { platformUnits } from '../model/platformUnits';
import { domainOf } from '../../../core/nodes/readDomain';
import { readPlatformConfig } from '../clients/storedConfig';
import { createConfigureStep } from './configureStep';
import { deisctlStep } from './deisctlStep';
import { platformPlan, swapPlan } from './plans';

export const installation: Installation = {
  steps: platformPlan,
  swapSteps: swapPlan,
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
