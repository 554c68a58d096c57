import { adminSteps } from '../admin/adminSteps';
import { ClusterError } from '../../../core/model/errors';
import type { ClusterSpec } from '../../../core/model/cluster';
import type { PlatformVerb } from '../../../core/model/requests';
import { type Step } from '../../../core/ports/step';
import { configureStep } from './configureStep';
import { deisctlStep } from './deisctlStep';
import { fleetStep } from './fleetStep';
import { installStep } from './installStep';
import { preseedStep } from './preseedStep';
import { startStep } from './startStep';
import { stopStep, uninstallStep } from './stopStep';
import { verifySwapStep, swapStep } from './swapStep';
import { hasSwapUnit } from '../bases/shared/swapUnit';

/** Only the swap steps of the guide. */
export function swapPlan(spec: ClusterSpec): Step[] {
  if (!hasSwapUnit(spec)) {
    throw new ClusterError(
      'This cluster was created without swap, so its nodes have no swap unit. Create a cluster with swap or with larger droplets.',
      { code: 'invalidInput', remedy: 'openSettings' },
    );
  }
  return [fleetStep, swapStep, verifySwapStep];
}

/** The steps of one platform command, with the steps that it depends on. Those are usually done already. */
export function platformPlan(verb: PlatformVerb): Step[] {
  switch (verb) {
    case 'configure':
      return [deisctlStep, configureStep];
    case 'install':
      return [preseedStep, deisctlStep, configureStep, installStep];
    case 'start':
      return [preseedStep, deisctlStep, configureStep, installStep, startStep, ...adminSteps];
    case 'stop':
      return [stopStep];
    case 'uninstall':
      return [uninstallStep];
  }
}
