import assert from 'node:assert/strict';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { openProject } from '../../../src/core/deploy/project/facts/project';
import { listMembers } from '../../../src/core/deploy/project/facts/workspace';
import { writeDraft } from '../../../src/core/deploy/drafts/writeDraft';
import { findFallback } from '../../../src/core/deploy/drafts/fallbacks';
import { packFolder } from '../../../src/core/deploy/pack/packFolder';
import { folderOf, planIn, type Files } from './plans';

const manifest = (name: string, scripts: object, ...packages: string[]): string =>
  JSON.stringify({ name, scripts, dependencies: Object.fromEntries(packages.map((each) => [each, '*'])) });

const START = { start: 'node server.js' };
const WORKSPACE: Files = {
  'package.json': '{"workspaces":["apps/*","packages/*"]}',
  'apps/api/package.json': manifest('api', START, 'db'),
  'packages/db/package.json': manifest('db', { build: 'tsc' }, 'pg', 'drizzle-kit', 'types'),
  'packages/db/drizzle.config.ts': '',
  'packages/types/package.json': manifest('types', { build: 'tsc' }),
};

async function planOfMember(t: TestContext, files: Files = {}, member = 'apps/api') {
  const root = await folderOf(t, { ...WORKSPACE, ...files });
  const folder = path.join(root, member);
  const made = await planIn(folder);
  const draft = made.draft.dockerfiles.get('site')?.draft ?? assert.fail(made.refusals);
  return { ...made, root, folder, draft, dockerfile: draft.dockerfile };
}

async function packMember(t: TestContext, files: Files) {
  const { root, folder, draft, dockerfile } = await planOfMember(t, files);
  await writeDraft(folder, draft);
  const folders = folderReader.withDockerfile('apps/api/Dockerfile');
  return await packFolder(folders, { folder: root, dockerfile, place: 'apps/api/' }, t.signal, () => undefined);
}

it("The members of a workspace are those that the root's patterns list", async (t) => {
  const folders = ['apps/a', 'apps/old', 'libs/deep/b', 'other', 'server'];
  const root = await folderOf(t, {
    'pnpm-workspace.yaml': 'packages: ["{apps,sites}/*", "!**/old", "libs/**", ./server/]',
    ...Object.fromEntries(folders.map((folder) => [`${folder}/package.json`, '{}'])),
  });

  const members = await listMembers(await openProject(folderReader, root));

  assert.deepEqual(
    members.map(({ folder }) => folder),
    ['server', 'apps/a', 'libs/deep/b'],
  );
});

describe("A member's Dockerfile", () => {
  const PNPM = { 'package.json': '{}', 'pnpm-workspace.yaml': 'packages: [apps/*, packages/*]' };
  const CASES: Record<string, [Files, RegExp]> = {
    "has npm's lock file": [{ 'package-lock.json': '{}' }, /npm ci --include-workspace-root -w \.\/apps\/api\n/],
    "has pnpm's lock file": [{ ...PNPM, 'pnpm-lock.yaml': '' }, /--frozen-lockfile.* --filter '\{apps\/api\}\.\.\.'/],
    "has Yarn's lock file": [{ 'yarn.lock': '', '.yarnrc.yml': '' }, /yarn install --immutable\n/],
    'makes pnpm link a sibling with a plain version': [PNPM, /link-workspace-packages/],
    'fails without a sibling that no lock file names': [{}, /COPY packages\/db\/package\.json/],
    "has the root's version of Node": [{ '.nvmrc': '22' }, /FROM node:22/],
    'builds each sibling after its dependencies': [{}, /types && npm run build\n.*db && npm run build/],
    'builds a sibling that only the code names': [
      { 'apps/api/package.json': manifest('api', START), 'apps/api/server.js': "require('types')" },
      /types && npm run build/,
    ],
    "generates a sibling's Prisma client": [
      { 'packages/db/package.json': manifest('db', {}, 'prisma'), 'packages/db/prisma/schema.prisma': '' },
      /packages\/db\/ && npx prisma generate\n/,
    ],
    'serves pages that are built into another folder': [
      { 'apps/api/package.json': manifest('web', { build: 'vite build --outDir ../../dist/web' }) },
      /for site in \.\.\/\.\.\/dist\/web /,
    ],
    "copies the code before a sibling's install script": [
      { 'packages/db/package.json': manifest('db', { postinstall: 'tsc' }) },
      /COPY \. \.\nRUN npm install/,
    ],
  };
  for (const [title, [files, expected]] of Object.entries(CASES))
    it(title, async (t) => assert.match((await planOfMember(t, files)).dockerfile, expected));

  it('installs all members after a build that lacks a package', async (t) => {
    const { draft } = await planOfMember(t);
    assert.match(findFallback(draft, ['sh: 1: tsc: not found'])?.dockerfile ?? '', /RUN npm install\n/);
  });
});

