import type { PlatformVerb } from '../../../core/model/requests';
import type { Run } from '../../../core/ports/step';

/**
 * Stores whether the cluster should have a platform, which Resume Setup then installs if it is missing. The choice is
 * made when the cluster is created, and changed by installing, starting or uninstalling the platform.
 */
export async function keepChoice({ journal }: Run, verb: PlatformVerb): Promise<void> {
  const installPlatform =
    verb === 'install' || verb === 'start' || (verb !== 'uninstall' && journal.data.spec.installPlatform);
  if (installPlatform !== journal.data.spec.installPlatform) {
    await journal.change((data) => {
      data.spec = { ...data.spec, installPlatform };
    });
  }
}
