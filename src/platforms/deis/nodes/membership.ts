import type { ClusterSpec } from '../../../core/model/cluster/cluster';
import type { Membership } from '../../../core/ports/nodes';
import { inScope, type Step } from '../../../core/ports/step';
import { baseOf } from '../bases/base';
import { hasSwapUnit } from '../bases/shared/swapUnit';
import { countVotes, listForJoin, listMembers, memberAt } from '../clients/etcdMembers';
import { highestRouter } from '../model/platformUnits';
import { baseStep } from '../setup/baseStep';
import { fleetChecksumStep } from '../setup/fleetChecksumStep';
import { fleetStep } from '../setup/fleetStep';
import { swapFileStep } from '../setup/guideSteps';
import { isSwapLaunched, verifySwapStep } from '../setup/swapStep';
import { refuseToLeaveCeph } from './ceph';
import { joinCephStep, keepFounderStep } from './cephFounder';
import { addRouterStep, findMaxRouters, fitRoutersStep } from './fitRoutersStep';
import { joinEtcdStep } from './joinEtcdStep';
import { leaveSteps } from './leaveSteps';
import { movedUnitsStep } from './movedUnitsStep';
import { findOldAddresses, restoreOldAddresses } from './oldAddresses';
import { placeUnitsStep } from './placeUnitsStep';
import { spreadStep } from './spreadStep';

export const membership: Membership = {
  minimumRule: 'Deis needs 3 nodes',
  countVotes,
  correctRecords: restoreOldAddresses,

  async forecast(run, { verb, node }, { nodes, units, missingUnits }) {
    // As etcd lists them: lost nodes are missing after Recover Quorum.
    const members = await listForJoin(run);
    const own = nodes.find(({ name }) => name === node);
    const address = (await findOldAddresses(run, members)).get(node) ?? own?.privateAddress;
    const isNodeMember = memberAt(members, address) !== undefined;
    const up = nodes.filter((each) => ['leader', 'follower', 'member'].includes(each.vote));
    const routers = highestRouter([...units.map(({ name }) => name), ...missingUnits]);
    const staying = run.journal.data.nodes.filter(({ name, instanceId }) => name !== node && instanceId !== undefined);
    return {
      votes: {
        members: members.length,
        up: up.length,
        isNodeMember,
        isNodeUp: isNodeMember && up.some((each) => each === own),
      },
      routersLost: verb === 'remove' ? Math.max(0, routers - staying.length) : 0,
    };
  },

  async check(run, { verb }, { name, privateAddress }) {
    const { maxRouters } = run.journal.data;
    if (verb === 'add') return { maxRouters };
    const memberId = memberAt(await listMembers(run), privateAddress)?.id;
    if (privateAddress !== undefined) await refuseToLeaveCeph(run, { name, privateAddress });
    return { memberId, maxRouters: verb === 'remove' ? await findMaxRouters(run) : maxRouters };
  },

  steps({ verb, node }, spec) {
    const beforeJoin = baseOf(spec.image).hasSetup ? [fleetChecksumStep] : [];
    return {
      leave: leaveSteps(node),
      // Routers go last: until the node has left, Replace Node may take the place of Remove Node.
      between: [keepFounderStep(node), ...(verb === 'remove' ? [fitRoutersStep, movedUnitsStep(node)] : beforeJoin)],
      join: joinSteps(node, spec),
      settle: [spreadStep],
    };
  },
};

/** On a machine that was a member before, the data of its etcd is deleted. */
const joinSteps = (name: string, spec: ClusterSpec): Step[] => [
  inScope([name], baseStep),
  joinEtcdStep(name),
  inScope([name], fleetStep),
  ...(hasSwapUnit(spec) ? [inScope([name], verifySwapIfLaunched)] : []),
  ...(hasSwapUnit(spec) && spec.stepByStep === true ? [inScope([name], swapFileStep)] : []),
  addRouterStep,
  placeUnitsStep(name),
  joinCephStep(name),
];

/** Skipped if the user has removed the unit from fleet: the node activates its swap at each boot. */
const verifySwapIfLaunched: Step = {
  ...verifySwapStep,
  observe: async (run) => !(await isSwapLaunched(run)) || (await verifySwapStep.observe(run)),
};
