/** Which new clusters get HTTPS, and what the caller is told if one has none. */
import { platformNameOf, type ClusterSpec } from '../../core/model/cluster/cluster';
import { HTTPS_PORT } from '../../core/model/network';
import { isOnServers, isPublic } from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { readSetting } from '../settings';

export const canHaveHttps = (spec: Pick<ClusterSpec, 'platform' | 'provider' | 'openPorts'>): boolean =>
  platformNameOf(spec) === 'swarm' && isPublic(spec) && spec.openPorts;

export const withHttps = (spec: ClusterSpec): ClusterSpec => ({
  ...spec,
  httpsDirectory: readSetting('https.directoryUrl').trim(),
});

export const TERMS_NOT_ACCEPTED =
  'The cluster has no HTTPS, because "acceptTerms": true was not passed. To accept the terms of the certificate authority, run deis.https.enable with that argument.';

/** Undefined unless the setup has left HTTPS off, although it was wanted. */
export async function findMissingHttps(
  core: Operator,
  spec: ClusterSpec,
  clusterId: string,
): Promise<string | undefined> {
  if (spec.httpsDirectory === undefined || !isOnServers(spec)) return undefined;
  await core.refresh(clusterId);
  const production = core.snapshots().find(({ id }) => id === clusterId)?.production;
  return production === undefined || production.https !== undefined
    ? undefined
    : `HTTPS is off, because no server answers on port ${HTTPS_PORT}. Open that port in your vendor's firewall, and run Enable HTTPS.`;
}
