import type { TestContext } from 'node:test';
import { useLaptopDocker } from '../rig/laptopDocker';
import { context, sharedCluster, type OpenCluster } from '../rig/window';

/**
 * Three nodes with a laptop's memory, whose limit stays for the later files. The first project with a database makes the product install
 * the server. Dispose the operator.
 */
export function openBuildCluster(): Promise<OpenCluster> {
  useLaptopDocker();
  return sharedCluster('builds', { instances: 3 });
}

/** The app's database goes too, so that the test can run again on the same cluster. */
export function destroyAfter(t: TestContext, { operator, id }: OpenCluster, app: string): void {
  t.after(async () => {
    const { existing } = await operator.databases.plan(id, app, context.signal);
    await operator.apps.destroy(id, app, context);
    if (existing !== undefined) await operator.databases.destroy(id, app, context);
  });
}
