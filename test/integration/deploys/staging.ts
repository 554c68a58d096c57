/** One deis.jsonc, deployed under the name staging, for the tests of what an app sets for itself. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { CLUSTER_NAME } from '../../../src/agent/cluster/clusterRecord';
import { createRecord } from '../../../src/agent/cluster/recordStore';
import { CLUSTER, CONTEXT, textOf, type Files } from './computer';
import { Dockerfile, open } from './declaredSite';
import { DOMAIN } from './memoryCluster';

export const LIVE = 'https://pay.example/v1';
export const SANDBOX = 'https://sandbox.example/private-path';
export const MAIN = { release: 'migrate', processes: { worker: { command: 'work' } }, env: { PAY_URL: LIVE } };

export const fileWith = (site: object): Files => ({ 'deis.jsonc': JSON.stringify({ apps: { site } }) });

export async function staging(t: TestContext, site: object = MAIN, files: Files = {}) {
  const opened = await open(t, { Dockerfile, ...fileWith(site), ...files });
  const { cluster, computer } = opened;
  // A push fills in the addresses on the agent.
  await cluster.onAgent(() => createRecord(CLUSTER_NAME, { kind: 'cluster', secret: 'secret', domain: DOMAIN }));
  assert.equal(textOf(await computer.deployAsApiCaller('staging'), 'error'), '');
  /** Resolves with all that the deploy has said. */
  async function release(by: 'push' | 'apiCaller', next: object): Promise<string> {
    computer.write(fileWith(next));
    const shown = await (by === 'push' ? computer.push('staging') : computer.deployAsApiCaller('staging'));
    assert.equal(textOf(shown, 'error'), '');
    return textOf(shown);
  }
  return {
    ...opened,
    release,
    value: async (name = 'PAY_URL') => (await computer.readConfig('staging'))[name],
    counts: () => cluster.record('staging').scale,
    scale: (counts: Record<string, number>) => computer.core.apps.scale(CLUSTER, 'staging', counts, CONTEXT),
  };
}
