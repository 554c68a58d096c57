/** A guess exposes nothing and runs nothing. What only the owner knows is a question. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import {
  answered,
  compose,
  dependencies,
  Dockerfile,
  folderOf,
  having,
  planIn,
  planOf,
  readInit,
  type Files,
} from './plans';
import { express, manifest, site, vite } from './sites';

const next = (files: Files): Files => ({ ...manifest({ build: 'next build' }, 'next'), 'app/page.js': '', ...files });
const services = (pages = '', ...more: string[]): Files =>
  compose(`web: { build: client, ports: [80], ${pages} }`, 'api: { build: server, expose: [4000] }', ...more);
const nginx = (file: string, text: string): Files => ({
  ...vite(),
  Dockerfile: `FROM nginx\nCOPY ${file} /etc/nginx/conf.d/default.conf\nEXPOSE 80`,
  [file]: text,
});
const PASSES = 'location /api/ { proxy_pass http://api:4000; }';
const TRANSLATIONS = Object.fromEntries(Array.from({ length: 2_000 }, (_, index) => [`i18n/${index}.json`, '']));
const NO_PREFIX = express("app.use('/notes', notes)");

/** The apps that have an address beside the pages, and the paths. */
const openIn = ({ file, paths }: Awaited<ReturnType<typeof planIn>>): string[] => [
  ...file.apps.slice(1).flatMap((app) => (app.public === false ? [] : app.key)),
  ...paths,
];

async function siteOf(t: TestContext, files: Files) {
  const made = await planIn(await folderOf(t, { ...services(), ...files }));
  return { ...made, open: openIn(made) };
}

describe('An API stays private, and a program goes on, with', () => {
  const rewrites = (source: string): Files => ({
    'next.config.js': `rewrites: () => [{ source: '${source}', destination: 'http://api:4000${source}' }]`,
    'app/page.js': "fetch('/api/notes')",
  });
  const components = Object.fromEntries(Array.from({ length: 320 }, (_, index) => [`a${index}/x.js`, '']));
  const cases: Record<string, [Files, isAsked: boolean]> = {
    "a server's pages that read another service's host": [
      site(next({ 'app/page.js': 'init(process.env.NEXT_PUBLIC_POSTHOG_HOST, process.env.NEXT_PUBLIC_BASE_URL)' })),
      false,
    ],
    "static pages that read only another service's host": [
      site(vite('init(import.meta.env.VITE_POSTHOG_HOST)')),
      false,
    ],
    'a call in a module of the server': [
      site(next({ 'lib/a.js': "import 'server-only'; api.get('/api/users')" })),
      true,
    ],
    "a server's pages with a public value for it": [
      site(next({ 'app/page.js': 'fetch(`${process.env.NEXT_PUBLIC_API_URL}/notes`)' }), NO_PREFIX),
      true,
    ],
    'a server that passes /api on': [site(next(rewrites('/api/:path*'))), false],
    'a server that passes a part of it on': [site(next(rewrites('/api/public/:path*'))), false],
    'built pages with a server of their own': [
      site({ ...vite(), Dockerfile: 'FROM node\nCOPY . .\nEXPOSE 80\nCMD ["node", "gate/run.mjs"]' }),
      true,
    ],
    'an nginx that passes it on': [site(nginx('nginx.conf', `${PASSES} location /api/admin/ { deny all; }`)), false],
    'such an nginx in a hidden folder, a development proxy and a value': [
      site({
        ...nginx('.docker/site', `auth_basic on; ${PASSES}`),
        'vite.config.js': "export default { server: { proxy: { '/api': 'http://localhost:4000' } } }",
        '.env.example': 'VITE_API_URL=http://localhost:4000/api',
      }),
      false,
    ],
    "an nginx that sends the visitor's host": [
      site(nginx('nginx.conf', PASSES.replace('}', 'proxy_set_header Host $host; }'))),
      true,
    ],
    'a Caddy in the image of the pages': [
      site({
        ...vite(),
        Dockerfile: 'FROM caddy\nCOPY Caddyfile /etc/caddy/',
        Caddyfile: 'reverse_proxy /api/* api:4000',
      }),
      true,
    ],
    'a configuration that no image has': [{ ...site(), 'deploy/site.conf': PASSES }, true],
    'a configuration that Compose mounts': [{ ...site(), ...services('volumes: ["./a:/etc/nginx/conf.d"]') }, true],
    'a proxy in Compose': [{ ...site(), ...services('', 'edge: { image: traefik }') }, true],
    'more folders than are searched': [site(next({ ...components, 'z/a.js': '' })), true],
    'more files than are searched for a configuration': [{ ...site(), ...TRANSLATIONS, 'z/site.conf': PASSES }, true],
  };
  for (const [title, [files, isAsked]] of Object.entries(cases))
    it(title, async (t) => {
      const { open, asked, refusals, missing, forApiCaller } = await siteOf(t, files);
      assert.deepEqual([open, refusals, missing], [[], '', []]);
      assert.equal(asked, isAsked ? 'May everyone on the internet call the API?' : '');
      assert.equal(forApiCaller.includes('The API stays private'), isAsked);
    });
});

