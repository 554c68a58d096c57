import { adminSteps } from '../admin/adminSteps';
import { dnsSteps } from '../../../core/dns/dnsSteps';
import { ClusterError } from '../../../core/model/errors';
import type { ClusterSpec } from '../../../core/model/cluster';
import type { PlatformVerb } from '../../../core/model/requests';
import { startAlongside, type Step } from '../../../core/ports/step';
import { activeStep } from '../../../core/machines/activeStep';
import { baseStep } from './baseStep';
import { configureStep } from './configureStep';
import { deisctlStep } from './deisctlStep';
import { discoveryStep } from './discoveryStep';
import { dropletsStep } from '../../../core/machines/dropletsStep';
import { etcdStep } from './etcdStep';
import { firewallStep, openPortsStep } from '../../../core/machines/firewallStep';
import { fleetChecksumStep } from './fleetChecksumStep';
import { fleetStep } from './fleetStep';
import { hostKeyStep } from '../../../core/machines/hostKeyStep';
import { installStep } from './installStep';
import { createPortCheck } from '../../../core/machines/portCheck';
import { preseedStep } from './preseedStep';
import { sshKeyStep } from '../../../core/machines/sshKeyStep';
import { startStep } from './startStep';
import { stopStep } from './stopStep';
import { verifySwapStep, swapStep } from './swapStep';
import { baseOf } from '../bases/base';
import { hasSwapUnit } from '../bases/shared/swapUnit';
import { tagStep } from '../../../core/machines/tagStep';
import { uninstallStep } from './uninstallStep';

/** The steps of the guide. The firewall comes before the droplets, the public ports come last. */
export function createPlan(spec: ClusterSpec): Step[] {
  const portCheck = createPortCheck();
  return [
    ...(baseOf(spec.image).hasSetup ? [fleetChecksumStep] : []),
    sshKeyStep,
    tagStep,
    firewallStep,
    ...(spec.bootstrap === 'discovery' ? [discoveryStep] : []),
    dropletsStep,
    activeStep,
    hostKeyStep,
    baseStep,
    etcdStep,
    startAlongside(fleetStep, portCheck.start),
    ...(hasSwapUnit(spec) ? [swapStep] : []),
    // Images are pulled in the background. The platform is installed only after swap is verified on every node.
    ...(spec.installPlatform ? [preseedStep, deisctlStep, configureStep] : []),
    ...(hasSwapUnit(spec) ? [verifySwapStep] : []),
    ...(spec.installPlatform ? [installStep, startStep, ...adminSteps] : []),
    // Without the platform, nothing listens on these ports.
    ...(spec.openPorts && spec.installPlatform ? [openPortsStep] : []),
    ...(spec.installPlatform ? dnsSteps(spec) : []),
    portCheck.step,
  ];
}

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
