import type { Run } from '../../../../../src/core/ports/step';
import { adminSecret } from '../../../../../src/core/model/cluster/secretKeys';
import { SETTINGS, SPEC } from '../../../../samples';
import { context, OWN_KEY, type Harness } from '../../../fakes/harness';

/** A run on a new cluster whose administrator is known on this computer. */
export async function runAsAdministrator(harness: Harness): Promise<Run> {
  const { operator } = await harness.open();
  const { id } = await operator.clusters.create(
    { ...SPEC, installPlatform: false, openPorts: false },
    context(),
    OWN_KEY,
  );
  const { provider, secrets, log } = harness.world;
  await secrets.store(adminSecret(id), JSON.stringify({ username: 'ann', password: 'p' }));
  const journal = { data: await harness.journal(id) } as unknown as Run['journal'];
  const { signal } = new AbortController();
  return {
    clusterId: id,
    provider,
    platform: harness.world.platform,
    journal,
    secrets,
    log,
    signal,
    settings: SETTINGS,
    report: () => undefined,
  };
}
