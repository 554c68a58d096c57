import { HTTP_PORT } from '../../../core/model/portNumbers';
import { nodeNamed, onAnyNode, withNode } from '../../../core/nodes/nodes';
import type { BootCondition, PlatformSetup } from '../../../core/ports/platformSetup';
import type { Run } from '../../../core/ports/step';
import { adminSteps } from '../admin/adminSteps';
import { baseOf } from '../bases/base';
import { hasSwapUnit } from '../bases/shared/swapUnit';
import { clientsOf } from '../clients/clients';
import { BUILDER_PORT } from '../model/ports';
import { countRouters, readPlatform } from '../units/platformState';
import { baseStep } from './baseStep';
import { configureStep } from './configureStep';
import { deisctlStep } from './deisctlStep';
import { discoveryStep } from './discoveryStep';
import { etcdStep } from './etcdStep';
import { fleetChecksumStep } from './fleetChecksumStep';
import { fleetStep } from './fleetStep';
import { installStep } from './installStep';
import { preseedStep } from './preseedStep';
import { startStep } from './startStep';
import { hasSwap, swapStep, verifySwapStep } from './swapStep';
import { userDataOf } from './userData';
import { SWAP_UNIT } from '../model/platformUnits';

const etcdMember: BootCondition = {
  id: 'etcdMember',
  title: (name) => `Wait for the etcd member on ${name}`,
  holds: (run, name) => withNode(run, name, (node) => clientsOf(run).etcd.isHealthy(node, run.signal)),
};

const fleetMachine: BootCondition = {
  id: 'fleetMachine',
  title: (name) => `Wait for ${name} in fleet`,
  async holds(run, name) {
    const machines = await onAnyNode(run, (node) => clientsOf(run).fleet.listMachines(node, run.signal));
    return machines.some(({ primaryIp }) => primaryIp === nodeNamed(run, name).privateAddress);
  },
};

const swapAgain: BootCondition = {
  id: 'swapAgain',
  title: (name) => `Verify swap on ${name}`,
  async holds(run, name) {
    const unit = await onAnyNode(run, (node) => clientsOf(run).fleet.getUnit(node, SWAP_UNIT, run.signal));
    return unit?.desiredState !== 'launched' || (await withNode(run, name, (node) => hasSwap(run, node)));
  },
};

/** The steps of the guide. */
export const deisSetup: PlatformSetup = {
  first: (spec) => (baseOf(spec.image).hasSetup ? [fleetChecksumStep] : []),
  beforeMachines: (spec) => (spec.bootstrap === 'discovery' ? [discoveryStep] : []),
  userData: userDataOf,
  form: () => [baseStep, etcdStep],
  install: (spec) => [
    fleetStep,
    ...(hasSwapUnit(spec) ? [swapStep] : []),
    // Images are pulled in the background. The platform is installed only after swap is verified on every node.
    ...(spec.installPlatform ? [preseedStep, deisctlStep, configureStep] : []),
    ...(hasSwapUnit(spec) ? [verifySwapStep] : []),
    ...(spec.installPlatform ? [installStep, startStep, ...adminSteps] : []),
  ],
  answeringPorts,
  afterBoot: { votes: etcdMember, withQuorum: [fleetMachine, swapAgain] },
};

/** Port 443 is left out: a router without a certificate may refuse it. */
async function answeringPorts(run: Run): Promise<number[]> {
  const { spec, nodes, builderProblem } = run.journal.data;
  // The owner may have scaled the routers. While fleet does not answer, the spec counts.
  const platform = await readPlatform(run).catch(() => undefined);
  run.signal.throwIfAborted();
  const routers = platform === undefined ? spec.routerMeshSize : countRouters(platform.expected);
  // With fewer routers than nodes, some nodes have no web ports.
  return routers < nodes.length ? [] : [HTTP_PORT, ...(builderProblem === undefined ? [BUILDER_PORT] : [])];
}
