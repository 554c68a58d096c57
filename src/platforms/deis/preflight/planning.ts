import type { ClusterSpec } from '../../../core/model/cluster/cluster';
import type { Planning, PlanTexts } from '../../../core/ports/platformTraits';
import { plain } from '../../../core/preflight/planDocument';
import { baseOf, COREOS_IMAGE, DEBIAN_IMAGE } from '../bases/base';
import { hasSwapUnit } from '../bases/shared/swapUnit';
import { MIN_DISK_GB } from '../setup/diskSize';
import { downloads } from './outsideRules';
import { checkContents, checkSwapFits, checkValues } from './rules';
import { SWAP_UNIT } from '../model/platformUnits';
import { isSimulated } from '../../../core/model/machines/providers';

/** The release of the unit files, whichever release of the images is chosen. */
const UNITS_RELEASE = '1.13.4';

/** The guide's values, where DigitalOcean still offers them. */
export const deisPlanning: Planning = {
  images: [COREOS_IMAGE, DEBIAN_IMAGE],
  sizeSlug: '512mb',
  minDiskGb: MIN_DISK_GB,
  suggest(provider, image) {
    const { name, title } = baseOf(image);
    // The public discovery service is unreliable, so only practice clusters with CoreOS use one by default.
    return { baseTitle: title, bootstrap: isSimulated({ provider }) && name !== 'debian' ? 'discovery' : 'static' };
  },
  checkValues,
  checkSize: checkSwapFits,
  checkImage: checkContents,
  downloads,
  describe,
};

function describe(spec: ClusterSpec): PlanTexts {
  const hasSwap = hasSwapUnit(spec);
  const ifInstalled = (text: string): string[] => (spec.installPlatform ? [text] : []);
  const isStepByStep = spec.stepByStep === true;
  return {
    caveat:
      'For demonstration. Fault tolerant does not mean highly available: when nodes fail, the cluster keeps working, but services are interrupted while they move to other nodes.',
    baseTitle: baseOf(spec.image).title,
    diskUse: `${hasSwap ? `${spec.swapSizeMb} MB of swap, ` : ''}Ceph's journal and the images`,
    resources: [
      ['Swap', hasSwap ? `${spec.swapSizeMb} MB on every node, set up by the fleet unit ${plain(SWAP_UNIT)}` : 'none'],
      ['etcd bootstrap', spec.bootstrap === 'discovery' ? 'discovery URL' : 'static member list, written over SSH'],
      [
        'Deis platform',
        spec.installPlatform
          ? `${plain(spec.release)}, installed and started${isStepByStep ? ' by you' : ''}, with ${spec.routerMeshSize} routers. The unit files are always those of ${UNITS_RELEASE}`
          : 'not installed',
      ],
    ],
    voters: 'etcd members',
    failures: [
      'fleet detects a dead node after 15 to 30 seconds and starts its units on other nodes. They do not move back.',
      ...ifInstalled(
        'The database, controller, registry, builder and logger have one instance each. When its node fails, a service is down for a few minutes, and the database may lose the last minute of data.',
      ),
    ],
    calls: [
      `SSH: wait for ${hasSwap && !isStepByStep ? 'etcd, fleet and swap' : 'etcd and fleet'} on every node`,
      ...(isStepByStep
        ? []
        : ifInstalled('SSH: run deisctl config, install and start, and wait until every unit runs')),
    ],
    portUse: { inPlan: 'apps and `git push`', inQuestion: 'For apps and git push. Only you can add users.' },
    afterwards: isStepByStep
      ? [
          "You take the guide's other steps. The Clusters view shows the next one, and the command that you can type in an SSH terminal instead.",
        ]
      : ifInstalled(
          'You are the administrator of the platform. Others can register only if you add them: run **Add User**.',
        ),
  };
}
