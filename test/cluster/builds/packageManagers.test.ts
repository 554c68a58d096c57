/** The package managers that languages.test.ts leaves out. Only their Dockerfiles differ, so they need no cluster. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { it, type TestContext } from 'node:test';
import type { Operator } from '../../../src/core/operator';
import { run } from '../../base/program';
import { eventually } from '../rig/eventually';
import { openOperator } from '../rig/window';
import { LOCKS, type Lock } from './locks';
import { assertPlainImage } from './pythonImage';
import { copyProject, NEEDS_REPLICAS, useRealPackages } from './realPackages';

const PROJECTS = {
  'astro-yarn1': LOCKS.yarn1,
  'flask-poetry': LOCKS.poetry,
  'script-pipenv': LOCKS.pipenv,
  'vite-pnpm': LOCKS.pnpm10,
  'hono-bun': LOCKS.bun,
};

/** The rig's `docker` sees none of the test's folders. */
const BUILD = 'tar -C "$0" -c . | docker build --pull --progress=plain --tag "$1" -';
const PORT = 5000;

const docker = async (...words: string[]): Promise<string> => (await run('docker', ...words)).trim();

async function buildAndVisit(t: TestContext, { deploys }: Operator, name: string, lock: Lock): Promise<void> {
  const folder = await copyProject(name, lock);
  const [{ dockerfile } = assert.fail('No Dockerfile was drafted.')] = await deploys.draftDockerfiles(folder);
  writeFileSync(path.join(folder, 'Dockerfile'), dockerfile);
  await run('sh', '-c', BUILD, folder, name);

  const id = await docker('run', '--detach', '--network=none', `--env=PORT=${PORT}`, name);
  t.after(() => docker('rm', '--force', id));
  const visit = () =>
    docker('run', '--rm', `--network=container:${id}`, 'busybox', 'wget', '-qO-', `http://127.0.0.1:${PORT}/`);
  const page = await eventually(visit, 30_000).catch(async (error: unknown) =>
    assert.fail(`${String(error)}\n${await run('sh', '-c', 'docker logs "$0" 2>&1', id)}`),
  );
  assert.match(page, /The answer is 42\./);
  if (lock.image.startsWith('python')) await assertPlainImage((script) => docker('exec', id, 'sh', '-ec', script));
}

it('In plain Docker', { ...NEEDS_REPLICAS, concurrency: 3, timeout: 900_000 }, async (story) => {
  await useRealPackages(story);
  const operator = await openOperator('drafts');
  story.after(() => operator.dispose());
  await Promise.all(
    Object.entries(PROJECTS).map(([name, lock]) =>
      story.test(`${name} builds, and starts without a network`, (t) => buildAndVisit(t, operator, name, lock)),
    ),
  );
});