describe('The API of static pages', () => {
  it('is public if their nginx only serves them', async (t) => {
    assert.deepEqual((await siteOf(t, site(nginx('nginx.conf', 'try_files $uri /index.html;')))).open, ['/api']);
  });

  it('is public although git ignores a folder with more files than are searched', async (t) => {
    const { open } = await siteOf(t, { ...site(), ...TRANSLATIONS, '.gitignore': 'i18n' });
    assert.deepEqual(open, ['/api']);
  });

  it('gets its paths or its address from a yes', async (t) => {
    const behindProxy = { 'deploy/site.conf': 'location / { proxy_pass http://api:4000; }' };
    const byPath = await siteOf(t, { ...site(), 'deploy/site.conf': PASSES });
    assert.deepEqual([openIn(await answered(byPath, 0)), openIn(await answered(byPath, 1))], [[], ['/api']]);

    const calls = next({ 'app/page.js': 'fetch(`${process.env.NEXT_PUBLIC_API_URL}/notes`)' });
    const opened = await answered(await siteOf(t, { ...site(calls, NO_PREFIX), ...behindProxy }), 1);
    assert.deepEqual([openIn(opened), opened.values['NEXT_PUBLIC_API_URL']], [['api'], '${{api.url}}']);
  });

  it("gets the prefix of FastAPI's router, and not its tag", async (t) => {
    const api = {
      'requirements.txt': 'fastapi',
      'main.py':
        'from fastapi import FastAPI\napp = FastAPI()\nrouter = APIRouter(prefix="/api/plants", tags=["plants"])',
    };
    assert.deepEqual((await siteOf(t, site(vite("fetch('/api/plants'); go('/plants')"), api))).open, ['/api']);
  });

  it("is offered only the paths of the project's proxy", async (t) => {
    const api = express("app.use('/api', a); app.use('/uploads', b)");
    const files = { ...site(vite(), api), 'deploy/site.conf': PASSES.replace('/api/', '/api/public/') };
    assert.match((await siteOf(t, files)).offered, /"\/api\/public": "api"/);
  });
});

describe('A proxy before one app', () => {
  const behind = (image: string, text: string): Files => ({
    ...compose('web: { build: ., expose: [80] }', `edge: { image: ${image}, volumes: ["./a.conf:/etc/${image}/a"] }`),
    'a.conf': text,
  });
  const ROOT = 'location / { proxy_pass http://web; proxy_set_header Host $host; }';
  const plain = {
    'nginx that serves files too': behind(
      'nginx',
      `include /etc/nginx/mime.types; server { return 301 https://$host; error_page 404 /404.html; ${ROOT} location /static/ { alias /a; } }`,
    ),
    Caddy: behind('caddy', 'shop.example.test {\n encode gzip\n reverse_proxy web:80\n}'),
  };
  for (const [title, files] of Object.entries(plain))
    it(`is only a warning if it is a plain ${title}`, async (t) => {
      const { refusals, forApiCaller } = await planOf(t, files);
      assert.equal(refusals, '');
      assert.match(forApiCaller, /Left out: The proxy edge/);
    });

  const guarded = {
    'a password': behind('nginx', `auth_basic on; ${ROOT}`),
    'a denied path': behind('nginx', `${ROOT} location /admin { deny all; }`),
    'a test of a header': behind('nginx', `if ($http_x_key != a) { return 403; } ${ROOT}`),
    'a file that is not read': behind('nginx', `include /etc/nginx/snippets/staff.conf; ${ROOT}`),
    'only some paths': behind('nginx', ROOT.replace('/', '/public/')),
    "Caddy's limit to some addresses": behind('caddy', '@out not remote_ip private_ranges\nreverse_proxy web'),
    "Caddy's own answer": behind('caddy', 'respond /admin/* 403\nreverse_proxy web'),
    "HAProxy's rule": behind('haproxy', 'frontend a\n  http-request deny if { path_beg /admin }'),
  };
  for (const [title, files] of Object.entries(guarded))
    it(`is refused if it has ${title}`, async (t) => assert.match((await planOf(t, files)).refusals, /becomes public/));
});

const USERS = 'CREATE TABLE users (id serial, name text, password_hash text);\n';
const CREATES = `pool.query(\`DROP TABLE IF EXISTS users; ${USERS}\`);\n`;
const OWN_POOL = 'const pool = new Pool({ connectionString: process.env.DATABASE_URL });\n';

