import { baseOf } from '../bases/base';
import { hasSwapUnit } from '../bases/shared/swapUnit';
import { activeStep } from '../../../core/machines/activeStep';
import { baseStep } from '../setup/baseStep';
import { dropletsStep } from '../../../core/machines/dropletsStep';
import { firewallStep } from '../../../core/machines/firewallStep';
import { fleetStep } from '../setup/fleetStep';
import { fleetChecksumStep } from '../setup/fleetChecksumStep';
import { hostKeyStep } from '../../../core/machines/hostKeyStep';
import { sshKeyStep } from '../../../core/machines/sshKeyStep';
import { isSwapLaunched, verifySwapStep } from '../setup/swapStep';
import { tagStep } from '../../../core/machines/tagStep';
import type { ClusterSpec } from '../../../core/model/cluster';
import { inScope, type Step } from '../../../core/ports/step';
import { joinCephStep } from './cephFounder';
import { addRouterStep } from './fitRoutersStep';
import { joinEtcdStep } from './joinEtcdStep';
import { placeUnitsStep } from './placeUnitsStep';
import { userDataOf } from '../setup/userData';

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
  ...[dropletsStep({ userData: userDataOf }), activeStep, hostKeyStep, baseStep].map((step) => inScope([name], step)),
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
