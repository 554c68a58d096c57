import { baseOf } from '../bases/base';
import { hasSwapUnit } from '../bases/shared/swapUnit';
import { activeStep } from '../guide/steps/activeStep';
import { baseStep } from '../guide/steps/baseStep';
import { dropletsStep } from '../guide/steps/dropletsStep';
import { firewallStep } from '../guide/steps/firewallStep';
import { fleetStep } from '../guide/steps/fleetStep';
import { fleetChecksumStep } from '../guide/steps/fleetChecksumStep';
import { hostKeyStep } from '../guide/steps/hostKeyStep';
import { sshKeyStep } from '../guide/steps/sshKeyStep';
import { isSwapLaunched, verifySwapStep } from '../guide/steps/swapStep';
import { tagStep } from '../guide/steps/tagStep';
import type { ClusterSpec } from '../model/cluster';
import { inScope, type Step } from '../plan/step';
import { joinCephStep } from './cephFounder';
import { addRouterStep } from './fitRoutersStep';
import { joinEtcdStep } from './joinEtcdStep';
import { placeUnitsStep } from './placeUnitsStep';

/**
 * Makes one node of the journal a full member of a cluster whose etcd has a majority. Steps that are already done are
 * skipped. An existing droplet is kept, but the data of a removed etcd member is deleted. A missing droplet is created only
 * for the node in `journal.nodeChange`. For several nodes, run it for one after the other.
 */
export const joinSteps = (name: string, spec: ClusterSpec): Step[] => [
  ...(baseOf(spec.image).hasSetup ? [fleetChecksumStep] : []),
  sshKeyStep,
  tagStep,
  firewallStep,
  ...[dropletsStep, activeStep, hostKeyStep, baseStep].map((step) => inScope([name], step)),
  joinEtcdStep(name),
  inScope([name], fleetStep),
  ...(hasSwapUnit(spec) ? [inScope([name], verifySwapIfLaunched)] : []),
  addRouterStep,
  placeUnitsStep(name),
  joinCephStep(name),
];

/** Skipped if the user has removed the unit from fleet: the node activates its swap at each boot. */
const verifySwapIfLaunched: Step = {
  ...verifySwapStep,
  observe: async (run) => !(await isSwapLaunched(run)) || (await verifySwapStep.observe(run)),
};
