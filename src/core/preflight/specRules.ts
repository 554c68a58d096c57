import { GUIDE_NODES, MAX_NODES, MIN_NODES, type ClusterSpec } from '../model/cluster';
import { describeMajority } from '../model/quorum';
import type { Obstacle } from '../model/requests';
import { domainProblem, parseDomain } from '../model/domain';

export const obstacle = (message: string, remedy?: Obstacle['remedy']): Obstacle => ({
  message,
  isWarning: false,
  ...(remedy === undefined ? {} : { remedy }),
});
export const warning = (message: string, remedy?: Obstacle['remedy']): Obstacle => ({
  ...obstacle(message, remedy),
  isWarning: true,
});

/** Checks the values without any request. */
export const checkSpec = (spec: ClusterSpec): Obstacle[] => [
  ...checkPrefix(spec),
  ...checkInstances(spec.instances),
  ...checkRouters(spec),
  ...checkSwap(spec),
  ...checkRelease(spec),
  ...checkDomain(spec),
];

/**
 * Droplet names become host names: DigitalOcean allows letters, digits, dashes and dots. `-N` is appended to the
 * prefix.
 */
export function checkPrefix({ prefix }: Pick<ClusterSpec, 'prefix'>): Obstacle[] {
  const isName = /^[a-z0-9-]{1,50}$/.test(prefix) && !prefix.startsWith('-') && !prefix.endsWith('-');
  return isName
    ? []
    : [
        obstacle(
          `"${prefix.slice(0, 60)}" is not a valid name prefix. Use at most 50 lowercase letters, digits and dashes.`,
        ),
      ];
}

function checkInstances(instances: number): Obstacle[] {
  if (!Number.isInteger(instances) || instances < MIN_NODES || instances > MAX_NODES) {
    return [obstacle(`A cluster has ${MIN_NODES} to ${MAX_NODES} nodes, not ${instances}.`)];
  }
  const explanation = describeMajority(instances);
  if (instances % 2 === 0) {
    return [
      warning(`${explanation}: no more than with ${instances - 1}. The last node adds cost but no fault tolerance.`),
    ];
  }
  if (instances < GUIDE_NODES) {
    return [
      warning(
        `${explanation}. With ${GUIDE_NODES}, 2 may fail. The guide reports "strange failures" after the loss of one of three nodes.`,
      ),
    ];
  }
  return [];
}

function checkRouters({ routerMeshSize, instances, installPlatform }: ClusterSpec): Obstacle[] {
  if (!installPlatform) {
    return [];
  }
  if (!Number.isInteger(routerMeshSize) || routerMeshSize < 1) {
    return [obstacle(`The router mesh needs at least one router, not ${routerMeshSize}.`)];
  }
  return routerMeshSize > instances
    ? [
        obstacle(
          `${routerMeshSize} routers don't fit on ${instances} nodes, since a node runs at most one. Use at most ${instances} routers.`,
        ),
      ]
    : [];
}

/** Smaller swap files have no effect. */
const MIN_SWAP_MB = 64;
export const MAX_SWAP_MB = 1024 * 1024;
export const isSwapSize = (mb: number): boolean =>
  mb === 0 || (Number.isInteger(mb) && mb >= MIN_SWAP_MB && mb <= MAX_SWAP_MB);

function checkSwap({ swapSizeMb }: ClusterSpec): Obstacle[] {
  return isSwapSize(swapSizeMb)
    ? []
    : [
        obstacle(
          `Invalid swap size: ${swapSizeMb} MB. Use a whole number of at least ${MIN_SWAP_MB}, or 0 for no swap.`,
        ),
      ];
}

export const isRelease = (release: string): boolean => /^1\.13\.\d+$/.test(release);

function checkRelease({ release }: ClusterSpec): Obstacle[] {
  return isRelease(release)
    ? []
    : [obstacle(`"${release}" is not a release of Deis 1.13. Use 1.13.4, the latest release.`)];
}

/** The spec with its domain normalized. */
export function withCleanDomain(spec: ClusterSpec): ClusterSpec {
  const parsed = spec.domain === undefined ? undefined : parseDomain(spec.domain);
  return parsed !== undefined && 'domain' in parsed ? { ...spec, domain: parsed.domain } : spec;
}

function checkDomain({ domain }: ClusterSpec): Obstacle[] {
  const problem = domain === undefined ? undefined : domainProblem(domain);
  return problem === undefined ? [] : [obstacle(problem)];
}
