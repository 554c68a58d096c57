import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { compose, dependencies, draftPlanOf, planOf, withEnv, type Files } from './plans';

const go = (code: string): Files => ({
  'go.mod': 'module shop\nrequire github.com/jackc/pgx/v5 v5.0.0\n',
  'main.go': `package main\n${code}\n`,
});
const node = (code: string): Files => ({ ...dependencies('pg'), 'db.js': code });
const python = (code: string): Files => ({ 'requirements.txt': 'sqlalchemy\nasyncpg', 'db.py': code });
/** `<host>` stands for the reference to the database's host. */
const withReferences = (text: string): string => text.replaceAll(/<(\w+)>/g, '$${{database.$1}}');

describe('A value for the database, without an example file', () => {
  const cases: [Files, string, string][] = [
    [
      go('conf.Text("STORE", "host=localhost dbname=shop")'),
      'STORE',
      'host=<host> user=<user> password=<password> dbname=<name> port=<port>',
    ],
    [go('pgx.Connect(ctx, os.Getenv("DSN"))'), 'DSN', '<url>'],
    [go('where := os.Getenv("PLACE")\nsql.Open("pgx", where)'), 'PLACE', '<url>'],
    [go('type C struct { Source string `mapstructure:"DB_SOURCE"` }'), 'DB_SOURCE', '<url>'],
    [go('func must(k string) { os.Getenv(k) }\nvar a = must("PG_DBNAME")'), 'PG_DBNAME', '<name>'],
    [go('os.Getenv("DB_SSLMODE")'), 'DB_SSLMODE', 'disable'],
    [node('new Pool({ user: process.env.ROLE, database: process.env.DATABASE })'), 'ROLE', '<user>'],
    [node('new Pool({ connectionString: process.env.STORE !== undefined ? process.env.STORE : a })'), 'STORE', '<url>'],
    [node('const { Pool } = require("pg"); new Pool()'), 'PGPASSWORD', '<password>'],
    [node('process.env.DB_SSL ?? "true"'), 'DB_SSL', 'false'],
    [python('os.getenv("DB_URI") or "sqlite:///a.db"'), 'DB_URI', '<url>'],
    [
      python('create_async_engine(os.getenv("DATABASE_URL"))'),
      'DATABASE_URL',
      'postgresql+asyncpg://<user>:<password>@<host>:<port>/<name>',
    ],
  ];
  for (const [files, name, expected] of cases)
    it(`is found in ${name}`, async (t) => {
      assert.equal((await planOf(t, files)).values[name], withReferences(expected));
    });

  it('is not that of another service, or of tests', async (t) => {
    const files = go('os.Getenv("SENTRY_DSN")\npgx.Connect(ctx, os.Getenv("TEST_DSN"))');
    assert.deepEqual((await planOf(t, files)).values, {});
  });

  const choices = [
    "new Pool({ connectionString: process.env.NODE_ENV === 'production' ? a : b })",
    "new Pool({ database: 'shop', password: process.env.NODE_ENV?.trim() != 'test' ? a : b })",
    "const env = process.env.NODE_ENV;\nnew Pool({ connectionString: env === 'production' ? a : b })",
    "const isLive = process.env.NODE_ENV === 'production';\nnew Pool({ connectionString: isLive ? a : b })",
  ];
  for (const [index, code] of choices.entries())
    it(`is not one that the code only compares, in form ${index + 1}`, async (t) => {
      assert.deepEqual((await planOf(t, node(code))).values, { NODE_ENV: 'production' });
    });

  it('does not replace a server outside', async (t) => {
    const files = { ...node(''), ...compose('web: { build: ., environment: { DB_HOST: db.shop.org } }') };
    const { values, offered } = await planOf(t, files);
    assert.equal(values['DB_HOST'], 'db.shop.org');
    assert.match(offered, /"database": true.*DB_HOST names a server of your own/);
  });
});

describe('A secret that the code reads', () => {
  const defaults = [
    go('word := os.Getenv("SHOP_PASSWORD")\nif word == "" {\n\tword = "letmein"\n}'),
    go('word := cmp.Or(os.Getenv("SHOP_PASSWORD"), "letmein")'),
    go('type C struct { Word string `env:"SHOP_PASSWORD" envDefault:"letmein"` }'),
    node('let word = process.env.SHOP_PASSWORD;\nif (!word) word = "letmein";'),
  ];
  for (const [index, files] of defaults.entries())
    it(`is asked for if it has a default, in form ${index + 1}`, async (t) => {
      assert.match(
        (await planOf(t, files)).chosen,
        /"SHOP_PASSWORD": \{ "ask": true \}.*the app uses the default in its code/,
      );
    });

  it('is generated if it guards a login, and asked for if Render would ask', async (t) => {
    const render = { 'render.yaml': 'services: [{ envVars: [{ key: MAIL_KEY, sync: false }] }]' };
    const { values, missing } = await planOf(t, { ...node('process.env.ADMIN_CODE, process.env.MAIL_KEY'), ...render });
    assert.deepEqual([values['ADMIN_CODE'], missing], [{ generate: true }, ['MAIL_KEY']]);
  });

  it('is generated only if no other service has to know it', async (t) => {
    const { values } = await planOf(
      t,
      node('process.env.JWT_KEY, process.env.SUPABASE_JWT_SECRET, process.env.jwtSecret'),
    );
    assert.deepEqual(values, { JWT_KEY: { generate: true }, jwtSecret: { generate: true } });
  });
});

