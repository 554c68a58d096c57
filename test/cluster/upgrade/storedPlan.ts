/** Apps whose plans the last release has stored. Their builds put a public value into a page. */
import assert from 'node:assert/strict';
import type { DeployDisplay } from '../../../src/core/deploy/flow/caller';
import type { toKeptPlan } from '../../../src/core/deploy/guess/merge/keptPlan';
import { deploy } from '../apps/apps';
import { runPlan } from '../deploy/firstDeploy';
import { createRepository } from '../git/userGit';
import { context, type OpenCluster } from '../rig/window';

/** A build that ignores the plan's stage fails. */
const FILES = {
  Dockerfile: `FROM httpd AS live
COPY title.txt /
ARG DEIS_PUBLIC_VALUES
RUN echo "$(cat /title.txt) in $VITE_COLOR" > /www/index.html
EXPOSE 80
FROM live AS debugging
RUN false
`,
  'title.txt': 'first',
  '.dockerignore': '.env',
  '.env': 'PIN=1234\nVITE_COLOR=green\n',
  'compose.yaml': `services:
    web: { build: { target: live }, ports: ['8000:80'], environment: { SIGNUPS: open, SITE_URL: 'http://localhost:8000' } }`,
};

/** `old` runs the code of the release. The app gets no processes, which would only make the update slower. */
async function storePlan(old: OpenCluster, app: string, gitignore: string) {
  const { operator, id } = old;
  const { plans } = operator;
  const repository = await createRepository(old, app);
  await repository.commitFiles({ ...FILES, '.gitignore': gitignore });
  const source = { kind: 'docker', folder: repository.folder } as const;
  const facts = await plans.readFolder(source.folder);
  const plan = plans.make(facts, { app, ...(await plans.readApps(id, app, context.signal)) });
  const { toKept } = plans as unknown as { toKept: typeof toKeptPlan };
  await operator.apps.create(id, app, context);
  await plans.keep(id, toKept(facts, plan, undefined, { isPlanned: true, isApplied: true }), context);
  await plans.configure(id, plan, new Map(), context);
  await deploy(old, app, { ...source, counts: { web: 0 } });
  await repository.addRemote();
  return { app, source, ...repository };
}

type PlannedApp = Awaited<ReturnType<typeof storePlan>>;

export async function storePlans(old: OpenCluster) {
  return {
    withIgnoredEnv: await storePlan(old, 'planned', '.env'),
    withCommittedEnv: await storePlan(old, 'pushed', ''),
  };
}

async function assertBuilt({ operator, id }: OpenCluster, app: string, title: string): Promise<void> {
  const { output } = await operator.apps.run(id, app, 'cat /www/index.html', context);
  assert.equal(output.trim(), `${title} in green`);
}

async function runWithoutQuestion(
  cluster: OpenCluster,
  { app, source }: PlannedApp,
  rollout: DeployDisplay['rollout'],
) {
  const afterNotices: DeployDisplay['rollout'] = (deployment, work) => {
    // Only a workspace remembers that a value of .env was not sent, and this test has none.
    assert.deepEqual(deployment.notices, [
      `.env and ${app} differ in PIN. Only Set App Configuration sends values from that file.`,
    ]);
    return rollout(deployment, work);
  };
  await runPlan(cluster, app, source.folder, afterNotices, {
    confirmPlan: () => assert.fail('The plan is offered again.'),
    confirmEdits: (_app, { sentences }) => assert.fail(sentences.join()),
  });
}

/** It leaves the stored plan as the release has written it. */
export async function assertOldAgentsFollowPlan(cluster: OpenCluster, planned: PlannedApp): Promise<void> {
  await runWithoutQuestion(cluster, planned, () => Promise.resolve([]));
  await cluster.operator.apps.setConfig(cluster.id, planned.app, { ADDED: 'by hand' }, context);
  await deploy(cluster, planned.app, planned.source);
  await assertBuilt(cluster, planned.app, 'first');
}

export async function assertDeployFollowsPlan(cluster: OpenCluster, planned: PlannedApp): Promise<void> {
  await planned.commitFiles({ 'title.txt': 'deployed' });
  let output = '';
  const write = (text: string): void => void (output += text);
  await runWithoutQuestion(cluster, planned, (_deployment, work) => work({ ...context, write }));
  assert.doesNotMatch(output, /public values differ/);
  await assertBuilt(cluster, planned.app, 'deployed');
}

export async function assertPushFollowsPlan(cluster: OpenCluster, planned: PlannedApp): Promise<void> {
  await planned.commitFiles({ 'title.txt': 'pushed' });
  const output = await planned.git('push', 'deis', 'main');
  assert.match(output, /exit 0$/);
  assert.doesNotMatch(output, /\bdiffer\b|Deploy This Folder/);
  await assertBuilt(cluster, planned.app, 'pushed');
}
