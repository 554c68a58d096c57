/** An app that a program has deployed from its Compose file with the last release, so it has no deis.jsonc. */
import assert from 'node:assert/strict';
import { apiCallerQuestions } from '../../../src/core/deploy/flow/apiCallerQuestions';
import type { DeployDisplay } from '../../../src/core/deploy/flow/shared/caller';
import { visit } from '../apps/apps';
import { runPlan } from '../deploy/firstDeploy';
import { createRepository, remoteAt } from '../git/userGit';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { context, type OpenCluster } from '../rig/window';

const BLOG = 'blog';

/** One process is enough, because more would only make the update slower. */
const composeFile = (signups: string): string => `services:
  web:
    build: { context: ., target: live }
    ports: ['8000:8080']
    environment: { SIGNUPS: ${signups} }
    deploy: { replicas: 1 }
`;

/** Only the Compose file names the port and the stage. A build of the last stage fails. */
const FILES = {
  'compose.yaml': composeFile('open'),
  title: 'first',
  Dockerfile: `FROM busybox AS live
COPY title /www/
CMD echo "$(cat /www/title) and $SIGNUPS" > /www/index.html; exec httpd -f -p 8080 -h /www
FROM live AS debugging
RUN false
`,
};

const rollout: DeployDisplay['rollout'] = (_deployment, work) => work({ ...context, write: () => undefined });

/** `old` runs the code of the release. */
export async function setUpBlog(old: OpenCluster) {
  const repository = await createRepository(old, BLOG);
  await repository.commitFiles(FILES);
  await runPlan(old, BLOG, repository.folder, rollout, {});
  assert.equal(await repository.git('status', '--porcelain', '--ignored'), 'exit 0');
  return repository;
}

type Blog = Awaited<ReturnType<typeof setUpBlog>>;

async function assertServes({ operator, id }: OpenCluster, page: string): Promise<void> {
  const address = (await operator.apps.addresses.findLocal(id, BLOG, context.signal)) ?? assert.fail();
  await eventually(async () => assert.equal((await visit(address)).trim(), `200 ${page}`), 30_000);
}

/** It pushes with the key that the release has added for the shop. */
export async function assertBlogGetsOnlyCode(cluster: OpenCluster, blog: Blog): Promise<void> {
  const [node = assert.fail()] = await nodesOf(cluster.id);
  await blog.commitFiles({ title: 'pushed', 'compose.yaml': composeFile('closed') });
  const output = await blog.git('push', remoteAt(node, BLOG), 'main');
  assert.match(output, /Released v\d+ of blog[^]*exit 0$/);
  assert.match(output, /Changes in its Compose file/);
  await assertServes(cluster, 'pushed and open');
}

/** This is the upgrade step of the changelog: write the file, commit it, and deploy it unchanged. */
export async function assertBlogGetsFile(cluster: OpenCluster, blog: Blog): Promise<void> {
  const { deploys, databases } = cluster.operator;
  const display: DeployDisplay = { step: (_title, work) => work(context), rollout };
  const questions = apiCallerQuestions(databases, display);
  const { isWritten } = await deploys.writeAppFile(await cluster.look(), BLOG, blog.folder, { display, questions });
  assert.ok(isWritten);
  await blog.commitFiles({ title: 'deployed' });
  await runPlan(cluster, BLOG, blog.folder, rollout, {
    confirmCodeOnly: () => assert.fail('The deploy does not follow the file.'),
  });
  await assertServes(cluster, 'deployed and open');
}
