import assert from 'node:assert/strict';
import path from 'node:path';
import type { AppWarning } from '../../../src/core/model/apps/checks';
import type { DeploySource } from '../../../src/core/ports/apps';
import { askAgent } from '../rig/database';
import { eventually } from '../rig/eventually';
import { context, type OpenCluster } from '../rig/window';

/** The leader looks at an app at least every five minutes. */
const ROUND_MS = 360_000;

export const fixture = (name: string, web = 1): DeploySource => ({
  kind: 'docker',
  folder: path.resolve('test/fixtures/checks', name),
  counts: { web },
});

export const namesOf = (warnings: readonly AppWarning[] = []): string[] =>
  warnings.map(({ kind, subject, isDismissed }) => `${kind} ${subject}${isDismissed === true ? ' (dismissed)' : ''}`);

/** Waits until the app's row has exactly these, and gives them. */
export const waitForWarnings = ({ operator, id }: OpenCluster, app: string, expected: readonly string[]) =>
  eventually(
    async () => {
      const { warnings = [] } = (await operator.apps.list(id, context.signal)).find((each) => each.id === app) ?? {};
      assert.deepEqual(namesOf(warnings), expected);
      return warnings;
    },
    ROUND_MS,
    1_000,
  );

/** Makes a node look at the app's files and its first page now. */
export async function assertNoWarning(cluster: OpenCluster, app: string): Promise<void> {
  const [{ name } = assert.fail()] = (await cluster.look()).nodes;
  // The second call waits longer for the files.
  for (const moment of ['afterDeploy', 'beforeDeploy'] as const)
    assert.deepEqual((await askAgent(cluster, name, 'checkApp', { app, moment })).warnings, []);
}