it('A secret with an empty default in the scheme of django-environ is not asked for', async (t) => {
  const { chosen } = await planOf(t, { 'settings.py': "env = Env(MAIL_TOKEN=(str, ''))\nTOKEN = env('MAIL_TOKEN')" });
  assert.doesNotMatch(chosen, /MAIL_TOKEN/);
});

describe('A debug mode that the scheme of django-environ turns on', () => {
  const files = { 'settings.py': "env = Env(DEBUG=(bool, True))\nDEBUG = env('DEBUG')" };

  it('is turned off', async (t) => {
    assert.deepEqual((await planOf(t, files)).values, { DEBUG: 'False' });
  });
});

describe('A value without a default', () => {
  it('is asked for if a login needs it, however the read is laid out', async (t) => {
    const code = "config.get<string>(\n  'TOKEN_LIFE',\n);\nconfig.get<string | number>('JWT_EXPIRES_IN')";
    assert.deepEqual((await planOf(t, node(code))).missing, ['TOKEN_LIFE', 'JWT_EXPIRES_IN']);
  });

  it('gets the port of the image if the server listens on it', async (t) => {
    assert.equal((await planOf(t, node('app.listen(process.env.APP_PORT)'))).values['APP_PORT'], '8000');
  });
});

describe('The public values of pages', () => {
  const vite = {
    'package.json': '{ "scripts": { "build": "vite build" }, "devDependencies": { "vite": "6" } }',
    'index.html': '<p>',
  };

  it('are left to the build, which takes them from .env', async (t) => {
    const made = await draftPlanOf(t, {
      ...vite,
      '.env': 'VITE_API_URL=http://localhost:4000\nVITE_LOGIN=https://a.org',
    });
    assert.doesNotMatch(made.chosen, /VITE_LOGIN/);
    assert.deepEqual(made.missing, ['VITE_API_URL']);
    assert.doesNotMatch(made.offered + made.leftOut, /VITE_/);
  });

  it('are asked for if a component would call localhost', async (t) => {
    const component = { 'src/components/List.vue': "fetch(import.meta.env.VITE_API || 'http://localhost:8080')" };
    assert.deepEqual((await draftPlanOf(t, { ...vite, ...component })).missing, ['VITE_API']);
  });

  it('point to the server that serves the pages itself', async (t) => {
    const files = {
      'server.js': "app.use('/api', routes);\napp.use(express.static('client/dist'));",
      'client/api.js': "fetch(import.meta.env.VITE_API_URL + '/notes')",
    };
    assert.deepEqual((await planOf(t, files)).values, { VITE_API_URL: '/api' });
  });

  it('also reach a running server with the rest of .env', async (t) => {
    const files = { Dockerfile: 'FROM node\nARG DEIS_PUBLIC_VALUES', '.env': 'PUBLIC_NAME=shop' };
    assert.deepEqual(await withEnv(await planOf(t, files)), { PUBLIC_NAME: 'shop' });
  });
});

describe("SQLAlchemy's URL in a project that has psycopg2", () => {
  const files = {
    'requirements.txt': 'sqlalchemy\npsycopg2-binary',
    'db.py': 'create_engine(os.getenv("DATABASE_URL", "postgresql://localhost/shop"))',
  };

  it('names that driver, which is no longer the default', async (t) => {
    assert.match(String((await planOf(t, files)).values['DATABASE_URL']), /^postgresql\+psycopg2:/);
  });

  it('stays plain if the driver itself gets it too', async (t) => {
    assert.deepEqual((await planOf(t, { ...files, 'report.py': 'psycopg2.connect(url)' })).values, {});
  });
});

describe("The name of a login's cookie", () => {
  const files = go('cookie := os.Getenv("SESSION_COOKIE")');

  it('is taken from the example', async (t) => {
    const { values } = await planOf(t, { ...files, '.env.example': 'SESSION_COOKIE=visit' });
    assert.deepEqual(values, { SESSION_COOKIE: 'visit' });
  });

  it('is asked for if the example is empty', async (t) => {
    assert.deepEqual((await planOf(t, { ...files, '.env.example': 'SESSION_COOKIE=' })).missing, ['SESSION_COOKIE']);
  });
});

it('The message that a helper has for a required value is not its default', async (t) => {
  const code = "const required = (name) => process.env[name];\nrequired('MAIL_API_KEY', 'Ask your provider')";
  assert.match(
    (await planOf(t, { 'config.js': code })).chosen,
    /"MAIL_API_KEY": \{ "ask": true \}.*The project has no usable value/,
  );
});
