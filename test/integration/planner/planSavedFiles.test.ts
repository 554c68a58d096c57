/** What the plan can't use or can't reach is named, with its cause. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { compose, dependencies, draftPlanOf, folderOf, planIn, planOf, readInit, type Files } from './plans';
import { express, inside, manifest, site, vite } from './sites';

const USERS = 'CREATE TABLE users (id int);\n';

describe('A schema', () => {
  const unused: Record<string, [string, RegExp]> = {
    "pg_dump's custom format": [`PGDMP\x01\x0f\0\x04${USERS}`, /archive from pg_dump.*Restore Database/],
    "pg_dump's tar format": [`toc.dat\0\0\0${USERS}`, /archive from pg_dump/],
    'a fence of Markdown': [`\`\`\`sql\n${USERS}\`\`\``, /Markdown code fence/],
    'a line for MySQL': [`USE shop;\n${USERS}`, /SQL that PostgreSQL lacks, such as USE/],
  };
  for (const [title, [text, cause]] of Object.entries(unused))
    it(`with ${title} is named`, async (t) => {
      const { leftOut, chosen } = await planOf(t, { ...dependencies('pg'), 'schema.sql': text });
      assert.match(leftOut, /^schema.sql, which/m);
      assert.match(leftOut, cause);
      assert.doesNotMatch(chosen + leftOut, /"init": \{|none were found/);
    });

  it('is found in a folder with a version, and read with CR line ends', async (t) => {
    const made = await planOf(t, { ...dependencies('pg'), 'db.v2/schema.sql': `-- Users\r${USERS.trim()}\r` });
    assert.equal((await readInit(made)).sql[0]?.text, `-- Users\n${USERS}`);
  });
});

describe('An invalid list of the members of a workspace', () => {
  const lists = { 'pnpm-workspace.yaml': 'packages:\n\t- api\n', 'package.json': '{ "workspaces": ["api"], }' };
  for (const [file, text] of Object.entries(lists))
    it(`is named if it is ${file}`, async (t) => {
      const folder = await folderOf(t, { ...inside('api', express()), [file]: text });
      assert.ok((await planIn(folder)).warnings.startsWith(`${file} is not valid`));
      assert.ok((await planIn(`${folder}/api`)).warnings.startsWith(`../${file} is not valid`));
    });
});

describe('app.json', () => {
  it('loses only an entry that is not valid, and may list its processes', async (t) => {
    const given = {
      addons: ['heroku-redis'],
      env: { A: { required: 'false' } },
      formation: [{ process: 'web', quantity: 2 }],
    };
    const { chosen, leftOut } = await planOf(t, { 'app.json': JSON.stringify(given) });
    assert.match(chosen, /"redis"[^]*"web": \{ "count": 2/);
    assert.match(leftOut, /"env.A" in app.json, which is not valid/);
  });

  it('is named with the line of a missing comma', async (t) => {
    assert.match((await planOf(t, { 'app.json': '{\n"name": "a"\n"env": {}\n}' })).leftOut, /line 3/);
  });
});

describe('A development proxy', () => {
  const pages = (proxy: string): Files => ({
    ...vite(),
    'vite.config.js': `export default { server: {\n${proxy}\n} }`,
  });

  for (const search of ["'/api'", String.raw`/\/api/`])
    it(`that removes ${search} can't be replaced by a path`, async (t) => {
      const files = site(
        pages(`proxy: { '/api': { rewrite: (p) => p.replace(${search}, '') } }`),
        express("app.use('/notes', a)"),
      );
      assert.match((await planIn(await folderOf(t, files))).refusals, /only through the development server's proxy/);
    });

  it('does not count in a comment', async (t) => {
    assert.doesNotMatch((await draftPlanOf(t, pages("/*\nproxy: { '/api': target }\n*/"))).leftOut, /proxy/);
  });

  it('is named if its path is a constant', async (t) => {
    assert.match((await draftPlanOf(t, pages('proxy: { [PREFIX]: target }'))).leftOut, /development server's proxy/);
  });
});

describe('The plan names', () => {
  it("the API's routes that no path leads to", async (t) => {
    const api = express("app.use('/api', a); app.get('/auth/google', b); app.post('/webhooks/payments', c)");
    const { offered, leftOut } = await draftPlanOf(t, site(vite(), api));
    assert.match(offered, /"\/auth": "api"[^]*"\/webhooks": "api"/);
    assert.match(leftOut, /routes of the API below \/auth, \/webhooks/);
  });

  it('a mail setting for development', async (t) => {
    const files = compose(
      'web: { build: ., environment: [EMAIL_BACKEND=django.core.mail.backends.console.EmailBackend] }',
    );
    assert.match((await planOf(t, files)).warnings, /The app delivers no mail, because it gets EMAIL_BACKEND/);
  });

  const settings = {
    allowedActionOrigins: [
      manifest({ start: 'react-router-serve build' }, '', { devDependencies: { '@react-router/dev': '^8.3.0' } }),
      'react-router.config.ts',
    ],
    allowedDomains: [manifest({}, '', { dependencies: { astro: '^7' } }), 'astro.config.mjs'],
  } as const;
  for (const [setting, [files, configuration]] of Object.entries(settings))
    it(`${setting} until it is set, and refuses nothing`, async (t) => {
      const lacking = await planOf(t, { ...files, [configuration]: "import node from '@astrojs/node';" });
      assert.deepEqual([lacking.warnings.includes(setting), lacking.refusals], [true, '']);
      assert.equal((await planOf(t, { ...files, [configuration]: `'@astrojs/node'; ${setting}: []` })).warnings, '');
    });
});

describe('A written Dockerfile installs the packages', () => {
  it('after the code if Yarn 1 has its program in the project', async (t) => {
    const files = { ...express(), 'yarn.lock': '', '.yarnrc': 'yarn-path a', '.yarn/releases/a': '' };
    assert.doesNotMatch((await draftPlanOf(t, files)).dockerfile, /COPY .*package\.json/);
  });

  it("with pnpm's hooks", async (t) => {
    const files = { ...express(), 'pnpm-lock.yaml': '', '.pnpmfile.mjs': '' };
    assert.match((await draftPlanOf(t, files)).dockerfile, /COPY .*\.pnpmfile\.mjs/);
  });
});
