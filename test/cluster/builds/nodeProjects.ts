import assert from 'node:assert/strict';
import { MB } from '../../../src/core/model/measures';
import { stage } from '../rig/stage';
import { LOCKS } from './locks';
import { answers, atProcess, readsRow, type Check, type Project } from './projects';

const LIST_LAYERS = `docker history --human=false --format '{{.Size}}' "$(docker inspect --format '{{.Image}}' "$id")"`;

const addsAtMost100Mb: Check = async (project) => {
  const { layers } = stage.replicas['node:24-trixie-slim'] ?? assert.fail();
  const sizes = (await atProcess(project, LIST_LAYERS)).split('\n').slice(0, -layers.length);
  const added = sizes.reduce((sum, size) => sum + Number(size), 0) / MB;
  process.stderr.write(`${project.app}: ${added.toFixed(1)} MB above its base\n`);
  assert.ok(added > 0 && added <= 100, `The image is ${added} MB above its base.`);
};

export const NODE_PROJECTS: readonly Project[] = [
  { name: 'hono-bun', shows: 'serves with Bun', lock: LOCKS.bun, checks: [answers] },
  { name: 'vite-pnpm', shows: 'is served by nginx', lock: LOCKS.pnpm10, checks: [answers] },
  { name: 'lefthook-npm', shows: 'builds, although its prepare script needs git', lock: LOCKS.npm, checks: [answers] },
  { name: 'gyp-npm', shows: 'loads a package that node-gyp compiles', lock: LOCKS.npm, checks: [answers] },
  {
    name: 'bcrypt-pnpm9',
    shows: "runs a package's install script, and pnpm as its release command",
    lock: LOCKS.pnpm9,
    checks: [answers, ({ output }) => assert.match(output, /Migrated 42 tables/)],
  },
  {
    name: 'workspace-npm',
    shows: 'gets its own shared packages, and their database',
    lock: LOCKS.npm,
    checks: [answers, readsRow()],
  },
  { name: 'sveltekit-npm', shows: 'renders its page', lock: LOCKS.npm, checks: [answers] },
  { name: 'react-router-npm', shows: 'renders its page', lock: LOCKS.npm, checks: [answers] },
  { name: 'astro-yarn1', shows: 'renders its page', lock: LOCKS.yarn1, checks: [answers] },
  {
    name: 'nuxt-pnpm',
    shows: 'renders its page from a small image',
    lock: LOCKS.pnpm10,
    checks: [answers, addsAtMost100Mb],
  },
  { name: 'next-npm', shows: 'renders its page', lock: LOCKS.npm, checks: [answers] },
  { name: 'angular-npm', shows: 'renders its page', lock: LOCKS.npm, checks: [answers] },
];