describe("A member's upload", () => {
  it("lacks the secrets and the root's Procfile", async (t) => {
    const unwanted = { '.env': '', 'a.key': '', 'apps/api/b.key': '', 'c.key': '', Procfile: 'web: other' };
    const lists = { '.dockerignore': 'a.key\r\n', 'apps/api/.dockerignore': 'b.key', '.gitignore': 'c.key' };
    const { packed } = await packMember(t, { ...unwanted, ...lists });
    assert.deepEqual(
      packed.names.filter((name) => name in unwanted),
      [],
    );
  });

  it("has the siblings that the root's .dockerignore excludes", async (t) => {
    const { packed } = await packMember(t, { '.dockerignore': 'packages/' });
    assert.ok(packed.names.includes('packages/db/package.json'));
  });

  it("shows a change of a sibling's schema", async (t) => {
    const hashOf = async (text: string) => (await packMember(t, { 'packages/db/schema.ts': text })).schemaHash;
    assert.notEqual(await hashOf('one table'), await hashOf('two tables'));
  });
});

describe("A member's plan", () => {
  const OF_SIBLING = /"database": true, .. Because of pg[^]*cd \/app\/packages\/db && npx drizzle-kit push/;

  it("has a sibling's database and migration", async (t) => assert.match((await planOfMember(t)).chosen, OF_SIBLING));

  it('still has them after the Dockerfile is written', async (t) => {
    const { folder, draft } = await planOfMember(t);
    await writeDraft(folder, draft);
    assert.match((await planIn(folder)).chosen, OF_SIBLING);
  });

  it("has the migration of the root's Prisma schema", async (t) => {
    const { chosen } = await planOfMember(t, {
      'package.json': '{"workspaces":["apps/*"],"devDependencies":{"prisma":"6"}}',
      'apps/api/package.json': manifest('api', START, '@prisma/client'),
      'prisma/schema.prisma': 'provider = "postgresql"',
    });
    assert.match(chosen, /cd \/app && npx prisma db push"/);
  });

  it('has no database for static pages', async (t) => {
    const files = { 'apps/web/package.json': manifest('web', { build: 'vite build' }, 'db') };
    assert.doesNotMatch((await planOfMember(t, files, 'apps/web')).chosen, /"database"/);
  });

  it('has no database of a server whose types it imports', async (t) => {
    const files = {
      'apps/web/package.json': manifest('web', START, 'api'),
      'apps/web/a.ts': "import type { A } from 'api'",
    };
    assert.doesNotMatch((await planOfMember(t, files, 'apps/web')).chosen, /"database"/);
  });
});

describe('A sibling of version 1.2.3', () => {
  const fits = { '^2.0.0': false, '~1.1.0': false, '1.0.0': false, '~1.2.0': true, '1': true, 'workspace:^2': true };
  for (const [range, isLinked] of Object.entries(fits))
    it(`gets ${isLinked ? 'no' : 'a'} refusal if it is listed as ${range}`, async (t) => {
      const { refusals, folder, draft } = await planOfMember(t, {
        'apps/api/package.json': JSON.stringify({ scripts: START, dependencies: { db: range } }),
        'packages/db/package.json': '{"name":"db","version":"1.2.3"}',
      });
      assert.equal(refusals.includes("registry's package"), !isLinked);
      await writeDraft(folder, draft);
      assert.equal((await planIn(folder)).refusals, refusals);
    });
});
