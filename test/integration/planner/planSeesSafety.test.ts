/** The plan runs or exposes something unasked only if it sees that this is safe, and ordinary projects are not asked. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { compose, dependencies, folderOf, planIn, planOf, readInit, type Files } from './plans';
import { express, manifest, site, vite } from './sites';

const USERS = 'CREATE TABLE users (id serial, name text, password_hash text);\n';
const ADMIN = "INSERT INTO users VALUES (1, 'admin', 'admin123');";
const OWN = 'const pool = new Pool({ connectionString: process.env.DATABASE_URL });\n';
const OUTSIDE = 'postgres://a:b@db.example.test/live';
const NODE = 'FROM node\nWORKDIR /app\nCOPY . .\nRUN npm ci\nEXPOSE 80\nCMD ["node", "index.js"]';

const init = (start: string, more: Files = {}): Files => ({
  'db/init.js': `${start}\npool.query(\`DROP TABLE IF EXISTS users; ${USERS}\`);\n`,
  ...more,
});
const inPython = (start: string): Files => ({
  'init_db.py': `${start}\nc = psycopg2.connect(os.environ["DATABASE_URL"])\ncursor.execute("""${USERS}""")\n`,
});
const once = (command: string): Files =>
  compose(
    'web: { build: ., ports: [80], depends_on: { migrate: { condition: service_completed_successfully } } }',
    `migrate: { build: ., command: ${command} }`,
    'db: { image: postgres }',
  );
const prisma = (url: string, sql = ''): Files => ({
  ...dependencies('prisma', '@prisma/client'),
  'prisma/schema.prisma': `datasource db {\n provider = "postgresql"\n url = ${url}\n}`,
  'prisma/migrations/1_a/migration.sql': USERS + sql,
});
const knex = (settings: string, step = ''): Files => ({
  ...dependencies('pg', 'knex'),
  'knexfile.js': `module.exports = ${settings}`,
  'migrations/1_a.js': `exports.up = (knex) => knex.schema.createTable('users', (t) => t.text('password'));\n${step}`,
});
const drizzle = (url: string): Files => ({
  ...dependencies('pg', 'drizzle-kit', 'drizzle-orm'),
  'drizzle.config.ts': `export default { dialect: 'postgresql', dbCredentials: { url: ${url} } }`,
});

async function runsOf(t: TestContext, files: Files) {
  const all = { Dockerfile: NODE, ...dependencies('pg'), '.dockerignore': '.env', ...files };
  const made = await planOf(t, all);
  return { ...made, runs: made.app.release !== undefined || (await readInit(made)).run.length > 0 };
}

describe('The owner is asked, and nothing runs for a program, with', () => {
  const cases: Record<string, Files> = {
    'a script that hands its environment to a function': init(`Object.assign(process.env, saved);\n${OWN}`),
    'a script that writes values in a loop': init(`for (const key in saved) process.env[key] = saved[key];\n${OWN}`),
    'the same in Python': inPython('os.environ.update(saved)'),
    'dotenv that overrides': init(`require('dotenv').config({ path: 'a.env', override: true });\n${OWN}`),
    'an unknown client beside an ordinary pool': init(`require('../app');\nconst pool = neon('${OUTSIDE}');`, {
      'app.js': OWN,
    }),
    "a URL from JSON, and another module's variable of its name": init(
      "const config = require('../saved');\nrequire('../util');\nconst pool = new Pool({ connectionString: config.url });",
      { 'saved.json': '{}', 'util.js': 'const url = process.env.DATABASE_URL;' },
    ),
    'such a URL that is unpacked': init(
      "const { url } = require('../saved.json');\nrequire('../util');\nconst pool = new Pool({ connectionString: url });",
      { 'util.js': 'const url = process.env.DATABASE_URL;' },
    ),
    'a service whose script has a URL': init(
      `const pool = new Pool({ connectionString: '${OUTSIDE}' });`,
      once('node db/init.js'),
    ),
    'a service with a URL in its command': once(`dbmate --url ${OUTSIDE} up`),
    'Prisma with a URL': prisma(`"${OUTSIDE}"`),
    'Knex with a host': knex("{ client: 'pg', connection: { host: 'db.example.test', database: 'live' } }"),
    'Drizzle with a URL': drizzle(`'${OUTSIDE}'`),
    'a migration of Prisma with an account': prisma('env("DATABASE_URL")', ADMIN),
    'a migration of Knex with one': knex('{}', "knex('users').insert({ name: 'admin', password: 'a' });"),
    'a script that migrates and inserts one': {
      'db/migrate.js': `${OWN}pool.query(\`CREATE TABLE migrations (name text); ${USERS}\`);\npool.query("${ADMIN}");`,
    },
    'an imported function that inserts one': init(`${OWN}const user = require('../user');\nuser.ensureAdmin();`, {
      'user.js': `function add() {\n  pool.query("${ADMIN}");\n}\nexports.ensureAdmin = () => add();`,
    }),
    'a function in SQL that does': {
      'schema.sql': `${USERS}CREATE FUNCTION add_user(n text, p text) RETURNS void AS $$ INSERT INTO users VALUES (1, n, p) $$ LANGUAGE sql;\nSELECT add_user('admin', 'admin123');`,
    },
    'columns in another language': {
      'schema.sql': "CREATE TABLE u (nome text, senha text); INSERT INTO u VALUES ('ana', 'segredo');",
    },
    'a hash that SQL makes': {
      'schema.sql': "CREATE TABLE u (name text, hash text); INSERT INTO u VALUES ('a', md5('a123'));",
    },
    'a seed that has its tables': { 'seed.sql': 'CREATE TABLE items (id int); INSERT INTO items VALUES (1);' },
    'a file that only this clone ignores': { '.git/info/exclude': 'live.sql', '.git/HEAD': '', 'live.sql': USERS },
  };
  for (const [title, files] of Object.entries(cases))
    it(title, async (t) => {
      const { runs, asked, refusals, forApiCaller } = await runsOf(t, files);
      assert.deepEqual([runs, refusals], [false, '']);
      assert.match(asked, /^Run /);
      assert.match(forApiCaller, /The deploy does not run/);
    });
});

describe('The plan asks no question about', () => {
  const cases: Record<string, Files> = {
    Prisma: prisma(
      'env("DATABASE_URL")',
      "CREATE TABLE kinds (a text, b text); INSERT INTO kinds VALUES ('site', 'shop');",
    ),
    'a migration that copies accounts': prisma(
      'env("DATABASE_URL")',
      'INSERT INTO users (password_hash) SELECT hash FROM old;',
    ),
    'Knex with an address for each environment': knex(
      "{ development: { connection: 'postgres://localhost/a' }, production: { connection: process.env.DATABASE_URL } }",
    ),
    'Drizzle with a default': drizzle(`process.env.DATABASE_URL ?? '${OUTSIDE}'`),
    'a service that only calls a tool': {
      ...once('node migrate.js'),
      'migrate.js': 'await migrate(drizzle(env.DATABASE_URL));',
    },
    'a script that imports a module with an INSERT that it does not call': init(
      "const { pool } = require('../user');",
      {
        'user.js': `${OWN}function register() {\n  pool.query("${ADMIN}");\n}`,
      },
    ),
    'rows of labels': {
      'schema.sql':
        "CREATE TABLE k (a text, b text CHECK (b IN ('open', 'books'))); INSERT INTO k VALUES ('US', 'Canada'), ('Toys', 'toys'), ('x', 'open');",
    },
  };
  for (const [title, files] of Object.entries(cases))
    it(title, async (t) => {
      const { runs, asked } = await runsOf(t, files);
      assert.deepEqual([runs, asked], [true, '']);
    });
});

const services = (pages = '', ...more: string[]): Files =>
  compose(`web: { build: client, ports: [80], ${pages} }`, 'api: { build: server, expose: [4000] }', ...more);

const siteOf = async (t: TestContext, files: Files) => await planIn(await folderOf(t, { ...services(), ...files }));

describe('An API becomes public only after a question with', () => {
  const PASSES = 'location /api/ { proxy_pass http://api:4000; }';
  const served = { ...vite(), Dockerfile: 'FROM node\nCOPY . .\nEXPOSE 80\nCMD ["npx", "serve", "dist"]' };
  const cases: Record<string, Files> = {
    'an unknown image that has a port': { ...site(), ...services('', 'gate: { image: kong, ports: ["443:8000"] }') },
    'a command of Compose for the pages': { ...site(served), ...services('command: node server.js') },
    "HAProxy's file": { ...site(), 'haproxy.cfg': 'backend b\n server a api:4000' },
    'a configuration of any name': { ...site(), 'deploy/nginx/sites-available/shop': PASSES },
    'one in a hidden folder': { ...site(), '.docker/nginx.conf': PASSES },
    "Netlify's file": site({ ...vite(), 'public/_redirects': '/api/a/* https://api.example.test/api/a/:splat 200' }),
    "Apache's file": site({ ...vite(), 'public/.htaccess': 'RewriteRule ^api/(.*) http://api:4000/api/$1 [P]' }),
    "a call of another's API": site(vite('fetch(`${WEATHER}/api/forecast`)')),
    'a call in a script': site({ ...vite(''), 'scripts/import.js': "fetch('http://localhost:4000/api/notes')" }),
    'a call during the build': site({
      ...manifest({ build: 'next build' }, 'next'),
      'next.config.js': "module.exports = { output: 'export' }",
      'app/page.js': 'await fetch(`${process.env.API_URL}/api/notes`)',
    }),
  };
  for (const [title, files] of Object.entries(cases))
    it(title, async (t) => {
      const { paths, asked, refusals } = await siteOf(t, files);
      assert.deepEqual([paths, asked, refusals], [[], 'May everyone on the internet call the API?', '']);
    });
});

describe('A value of any name that has a host outside', () => {
  const calling = (path: string): Files => ({
    ...site(vite(`fetch(\`\${import.meta.env.VITE_NOTES_API}${path}\`)`), express("app.use('/notes', notes)")),
    ...services('environment: { VITE_NOTES_API: "https://old.example.net" }'),
  });

  it("is a question if the pages append the API's routes to it", async (t) => {
    const { asked, values, paths } = await siteOf(t, calling('/notes'));
    assert.match(asked, /VITE_NOTES_API points to old.example.net/);
    assert.deepEqual([values['VITE_NOTES_API'], paths], ['/.', ['/notes']]);
  });

  it('stays otherwise', async (t) => {
    assert.equal((await siteOf(t, calling('/forecast'))).values['VITE_NOTES_API'], 'https://old.example.net');
  });
});

describe('A proxy before one app', () => {
  const behind = (image: string, text: string, target = `/etc/${image}/a`): Files => ({
    ...compose('web: { build: ., expose: [80] }', `edge: { image: ${image}, volumes: ["./a.conf:${target}"] }`),
    'a.conf': text,
  });
  const ROOT = 'location / { proxy_pass http://web; }';
  const cases: Record<string, [Files, isRefused: boolean]> = {
    'a pattern of paths': [behind('nginx', 'location ~ ^/(shop|cart) { proxy_pass http://web; }'), true],
    'a named matcher': [behind('caddy', '@open path /shop/*\nreverse_proxy @open web:80'), true],
    "a login in Caddy's JSON": [behind('caddy', '{"handle":[{"handler":"authentication"}]}'), true],
    'a hidden path': [behind('nginx', `server { ${ROOT} location /admin { return 404; } }`), true],
    "Certbot's server": [behind('nginx', `server { listen 80; return 404; }\nserver { ${ROOT} }`), false],
    'no favicon': [behind('nginx', `${ROOT} location = /favicon.ico { return 404; }`), false],
    'an image that earlier versions accepted': [
      behind('httpd', 'Require valid-user', '/usr/local/apache2/conf/a'),
      false,
    ],
  };
  for (const [title, [files, isRefused]] of Object.entries(cases))
    it(`${isRefused ? 'is refused' : 'is only a warning'} with ${title}`, async (t) => {
      const { refusals, forApiCaller } = await planOf(t, files);
      assert.equal(refusals !== '', isRefused);
      assert.match(forApiCaller, /(?:proxy|service) edge/);
    });
});

describe('The plan says where it has stopped searching', () => {
  it('for SQL', async (t) => {
    assert.match((await runsOf(t, { 'a/b/c/d/e/f/g/h/schema.sql': USERS })).leftOut, /too many for the plan to check/);
  });

  it('for components', async (t) => {
    const files = Object.fromEntries(Array.from({ length: 160 }, (_, index) => [`src/components/a${index}/x.js`, '']));
    assert.match((await planOf(t, { ...vite(), ...files })).leftOut, /beyond the first 150 folders/);
  });
});
