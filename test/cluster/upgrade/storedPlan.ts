/** An app whose plan the last release has stored. It is deployed again before the update and after it. */
import assert from 'node:assert/strict';
import type { Deployment } from '../../../src/core/deploy/flow/deployment';
import type { toKeptPlan } from '../../../src/core/deploy/merge/keptPlan';
import { folderOf, deploy } from '../apps/apps';
import { runPlan } from '../deploy/firstDeploy';
import { context, type OpenCluster } from '../rig/window';

const APP = 'planned';
const { folder } = folderOf({
  Dockerfile: 'FROM httpd AS live\nEXPOSE 80\nFROM live AS debugging\nRUN false\n',
  '.dockerignore': '.env',
  '.env': 'PIN=1234',
  'compose.yaml': `services:
    web: { build: { target: live }, ports: ['8000:80'], environment: { SIGNUPS: open, SITE_URL: 'http://localhost:8000' } }`,
});

async function readPlan({ operator: { plans }, id }: OpenCluster) {
  const facts = await plans.readFolder(folder);
  const apps = await plans.readApps(id, APP, context.signal);
  return { facts, ...apps, plan: plans.make(facts, { app: APP, ...apps }) };
}

/** `old` runs the code of the release. */
export async function storePlan(old: OpenCluster): Promise<void> {
  const { operator, id } = old;
  const { facts, plan } = await readPlan(old);
  const { toKept } = operator.plans as unknown as { toKept: typeof toKeptPlan };
  await operator.apps.create(id, APP, context);
  await operator.plans.keep(id, toKept(facts, plan, undefined, { isPlanned: true, isApplied: true }), context);
  await operator.plans.configure(id, plan, new Map(), context);
  await deploy(old, APP, { kind: 'docker', folder, counts: { web: 0 } });
}

/** The next deploy asks nothing. A program builds the plan's stage, because the last one would fail. */
export async function assertPlanIsFollowed(cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  assert.equal((await operator.plans.recall(id, APP, context))?.app, APP);
  const stopBeforeBuild = async ({ notices }: Deployment) => {
    // Only a workspace remembers that a value of .env was not sent, and this test has none.
    assert.deepEqual(notices, [
      '.env and planned differ in PIN. Only Set App Configuration sends values from that file.',
    ]);
    return [];
  };
  await runPlan(cluster, APP, folder, stopBeforeBuild, {
    confirmEdits: (_app, { sentences }) => assert.fail(sentences.join()),
  });
  await operator.apps.setConfig(id, APP, { CHANGED: String(Date.now()) }, context);
  await deploy(cluster, APP, { kind: 'docker', folder });
}
