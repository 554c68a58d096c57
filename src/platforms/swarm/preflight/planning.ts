import type { Image, Size } from '../../../core/model/machines/cloud';
import type { ClusterSpec } from '../../../core/model/cluster/cluster';
import { isStaging } from '../../../core/model/apps/https';
import { obstacle, warning, type Obstacle } from '../../../core/model/obstacles';
import { isSimulated, hasAccount } from '../../../core/model/machines/providers';
import type { Planning, PlanTexts } from '../../../core/ports/platformTraits';
import { plain } from '../../../core/preflight/planDocument';
import { directoryProblem, isLetsEncrypt } from '../../../protocol/https';
import { swapSizeMbFor } from '../setup/userData';
import { SERVER_SOFTWARE } from '../setup/serverSoftware';

const IMAGE = 'debian-13-x64';
const BASE_TITLE = 'Debian 13';
const MIN_DISK_GB = 10;
/** The system with its packages takes 3 GB. The rest is for a few images, each packed and unpacked. */
const RESERVED_DISK_GB = 7;

export const swarmPlanning: Planning = {
  images: [IMAGE],
  minDiskGb: MIN_DISK_GB,
  suggest: (provider, _image, size) => ({
    baseTitle: BASE_TITLE,
    bootstrap: 'static',
    // Containers use the swap of the computer, and a server keeps its own.
    swapSizeMb: hasAccount({ provider }) ? swapSizeMbFor(size?.diskGb ?? MIN_DISK_GB) : 0,
  }),
  checkValues: (spec) =>
    isSimulated(spec)
      ? [obstacle('The practice cloud does not simulate Docker Swarm. Choose another provider, such as local.')]
      : checkAuthority(spec),
  checkSize,
  checkImage,
  onServers: SERVER_SOFTWARE,
  describe,
};

function checkAuthority({ httpsDirectory }: ClusterSpec): Obstacle[] {
  if (httpsDirectory === undefined) return [];
  const advice = 'Check the setting deis.https.directoryUrl.';
  const problem = directoryProblem(httpsDirectory);
  if (problem !== undefined) return [obstacle(`${problem} ${advice}`)];
  return isStaging(httpsDirectory) ? [warning(`Browsers reject the certificates of a staging service. ${advice}`)] : [];
}

function describeHttps({ httpsDirectory: directory }: ClusterSpec): string[] {
  if (directory === undefined || directoryProblem(directory) !== undefined) return [];
  const terms = isLetsEncrypt(directory)
    ? "the [Subscriber Agreement of Let's Encrypt](https://letsencrypt.org/repository/)"
    : `the terms of the certificate authority at ${plain(directory)}`;
  return [
    `Apps get HTTPS, and their names appear in public certificate logs. **Create Cluster accepts ${terms}.** To decline, choose Create Cluster without HTTPS.`,
  ];
}

function checkSize({ diskGb }: Size, { swapSizeMb }: ClusterSpec): Obstacle[] {
  const maxSwapMb = (diskGb - RESERVED_DISK_GB) * 1024;
  const message = `${swapSizeMb} MB of swap does not fit on a disk of ${diskGb} GB: the system and the images need ${RESERVED_DISK_GB} GB. Use at most ${maxSwapMb} MB.`;
  return swapSizeMb > maxSwapMb ? [obstacle(message)] : [];
}

function checkImage({ slug, name }: Image, advice: string): Obstacle[] {
  return slug === IMAGE ? [] : [obstacle(`Nodes of Docker Swarm can't run ${slug ?? name}. ${advice}`)];
}

function describe(spec: ClusterSpec): PlanTexts {
  const swap = spec.swapSizeMb === 0 ? 'none' : `${spec.swapSizeMb} MB on every node`;
  return {
    caveat:
      'Apps are stateless: the files that an app writes are lost when it is deployed again or moves to another node. Keep its data in a database or a shared folder.',
    baseTitle: BASE_TITLE,
    diskUse: 'the system, swap and the images',
    resources: [
      ['Platform', "Docker Swarm, HAProxy and a registry on every node, all from Debian's packages"],
      ...(hasAccount(spec) ? [['Swap', swap] as const] : []),
    ],
    voters: 'managers',
    failures: [
      'Every node has a router and the images of all apps. A new app has three processes, each on a different node.',
      'If a node fails, Swarm restarts its processes on other nodes, usually within a minute. Meanwhile the remaining processes serve all requests.',
    ],
    calls: ['SSH: wait for the packages, upload the agent, and make every node a manager'],
    portUse: { inPlan: 'apps and `git push`', inQuestion: 'For apps and git push. Only keys that you add can push.' },
    afterwards: [
      ...describeHttps(spec),
      'If you have started a deploy, it continues by itself. Otherwise, run **Deploy App** on the folder of your app.',
    ],
  };
}
