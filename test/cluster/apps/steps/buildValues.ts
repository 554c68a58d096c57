import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import path from 'node:path';
import { createRepository } from '../../git/userGit';
import { context } from '../../rig/window';
import { deploy, folderOf, visit } from '../apps';
import type { AppsCluster } from '../cluster';

const FIRST = 'first-secret-value';
const SECOND = 'the-second\nsecret-of-two-lines';

/** The page has the length of the secret, then the environment of a later step. */
const MONOREPO = {
  '.dockerignore': '**/.env*\n',
  'shared/data.sqlite3': '',
  'apps/web/.env.production': 'VITE_API=file\nVITE_URL="${VITE_API}/a b"\nMY_HIDDEN=hidden\n',
  'apps/web/package.json': '{ "dependencies": { "socket.io": "4" } }',
  'apps/web/Procfile': 'web: httpd -f -p 80 -h /www\n',
  'apps/web/Dockerfile': `# syntax=docker/dockerfile:1
FROM busybox
COPY shared /shared
RUN --mount=type=secret,id=my_token,required \\
  cat /run/secrets/*; echo; wc -c < /run/secrets/my_token > /www/index.html
ARG DEIS_PUBLIC_VALUES
ARG MY_LISTED MY_UNLISTED MY_HIDDEN
RUN env | grep -E '^(VITE|MY|DEIS)_' | sort >> /www/index.html
`,
};

const sourceIn = (top: string) => ({ kind: 'docker', folder: path.join(top, 'apps/web'), context: top }) as const;

export async function testBuildValues(cluster: AppsCluster): Promise<void> {
  const { id, apps, onAll } = cluster;
  const { folder } = folderOf(MONOREPO);
  await apps.create(id, 'built', context);
  const values = { VITE_API: 'config', MY_TOKEN: FIRST, MY_LISTED: `it's "$1"`, MY_UNLISTED: 'no', OTHER: 'no' };
  assert.equal(await apps.setConfig(id, 'built', values, context), undefined);
  let output = '';
  const write = (text: string): void => void (output += text);
  const first = await deploy(cluster, 'built', sourceIn(folder), {
    write,
    async offerBuildVariables(uses) {
      assert.equal(uses.map(({ name, by }) => `${by} ${name}`).join(), 'secret MY_TOKEN,arg MY_LISTED,arg MY_UNLISTED');
      await apps.setSettings(id, 'built', { buildValues: ['MY_TOKEN', 'MY_LISTED'] }, context);
    },
  });
  const page = `MY_LISTED=it's "$1"\nVITE_API=config\nVITE_URL=config/a b\n`;
  assert.equal(await visit(first.address), `200 ${FIRST.length}\n${page}`, output);
  assert.deepEqual([first.isAnswering, first.rotation], [true, { processes: 3, library: 'socket.io' }]);
  assert.match(first.warnings?.join() ?? '', /SQLite.*shared\/data\.sqlite3/);

  await apps.scale(id, 'built', { web: 1 }, context);
  const told = await apps.setConfig(id, 'built', { MY_TOKEN: SECOND, VITE_NEW: 'new', OTHER: '2' }, context);
  assert.match(told ?? '', /of MY_TOKEN, VITE_NEW, so a new deploy is needed/);
  // Another clone lacks the .env file, so the build takes the values that the release has kept.
  const clone = await createRepository(cluster, 'built');
  cpSync(folder, clone.folder, { recursive: true, filter: (file) => !file.endsWith('.env.production') });
  await clone.commitFiles({});
  const second = await deploy(cluster, 'built', sourceIn(clone.folder), { write });
  assert.match(second.warnings?.join() ?? '', /differ from the last build's: VITE_NEW is new\./);
  assert.equal(await visit(first.address), `200 ${SECOND.length}\n${page.replace('VITE_URL', 'VITE_NEW=new\n$&')}`);
  assert.match(output, /COPY shared \/shared\n#\d+ CACHED/);
  assert.match(output, /^#\d+ [\d.]+ \[hidden\]$/m);
  assert.doesNotMatch(output, /first-secret|the-second|two-lines/);

  // The ARG shows that the search finds what is in an image. The patterns do not match themselves in the journal.
  const search = `{ docker ps --filter name=built --format '{{.Image}}' | xargs -r docker save; journalctl; } |
      grep -aoE 'two-line[s]|first-secre[t]|MY_LISTE[D]=' | sort -u`;
  assert.deepEqual([...new Set(await onAll(search))], ['MY_LISTED=']);
}
