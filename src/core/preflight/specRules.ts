import { GUIDE_NODES, MAX_NODES, MIN_NODES } from '../defaults/nodes';
import type { ClusterSpec } from '../model/cluster/cluster';
import { describeMajority } from '../model/quorum';
import { domainProblem, parseDomain } from '../model/apps/domain';
import { obstacle, warning, type Obstacle } from '../model/obstacles';
import type { Platform } from '../ports/platform';

/** Checks the values without any request. */
export const checkSpec = (
  spec: ClusterSpec,
  { planning, consensus }: Pick<Platform, 'planning' | 'consensus'>,
): Obstacle[] => [
  ...checkPrefix(spec),
  ...checkInstances(spec.instances, consensus),
  ...planning.checkValues(spec),
  ...checkSwap(spec),
  ...checkDomain(spec),
];

/**
 * Machine names become host names: DigitalOcean allows letters, digits, dashes and dots. `-N` is appended to the
 * prefix.
 */
export function checkPrefix({ prefix }: Pick<ClusterSpec, 'prefix'>): Obstacle[] {
  const invalid = (rule: string): Obstacle[] => [
    obstacle(`"${prefix.slice(0, 60)}" is not a valid name prefix. ${rule}`),
  ];
  if (!/^[a-z0-9-]{1,50}$/.test(prefix)) return invalid('Use 1 to 50 lowercase letters, digits and dashes.');
  return /^-|-$/.test(prefix) ? invalid("It can't begin or end with a dash.") : [];
}

function checkInstances(instances: number, consensus: string): Obstacle[] {
  if (!Number.isInteger(instances) || instances < MIN_NODES || instances > MAX_NODES) {
    return [obstacle(`A cluster has ${MIN_NODES} to ${MAX_NODES} nodes, not ${instances}.`)];
  }
  const explanation = describeMajority(instances, consensus);
  if (instances % 2 === 0) {
    return [
      warning(`${explanation}: no more than with ${instances - 1}. The last node adds cost but no fault tolerance.`),
    ];
  }
  if (instances < GUIDE_NODES) {
    return [warning(`${explanation}. With ${GUIDE_NODES} nodes, 2 may fail.`)];
  }
  return [];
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

/** The spec with its domain normalized. */
export function withCleanDomain(spec: ClusterSpec): ClusterSpec {
  const parsed = spec.domain === undefined ? undefined : parseDomain(spec.domain);
  return parsed !== undefined && 'domain' in parsed ? { ...spec, domain: parsed.domain } : spec;
}

function checkDomain({ domain }: ClusterSpec): Obstacle[] {
  const problem = domain === undefined ? undefined : domainProblem(domain);
  return problem === undefined ? [] : [obstacle(problem)];
}
