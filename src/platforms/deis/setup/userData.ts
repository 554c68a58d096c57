import { baseOf } from '../bases/base';
import { DOCKER, ETCD, FLEET, ORIGINAL_INSTALLER_URL, UNIT_FILES, type SourceFile } from '../model/sources';
import type { Run } from '../../../core/ports/step';
import { discoveryUrlSecret } from '../../../core/model/secretKeys';
import { readBootstrapSecret, readFirstLogin } from '../../../core/keys/firstLogin';

/**
 * The user data of every node. The discovery URL is left out once etcd has formed: later nodes wait for a list of
 * members.
 */
export async function userDataOf(run: Run): Promise<string> {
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
