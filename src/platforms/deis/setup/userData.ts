import { baseOf } from '../bases/base';
import { DOCKER, ETCD, FLEET, ORIGINAL_INSTALLER_URL, UNIT_FILES, type SourceFile } from '../model/sources';
import { ClusterError } from '../../../core/model/errors';
import type { Run } from '../../../core/ports/step';
import { bootstrapHostKeySecret, discoveryUrlSecret } from '../../../core/model/secretKeys';
import { describeKey, readPrivateKey } from '../../../core/keys/privateKey';

/**
 * The user data of every node. The discovery URL is left out once etcd has formed: later nodes wait for a list of
 * members.
 */
export async function userDataOf(run: Run): Promise<string> {
  const { spec, bootstrapHostKey: publicLine, fleetSha256, isFormed } = run.journal.data;
  const { installerUrl } = run.settings;
  const privateFile = await run.secrets.get(bootstrapHostKeySecret(run.clusterId));
  const hasDiscovery = spec.bootstrap === 'discovery' && isFormed !== true;
  const discoveryUrl = hasDiscovery ? await run.secrets.get(discoveryUrlSecret(run.clusterId)) : undefined;
  if (privateFile === undefined || publicLine === undefined || (hasDiscovery && discoveryUrl === undefined)) {
    throw new ClusterError(
      `The bootstrap secrets of cluster ${run.clusterId} are not in this computer's secret storage. Destroy the cluster and create a new one.`,
      { code: 'secretMissing', remedy: 'destroyCluster' },
    );
  }
  const withNodeUrl = (source: SourceFile): SourceFile => ({
    ...source,
    url: run.provider.outside.urlForNodes(source.url),
  });
  const fleet = fleetSha256 === undefined ? FLEET : { ...FLEET, sha256: fleetSha256 };
  return baseOf(spec.image).renderUserData({
    ...(discoveryUrl === undefined ? {} : { discoveryUrl }),
    swapSizeMb: spec.swapSizeMb,
    release: spec.release,
    bootstrapHostKey: { privateFile, publicLine },
    publicKey: describeKey(await readPrivateKey(run)).publicLine,
    ...(installerUrl === ORIGINAL_INSTALLER_URL ? {} : { installerUrl }),
    sources: { archives: [DOCKER, ETCD, fleet].map(withNodeUrl), units: UNIT_FILES.map(withNodeUrl) },
  });
}
