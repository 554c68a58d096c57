import { readBootstrapSecret, readFirstLogin } from '../../../core/ssh/keys/firstLogin';
import type { ClusterSpec } from '../../../core/model/cluster/cluster';
import { HTTP_PORT } from '../../../core/model/network';
import { discoveryUrlSecret } from '../../../core/model/cluster/secretKeys';
import { nodeNamed, withNode } from '../../../core/ssh/nodes';
import type { BootCondition, PlatformSetup } from '../../../core/ports/platform';
import type { Run, Step } from '../../../core/ports/step';
import { adminSteps } from '../admin/adminSteps';
import { baseOf } from '../bases/base';
import { hasSwapUnit } from '../bases/shared/swapUnit';
import { getUnit, listMachines } from '../clients/anyNode';
import { clientsOf } from '../clients/clients';
import { SWAP_UNIT } from '../model/platformUnits';
import { BUILDER_PORT } from '../model/ports';
import { DOCKER, ETCD, FLEET, ORIGINAL_INSTALLER_URL, UNIT_FILES, type SourceFile } from '../model/sources';
import { countRouters, readPlatform } from '../units/platformState';
import { baseStep } from './baseStep';
import { configureStep } from './configureStep';
import { deisctlStep } from './deisctlStep';
import { discoveryStep } from './discoveryStep';
import { etcdStep } from './etcdStep';
import { fleetChecksumStep } from './fleetChecksumStep';
import { fleetStep } from './fleetStep';
import { platformKeyStep, swapFileStep } from './guideSteps';
import { installStep } from './installStep';
import { preseedStep } from './preseedStep';
import { startStep } from './startStep';
import { hasSwap, swapStep, verifySwapStep } from './swapStep';

const etcdMember: BootCondition = {
  id: 'etcdMember',
  title: (name) => `Wait for the etcd member on ${name}`,
  holds: (run, name) => withNode(run, name, (node) => clientsOf(run).etcd.isHealthy(node, run.signal)),
};

const fleetMachine: BootCondition = {
  id: 'fleetMachine',
  title: (name) => `Wait for ${name} in fleet`,
  async holds(run, name) {
    const machines = await listMachines(run);
    return machines.some(({ primaryIp }) => primaryIp === nodeNamed(run, name).privateAddress);
  },
};

const swapAgain: BootCondition = {
  id: 'swapAgain',
  title: (name) => `Verify swap on ${name}`,
  async holds(run, name) {
    const unit = await getUnit(run, SWAP_UNIT);
    return unit?.desiredState !== 'launched' || (await withNode(run, name, (node) => hasSwap(run, node)));
  },
};

const platformSteps = (spec: ClusterSpec): Step[] => [
  ...(hasSwapUnit(spec) ? [swapStep] : []),
  // Images are pulled in the background. The platform is installed only after swap is verified on every node.
  ...(spec.installPlatform ? [preseedStep, deisctlStep, configureStep] : []),
  ...(hasSwapUnit(spec) ? [verifySwapStep] : []),
  ...(spec.installPlatform ? [installStep, startStep, ...adminSteps] : []),
];

/** What the nodes need so that the user can type the guide's commands there. */
const preparationSteps = (spec: ClusterSpec): Step[] => [
  ...(hasSwapUnit(spec) ? [swapFileStep] : []),
  preseedStep,
  deisctlStep,
  platformKeyStep,
];

/** The steps of the guide. */
export const deisSetup: PlatformSetup = {
  first: (spec) => (baseOf(spec.image).hasSetup ? [fleetChecksumStep] : []),
  beforeMachines: (spec) => (spec.bootstrap === 'discovery' ? [discoveryStep] : []),
  userData: userDataOf,
  form: () => [baseStep, etcdStep],
  install: (spec) => [fleetStep, ...(spec.stepByStep === true ? preparationSteps(spec) : platformSteps(spec))],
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

/**
 * The user data of every node. The discovery URL is left out once etcd has formed: later nodes wait for a list of
 * members.
 */
async function userDataOf(run: Run): Promise<string> {
  const { spec, fleetSha256, isFormed } = run.journal.data;
  const { installerUrl } = run.settings;
  const hasDiscovery = spec.bootstrap === 'discovery' && isFormed !== true;
  const discovery = hasDiscovery ? { discoveryUrl: await readBootstrapSecret(run, discoveryUrlSecret) } : {};
  const withNodeUrl = (source: SourceFile): SourceFile => ({
    ...source,
    url: run.provider.outside.urlForNodes(source.url),
  });
  const fleet = fleetSha256 === undefined ? FLEET : { ...FLEET, sha256: fleetSha256 };
  return baseOf(spec.image).renderUserData({
    ...discovery,
    ...(await readFirstLogin(run)),
    swapSizeMb: spec.swapSizeMb,
    release: spec.release,
    ...(installerUrl === ORIGINAL_INSTALLER_URL ? {} : { installerUrl }),
    sources: { archives: [DOCKER, ETCD, fleet].map(withNodeUrl), units: UNIT_FILES.map(withNodeUrl) },
  });
}