async function tablesOf(t: TestContext, files: Files, choices = {}) {
  const made = await planOf(t, { ...dependencies('pg'), '.dockerignore': '.env', ...files }, choices);
  return { ...made, ...(await readInit(made)) };
}

describe('A table script', () => {
  const withPool = (pool: string, more: Files = {}): Files => ({
    'db/init.js': `const pool = require('./pool');\n${CREATES}`,
    'db/pool.js': pool,
    ...more,
  });
  const inPython = (start: string): Files => ({ 'init_db.py': `${start}\ncursor.execute("""${USERS}""")\n` });
  const PARTS = 'new Pool({ host: process.env.RDS_HOSTNAME, database: process.env.RDS_DB_NAME })';

  const own = {
    'DATABASE_URL in a module': withPool(OWN_POOL),
    'that value before a default': withPool(
      "const connectionString =\n  process.env.DATABASE_URL || 'postgres://localhost/a';\nnew pg.Pool({ connectionString, ssl: a ? b : c });",
    ),
    'a host that the plan sets': withPool(PARTS),
    'options from another module': withPool("const config = require('../config');\nnew Pool(config.db);", {
      'config/index.js': 'module.exports = { db: { host: process.env.DB_HOST, port: 5432 } };',
    }),
    'an unpacked value': withPool('const { DATABASE_URL } = process.env;\nnew Sequelize(DATABASE_URL, { logging });'),
    'a URL in Python': inPython('url = os.getenv("DATABASE_URL")\nurl = url.replace("a", "b")\npsycopg2.connect(url)'),
    'keywords in Python': inPython('psycopg2.connect(\n  dbname="shop",\n  host=os.environ["DB_HOST"],\n)'),
  };
  for (const [title, files] of Object.entries(own))
    it(`runs if it connects with ${title}`, async (t) => assert.equal((await tablesOf(t, files)).run.length, 1));

  const unknown = {
    'a file of settings': withPool("new Pool(require('config').get('db'))", { 'config/default.json': '{}' }),
    'a constant in a template': withPool(
      "const HOST = 'db.example.test';\nnew Pool({ connectionString: `postgres://a:b@${HOST}/c` });",
    ),
    'a choice': withPool('new Pool({ connectionString: process.env.LIVE ? live : process.env.DATABASE_URL })'),
    'a second client': withPool(`${OWN_POOL}new Client({ host: 'db.example.test' });`),
    'options that are spread over that value': withPool(
      'new Pool({ connectionString: process.env.DATABASE_URL, ...saved })',
    ),
    'an argument that it does not get': withPool("new Pool({ host: process.argv[2] || 'db.example.net' })"),
    'a value that it overwrites': withPool(`process.env.DATABASE_URL = saved.url;\n${OWN_POOL}`),
    'a client that is not known': withPool("module.exports = require('our-database');"),
    'a .env that the image gets': withPool(OWN_POOL, { '.env': 'A=1', '.dockerignore': '' }),
    'settings in Python': inPython('psycopg2.connect(**load_settings())'),
  };
  for (const [title, files] of Object.entries(unknown))
    it(`is a question if it connects with ${title}`, async (t) => {
      const { run, asked, forApiCaller } = await tablesOf(t, files);
      assert.deepEqual(run, []);
      assert.match(asked, /^Run "(?:node db\/init.js|python init_db.py)" to create the tables\?$/);
      assert.match(forApiCaller, /may connect to another database/);
    });

  it('is a question if the app has got its host before the plan', async (t) => {
    assert.deepEqual((await tablesOf(t, withPool(PARTS), having('env/RDS_HOSTNAME'))).run, []);
  });

  it('runs after a yes', async (t) => {
    const made = await tablesOf(t, withPool(''));
    assert.deepEqual((await readInit(await answered(made, 0))).run, []);
    assert.deepEqual((await readInit(await answered(made, 1))).run, ['node db/init.js']);
  });
});

