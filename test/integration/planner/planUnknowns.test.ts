/** The plan names what it does not understand. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { compose, dependencies, Dockerfile, folderOf, having, planIn, planOf, withEnv } from './plans';
import { withNewAddress } from '../../../src/core/deploy/addresses/newAddresses';

const PG = dependencies('pg');

describe("A secret's default in the code", () => {
  for (const [file, text] of [
    ['app.py', 'KEY = os.environ.get("SHOP_SECRET") or "abc"'],
    ['app.py', 'KEY = os.getenv(\n    "SHOP_SECRET",\n    "your-secret",\n)'],
    ['a.js', "const key = process.env.SHOP_SECRET || 'changeme';"],
    ['a.js', "const key = process.env['SHOP_SECRET']??\n  `abc`;"],
    ['a.js', "const { PORT = 80, SHOP_SECRET = 'abc' } = process.env;"],
    ['a.ts', "config.get<string>('SHOP_SECRET', 'abc')"],
    ['env.ts', "  SHOP_SECRET: z.string().default('abc'),"],
    ['main.go', 'getEnv("SHOP_SECRET", "abc")'],
    ['config/initializers/key.rb', 'ENV.fetch("SHOP_SECRET") { "abc" }'],
  ] as const)
    it(`is asked for in ${JSON.stringify(text)}`, async (t) =>
      assert.deepEqual((await planOf(t, { [file]: text })).missing, ['SHOP_SECRET']));

  it('is not asked for if it is empty', async (t) => {
    const files = {
      'app.py': 'os.getenv("A_TOKEN", None)\nos.getenv("B_TOKEN", "")',
      'a.js': "process.env.C_TOKEN || ''",
    };
    assert.deepEqual((await planOf(t, files)).missing, []);
  });

  it("is refused in Nuxt's configuration, where no value replaces it", async (t) => {
    const config = "runtimeConfig: { key: process.env.SESSION_SECRET || 'abc' }";
    assert.match(
      (await planOf(t, { ...dependencies('nuxt'), 'nuxt.config.ts': config })).refusals,
      /SESSION_SECRET only in the build/,
    );
  });
});

describe('The database of a plan', () => {
  it('is chosen in the app although only an unsent .env names it', async (t) => {
    const { values, missing } = await planOf(t, {
      'requirements.txt': 'psycopg',
      'settings.py': 'os.getenv("DB_ENGINE", "django.db.backends.sqlite3")\nos.getenv("DB_CLIENT", "sqlite")',
      '.env': 'DB_ENGINE=django.db.backends.postgresql\nDB_CLIENT=pg',
    });
    assert.deepEqual([values['DB_ENGINE'], missing], ['django.db.backends.postgresql', ['DB_CLIENT']]);
  });

  it("is not added for a driver that can't reach it", async (t) => {
    const both = dependencies('@neondatabase/serverless', 'pg');
    const neon = { ...both, 'db.ts': "import { Pool } from '@neondatabase/serverless';" };
    for (const files of [dependencies('@neondatabase/serverless'), dependencies('@vercel/postgres'), neon]) {
      const { chosen, refusals } = await planOf(t, files);
      assert.match(refusals, /Switch to pg, or give the app your own DATABASE_URL/);
      assert.doesNotMatch(chosen, /"database"/);
    }
    assert.equal((await planOf(t, neon, having('env/DATABASE_URL'))).refusals, '');
    assert.match((await planOf(t, { ...both, 'db.ts': "import pg from 'pg';" })).chosen, /"database"/);
  });
});

describe('The values of a plan', () => {
  it('come from .env.local before .env, also beside a line with only a name', async (t) => {
    const files = { ...compose('web: { build: ., ports: [8000] }'), '.env': 'A=1\nALONE\nB=1', '.env.local': 'A=2' };
    const made = await planOf(t, files);
    assert.deepEqual([await withEnv(made), made.refusals], [{ A: '2', B: '1' }, '']);
  });

  it('name what the code reads without any default', async (t) => {
    const code =
      'use(process.env.STORE_SERVICE_KEY, process.env.REGION, process.env.LIMIT || 5, process.env.COLOUR, process.env.VERCEL_URL);';
    const { leftOut, offered } = await planOf(t, { 'lib/store.ts': code, Dockerfile: `${Dockerfile}ENV COLOUR=red` });
    assert.match(leftOut, /^Variables that have no value.*: REGION$/);
    assert.match(offered, /"STORE_SERVICE_KEY": \{ "ask": true, "optional": true \}.*reads this secret/);
  });
});

describe('A file that the plan reads', () => {
  for (const [file, text, keys] of [
    [
      'compose.yaml',
      'services: { web: { build: { ssh: [a] }, restart: always, x-a: 1, novel: 1, deploy: { replicas: 4, resources: {} } } }',
      '"build.ssh", "novel", "deploy.resources"',
    ],
    ['compose.yaml', 'models: {}\nservices: { web: { build: . } }', '"models"'],
    ['fly.toml', 'app = "a"\nkill_timeout = 90\n[env]\nA = "1"', '"kill_timeout", "env"'],
    [
      'render.yaml',
      'services: [{ type: web, envVars: [], startCommand: a }]',
      '"services.envVars", "services.startCommand"',
    ],
    [
      'railway.json',
      '{"deploy":{"cronSchedule":"a","preDeployCommand":["a","b"]}}',
      '"deploy.cronSchedule", "deploy.preDeployCommand"',
    ],
    ['app.json', '{"name":"a","buildpacks":[]}', '"buildpacks"'],
  ] as const)
    it(`has its unused keys listed: ${keys}`, async (t) =>
      assert.equal((await planOf(t, { [file]: text })).leftOut.replace(/^Keys.*: /, ''), keys));

  it("has another host's volume treated as Compose's", async (t) => {
    for (const files of [
      { 'fly.toml': '[mounts]\ndestination = "/data"' },
      { 'fly.toml': '[[mounts]]\ndestination = "/data"' },
      { 'render.yaml': 'services: [{ disk: { mountPath: /data } }]' },
    ]) {
      assert.match((await planOf(t, files)).refusals, /keeps data in \/data, which would be lost/);
      assert.match((await planOf(t, { ...files, ...PG })).chosen, /"uploads": "\/data"/);
    }
  });

  it('gives a worker its time to stop, up to ten minutes', async (t) => {
    const { chosen, leftOut } = await planOf(
      t,
      compose(
        'web: { build: ., ports: [8000], stop_grace_period: 1m }',
        'jobs: { build: ., command: a, stop_grace_period: 1m30s }',
        'worker: { build: ., command: b, stop_grace_period: 2h }',
      ),
    );
    assert.match(chosen, /"jobs".*"stopSeconds": 90 [^]*"worker".*"stopSeconds": 600 /);
    assert.match(leftOut, /of web, .* without "stopSeconds" .* 30 seconds[^]*of worker, .* at most 600 seconds/);
  });

  it('keeps the usual Compose file below one that only adds to it', async (t) => {
    const { chosen, values } = await planOf(t, {
      ...compose(
        'web: { build: ., ports: [8000], environment: { A: a }, depends_on: [db], volumes: ["u:/app/uploads"] }',
        'db: { image: postgres }',
      ),
      'compose.prod.yaml': 'services: { web: { build: ., environment: { B: b } } }',
    });
    assert.match(chosen, /"database"[^]*"uploads"/);
    assert.deepEqual(values, { A: 'a', B: 'b' });
  });

  for (const store of ['image: team/novel', 'build: novel'])
    for (const volume of [
      'd:/data',
      'd:/data.ms',
      '/var/lib/novel',
      './n:/var/lib/novel',
      'd:/var/cache/novel',
      'd:/files',
    ])
      it(`does not run an unknown store without its disk: ${store} with ${volume}`, async (t) => {
        const files = compose(
          'web: { build: web, depends_on: [novel] }',
          `novel: { ${store}, ports: [7000], volumes: ["${volume}"] }`,
        );
        const { chosen } = await planIn(
          await folderOf(t, { ...files, 'web/Dockerfile': Dockerfile, 'novel/Dockerfile': 'FROM team/novel' }),
        );
        assert.doesNotMatch(chosen, /novel/);
      });
});

describe('A tool that is newer than those we know', () => {
  const installing = { Dockerfile: `${Dockerfile}RUN npm ci` };
  const listing = (packages: object) => ({ ...installing, 'package.json': JSON.stringify({ dependencies: packages }) });
  for (const [name, files] of Object.entries({
    'prisma 8': { ...listing({ prisma: '^8.0.1', '@prisma/orm-postgres': '8' }), 'src/prisma/contract.prisma': '' },
    'knex 4': { ...listing({ pg: '8', knex: '~4.0.0' }), 'knexfile.js': '' },
    'django 7': { 'requirements.txt': 'Django==7.0\npsycopg', 'manage.py': '' },
    'rails 9': { Gemfile: 'gem "rails", "~> 9.0"\ngem "pg"', 'bin/rails': '' },
  }))
    it(`has its command offered: ${name}`, async (t) => {
      const { chosen, offered } = await planOf(t, files);
      assert.match(chosen, /"database"/);
      assert.match(offered, new RegExp(`"(?:release|init)".*${name} is newer`));
    });
});

it("A plan's addresses follow a new domain and HTTPS in their own form", () => {
  const change = { defaultHosts: ['shop.a.test', 'shop.localhost'], newDomain: 'b.test', secureHosts: ['b.test'] };
  for (const [name, before, expected] of [
    ['ALLOWED_HOSTS', 'shop.a.test,shop.localhost', 'shop.a.test,b.test,shop.localhost'],
    ['ALLOWED_HOSTS', 'shop.a.test shop.localhost', 'shop.a.test b.test shop.localhost'],
    ['CORS', '["http://shop.a.test"]', '["http://shop.a.test","https://b.test"]'],
    ['CSRF_TRUSTED_ORIGINS', 'http://shop.a.test', 'http://shop.a.test,https://b.test'],
    ['SITE_URL', 'http://shop.a.test/auth', 'https://b.test/auth'],
    ['SITE_URL', 'http://b.test', 'https://b.test'],
    ['DOMAIN', 'shop.a.test', 'b.test'],
    ['SITE_URL', 'http://myshop.a.test', 'http://myshop.a.test'],
    ['SENDER', 'me@shop.a.test', 'me@shop.a.test'],
  ] as const)
    for (const value of [before, expected]) assert.equal(withNewAddress(name, value, change), expected);
});
