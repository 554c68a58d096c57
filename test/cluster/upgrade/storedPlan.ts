/** An app whose plan version 0.5.0 has stored. It is deployed again before the update and after it. */
import assert from 'node:assert/strict';
import { folderOf, deploy } from '../apps/apps';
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
  await operator.apps.create(id, APP, context);
  await operator.plans.keep(
    id,
    operator.plans.toKept(facts, plan, undefined, { isPlanned: true, isApplied: true }),
    context,
  );
  await operator.plans.configure(id, plan, new Map(), context);
  await deploy(old, APP, { kind: 'docker', folder, counts: { web: 0 } });
}

/** The next deploy asks and says nothing. A program builds the plan's stage, because the last one would fail. */
export async function assertPlanIsFollowed(cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  const memory = await operator.plans.recall(id, APP, context);
  const state = { ...(await readPlan(cluster)), memory, renamed: {}, told: [] };
  const review = await operator.plans.review(id, folder, state, context);
  assert.deepEqual([memory?.app, review.sentences], [APP, []]);
  const { notices } = review.conclude('postponed');
  assert.deepEqual(notices, []);
  await operator.apps.setConfig(id, APP, { CHANGED: String(Date.now()) }, context);
  await deploy(cluster, APP, { kind: 'docker', folder });
}