describe('Nothing is loaded unasked from', () => {
  const ADMIN = "INSERT INTO users VALUES (1, 'admin', 'admin123');";
  const mounted = compose(
    'web: { build: . }',
    'db: { image: postgres, volumes: ["./db:/docker-entrypoint-initdb.d"] }',
  );
  const cases: Record<string, [Files, RegExp]> = {
    'a schema with an account': [{ 'schema.sql': USERS + ADMIN }, /schema.sql inserts rows with a password/],
    'a later migration with one': [{ 'm/1.sql': USERS, 'm/2.sql': ADMIN }, /m\/2.sql inserts rows with a password/],
    'such a file that Compose mounts': [{ ...mounted, 'db/a.sql': USERS + ADMIN }, /rows with a password/],
    'a hash in a column of any name': [
      { 'schema.sql': "CREATE TABLE a (senha text); INSERT INTO a VALUES ('$2b$10$abc');" },
      /rows with a password/,
    ],
    'a dump': [{ 'dump.sql': `${USERS}COPY public.users (id, name) FROM stdin;\n1\ta\n\\.\n` }, /rows with a password/],
    'a seed script': [{ 'seed.js': `${OWN_POOL}sequelize.sync().then(() => User.create({}));` }, /also inserts rows/],
    'such a script of another name': [
      { 'init.js': `${OWN_POOL}sequelize.sync(); User.findOrCreate({});` },
      /also inserts/,
    ],
    'a file that git ignores': [{ '.gitignore': 'dumps/', 'dumps/live.sql': USERS }, /git ignores dumps\/live.sql/],
  };
  for (const [title, [files, why]] of Object.entries(cases))
    it(title, async (t) => {
      const { run, asked, forApiCaller } = await tablesOf(t, files);
      assert.deepEqual(run, []);
      assert.match(asked, /^Run .* to create the tables\?$/);
      assert.match(forApiCaller, why);
    });

  it('an ignored dump beside the schema, whose other rows are loaded', async (t) => {
    const schema = `${USERS}CREATE TABLE kinds (name text); INSERT INTO kinds VALUES ('Forgot your password?');`;
    const { run, asked } = await tablesOf(t, { '.gitignore': 'live.sql', 'live.sql': schema, 'schema.sql': schema });
    assert.deepEqual([run, asked], [['schema.sql'], '']);
  });
});

describe('Row level security', () => {
  const ENABLE = 'ALTER TABLE public.users ENABLE ROW LEVEL SECURITY;';

  it('gets a warning, because the gate asks for consent where it has bound a role', async (t) => {
    const { warnings, refusals } = await tablesOf(t, { 'init.sql': `${USERS}CREATE ROLE a; ${ENABLE}` });
    assert.match(warnings, /row level security of users has no effect.*FORCE ROW LEVEL SECURITY/);
    assert.equal(refusals, '');
  });

  it('gets no warning if it binds the owner too', async (t) => {
    const forced = `${USERS}CREATE ROLE a; ${ENABLE} ALTER TABLE users FORCE ROW LEVEL SECURITY;`;
    const { warnings, refusals } = await tablesOf(t, { 'init.sql': forced });
    assert.equal(warnings + refusals, '');
  });
});

describe("A generated secret in a Compose file's build arguments", () => {
  const built = (Dockerfile: string): Files => ({
    Dockerfile,
    ...compose('web: { build: { context: ., args: [JWT_SECRET=changeme] }, environment: [JWT_SECRET=changeme] }'),
  });

  it('reaches a build that has only one stage', async (t) => {
    const { refusals, file } = await planOf(t, built('FROM node\nARG JWT_SECRET\nRUN make\nEXPOSE 80'));
    assert.deepEqual([refusals, file.apps[0]?.buildEnv], ['', ['JWT_SECRET']]);
  });
});

describe('A value', () => {
  const FORMER = {
    ...site(vite('fetch(`${import.meta.env.VITE_API_URL}/notes`)'), NO_PREFIX),
    ...services('environment: { VITE_API_URL: "https://old-tunnel.example.net" }'),
  };
  const SQLITE = {
    'requirements.txt': 'psycopg2',
    ...compose('web: { build: ., environment: ["SQLALCHEMY_DATABASE_URI=sqlite:////data/a.db"] }'),
  };

  it("with the API's former host is a question, and points to the API until then", async (t) => {
    const { asked, values } = await siteOf(t, FORMER);
    assert.match(asked, /VITE_API_URL points to old-tunnel.example.net/);
    assert.equal(values['VITE_API_URL'], '${{api.url}}');
  });

  it("with SQLite's URL beside PostgreSQL is a question, and points to the database until then", async (t) => {
    const { asked, values } = await planOf(t, SQLITE);
    assert.match(asked, /SQLALCHEMY_DATABASE_URI points to an SQLite file/);
    assert.equal(values['SQLALCHEMY_DATABASE_URI'], '${{database.url}}');
  });

  it('stays as it is written if the owner says so', async (t) => {
    const { values } = await answered(await planOf(t, SQLITE), 1);
    assert.equal(values['SQLALCHEMY_DATABASE_URI'], 'sqlite:////data/a.db');
  });

  it('named APP_KEY is generated', async (t) => {
    assert.match((await planOf(t, { Dockerfile, '.env.example': 'APP_KEY=' })).chosen, /"APP_KEY": \{ "generate"/);
  });
});
