/** The plan of a repository that has a front end and an API. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { compose, Dockerfile, folderOf, planIn, type Files } from './plans';
import { express, inside, manifest, site, vite } from './sites';
import type { Choices } from '../../../src/core/deploy/drafts/planner';

async function planOf(t: TestContext, files: Files, choices?: Choices) {
  const made = await planIn(await folderOf(t, files), choices);
  const apps = made.file.apps.map(
    (app) => `${app.public === false ? 'private ' : ''}${app.folder ? `${app.folder}/` : '.'}`,
  );
  return { ...made, apps: apps.join(', '), paths: made.paths.join(' ') };
}

const BOTH = 'client/, private server/';
const DOCKERFILES = { 'client/Dockerfile': Dockerfile, 'server/Dockerfile': Dockerfile };
const SERVING = express("app.use('/api', routes)\napp.use(express.static('../client/dist'))");
const WITHOUT_PREFIX = express("app.use('/notes', notes)\napp.get('/api/health', check)");
const CALLS_BY_VALUE = vite("fetch(import.meta.env.VITE_API_URL + '/notes')");
const FIXED_ORIGIN = "const origins = ['http://localhost:5173']\napp.use('/notes', notes)";
const PRISMA = {
  ...express(),
  ...manifest({ start: 'prisma migrate deploy && node index.js' }, 'express prisma'),
  'prisma/schema.prisma': 'provider = "postgresql"',
};
const WORKSPACE = { workspaces: ['client', 'server'] };

describe('The apps of a repository with', () => {
  const cases: Record<string, [Files, string]> = {
    'two subfolders': [site(), BOTH],
    'a Dockerfile in each': [{ ...site(), ...DOCKERFILES }, BOTH],
    'plain pages': [site({ 'index.html': '<form action="/api/notes">' }), BOTH],
    'scripts that start both': [{ ...site(), ...manifest({ start: 'concurrently "npm:a" "npm:b"' }) }, BOTH],
    'a script that starts only the server': [{ ...site(), ...manifest({ start: 'cd server && npm start' }) }, BOTH],
    'a server that serves pages which nothing builds': [site(vite(), SERVING), BOTH],
    'a manual, a mobile app and tests beside them': [
      { ...site(), 'docs/index.html': '', ...inside('mobile', vite()), ...inside('e2e', express()) },
      BOTH,
    ],
    'a Compose file that has only the server': [
      { ...site(), ...compose('server: { build: server, ports: [4000] }') },
      BOTH,
    ],
    'a Compose file that mounts the code': [
      { ...site(), ...compose('api: { image: node, volumes: ["./server:/app"] }') },
      BOTH,
    ],
    'a Compose file that lacks the pages in a folder of any name': [
      { ...inside('server', express()), ...inside('board', vite()), ...compose('server: { build: server }') },
      'board/, private server/',
    ],
    'a workspace': [{ ...site(), ...manifest({ start: 'npm start -w server' }, '', WORKSPACE) }, BOTH],
    'a workspace whose server serves the pages': [
      { ...site(vite(), SERVING), ...manifest({}, '', WORKSPACE) },
      'server/',
    ],
    'one app in a subfolder': [inside('shop', express()), 'shop/'],
    'the server at the top': [{ ...express(), ...inside('client', vite()) }, 'client/, private .'],
    'the pages at the top': [{ ...vite(), ...inside('server', express()) }, '., private server/'],
    'the pages at the top, and a script that starts the server': [
      {
        ...vite(),
        ...manifest({ build: 'vite build', start: 'node server/index.js' }, 'vite'),
        ...inside('server', express()),
      },
      '., private server/',
    ],
    'a server at the top, and its command-line client': [
      { ...express(), ...inside('client', manifest({ start: 'node a.js' })) },
      '.',
    ],
    'one service that builds both': [{ ...site(), Dockerfile, ...compose('web: { build: ., ports: [80] }') }, '.'],
    'a Dockerfile that joins both': [{ ...site(), Dockerfile: `${Dockerfile}COPY client/ a\nCOPY server/ b` }, '.'],
    'scripts that join both': [
      {
        ...site(vite(), SERVING),
        ...manifest({ build: 'npm i --prefix server && cd client && npm i && vite build', start: 'node server' }),
      },
      '.',
    ],
    'a server at the top that serves plain pages': [
      { ...express("app.use(express.static('client'))"), 'client/index.html': '' },
      '.',
    ],
    'a server at the top that has templates': [
      { ...express(), ...inside('views', { 'a.ejs': '', 'b.ejs': '', 'c.ejs': '' }), ...inside('frontend', vite()) },
      '.',
    ],
  };
  for (const [title, [files, apps]] of Object.entries(cases))
    it(title, async (t) => {
      const made = await planOf(t, files);
      assert.equal(made.apps, apps);
      assert.equal(made.refusals, '');
    });
});

describe('The plan of subfolders', () => {
  it("gives the server the top's example, its database and Render's health path", async (t) => {
    const { file } = await planOf(t, {
      ...site(),
      ...compose('db: { image: postgres }'),
      '.env.example': 'DB_HOST=localhost',
      'render.yaml': 'services: [{ rootDir: server, healthCheckPath: /up }]',
    });
    const { database, env, health } = file.apps[1] ?? assert.fail();
    assert.deepEqual([database, env, health], [true, { DB_HOST: '${{database.host}}' }, '/up']);
  });

  it("lets Django accept the pages' host, and names its admin", async (t) => {
    const django = {
      'manage.py': 'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings")',
      'requirements.txt': 'django',
      'config/wsgi.py': 'application = get_wsgi_application()',
      'config/settings.py': 'ALLOWED_HOSTS = os.environ["ALLOWED_HOSTS"].split(",")',
      'config/urls.py': 'urlpatterns = [path("admin/", admin.site.urls), path("api/", include("notes.urls"))]',
    };
    const { values, leftOut } = await planOf(t, site(vite(), django));
    assert.ok(String(values['ALLOWED_HOSTS']).includes('${{site.host}}'));
    assert.match(leftOut, /Django's admin/);
  });

  it('gives static pages no database', async (t) => {
    const { file } = await planOf(t, site({ ...vite(), ...manifest({ build: 'vite build' }, 'vite pg') }));
    assert.deepEqual(
      file.apps.map(({ database }) => database),
      [undefined, true],
    );
  });

  it("does not publish the server's code with plain pages at the top", async (t) => {
    const { draft } = await planOf(t, { 'index.html': '', ...inside('api', express()) });
    assert.match(draft.dockerfiles.get('site')?.draft.dockerignore ?? '', /^api$/m);
  });

  it('takes the chosen candidates, and names the other', async (t) => {
    const subfolders = ['admin', 'server'];
    const { apps, leftOut } = await planOf(t, { ...site(), ...inside('admin', vite()) }, { subfolders });
    assert.equal(apps, 'admin/, private server/');
    assert.match(leftOut, /The folder client\//);
  });

  it('keeps an API that has a refusal with its pages', async (t) => {
    assert.equal((await planOf(t, site(vite(), express(undefined, 'mongoose')))).apps, BOTH);
  });

  const shared = {
    'a library': [manifest({ build: 'tsc' }, '', { name: 'shared', types: 'index.d.ts' }), ''],
    'a package that the API imports': [manifest({ start: 'tsc -w' }, '', { name: 'shared' }), "require('shared')"],
  } as const;
  for (const [title, [files, code]] of Object.entries(shared))
    it(`does not list ${title} as left out`, async (t) => {
      const root = manifest({}, '', { workspaces: ['*'] });
      const { leftOut } = await planOf(t, { ...site(vite(), express(code)), ...root, ...inside('shared', files) });
      assert.doesNotMatch(leftOut, /The folder/);
    });

  const servers = {
    Go: { 'go.mod': 'module shop', 'main.go': 'package main\nfunc main() {}' },
    Python: { 'requirements.txt': 'flask', 'app.py': 'from flask import Flask\napp = Flask(__name__)' },
  };
  for (const [language, files] of Object.entries(servers))
    it(`warns of pages in the folder of a server in ${language}`, async (t) => {
      assert.match((await planOf(t, { ...vite(), ...files })).chosen, /build script of package.json is not run/);
    });

  const refused: Record<string, [Files, RegExp]> = {
    'a server in Java': [site(vite(), { 'pom.xml': '' }), /server\/ has no Dockerfile.*Java.*\n.*without its API/],
    'a server at the top that has no start script': [
      { ...manifest({}, 'express'), ...inside('client', vite()) },
      /without its API/,
    ],
    'a server without a list of packages': [site(vite(), { 'routes.js': '' }), /without its API/],
    "pages at the top that can't be built": [
      { ...vite(), Procfile: 'web: vite', ...inside('server', express()) },
      /Remove the web line/,
    ],
    'the address of an earlier host': [
      site(vite("const API = 'https://shop.onrender.com/api'")),
      /front end calls shop.onrender.com/,
    ],
    "Prisma's migration without its files": [site(vite(), PRISMA), /no migration files/],
    'pages in Flutter': [site({ 'pubspec.yaml': '' }), /client\/ has no Dockerfile.*Flutter/],
    'a fixed address': [site(vite("fetch('http://localhost:4000/api/notes')")), /front end calls localhost/],
    'a fixed address beside a public key': [
      site(vite("fetch('http://localhost:4000/api/notes', import.meta.env.VITE_MAP_KEY)")),
      /front end calls localhost/,
    ],
    'a fixed origin in an API that has its own address': [
      site(CALLS_BY_VALUE, express(FIXED_ORIGIN)),
      /allows only the CORS origins/,
    ],
    'two servers in the stages of one Dockerfile': [
      {
        Dockerfile: 'FROM node AS api\nFROM node AS web',
        ...compose(
          'web: { build: { target: web }, ports: [80], depends_on: [api] }',
          'api: { build: { target: api }, ports: [4000] }',
        ),
      },
      /Give api a Dockerfile of its own/,
    ],
    'one subfolder, which has no template': [{ 'backend/pom.xml': '' }, /^backend\/ has no Dockerfile.*$/],
    'templates beside the server': [
      site({ 'home.ejs': '' }, express("app.set('views', join('../client'))")),
      /reads files of client\//,
    ],
  };
  for (const [title, [files, text]] of Object.entries(refused))
    it(`names ${title}`, async (t) => assert.match((await planOf(t, files)).refusals, text));
});

describe('The paths of a site', () => {
  const proxy = (more = ''): Files => ({
    'vite.config.js': `export default { server: { proxy: { '/api': { ${more} } } } }`,
  });
  const next = (code: string): Files => ({ ...manifest({ build: 'next build' }, 'next'), 'app/page.js': code });

  it('are a line which says that the API becomes public', async (t) => {
    assert.match(
      (await planOf(t, site())).chosen,
      /"paths": \{ "\/api": "api" \}, .. Everyone on the internet can call/,
    );
  });

  const cases: Record<string, [Files, string]> = {
    'have sockets and uploads': [
      site(vite(), express("app.use('/api', a)\napp.use('/uploads', b)", 'socket.io')),
      '/api /socket.io /uploads',
    ],
    'are those that the pages call, if the API has no prefix': [
      site(vite("fetch('/notes')"), WITHOUT_PREFIX),
      '/notes',
    ],
    'have no route that lies below the prefix': [
      site(
        vite("create({ baseURL: '/api' }).post('/login')"),
        express("root.route('/api', app)\napp.post('/login', a)"),
      ),
      '/api',
    ],
    'never have one that the routers need': [
      site(vite("fetch('/a'); fetch('/health-check')"), express("app.get('/a'); app.get('/health-check')")),
      '/a',
    ],
  };
  for (const [title, [files, paths]] of Object.entries(cases))
    it(title, async (t) => assert.equal((await planOf(t, files)).paths, paths));

  it("are only offered if just the front end's server calls the API", async (t) => {
    const { offered } = await planOf(t, site(next('fetch(`${process.env.API}/api/notes`)')));
    assert.match(offered, /"\/api": "api".*nothing shows that browsers call it/);
  });

  it('warn of a page that has the same path', async (t) => {
    const pages = vite(`fetch('/notes'); <Route path="/notes" />`);
    assert.match((await planOf(t, site(pages, WITHOUT_PREFIX))).warnings, /reloads the page \/notes/);
  });

  it("are not in the API's own address if the development proxy removes them", async (t) => {
    const pages = {
      ...CALLS_BY_VALUE,
      ...proxy(String.raw`rewrite: (p) => p.replace(/^\/api/, '')`),
      '.env.example': 'VITE_API_URL=/api',
    };
    assert.equal((await planOf(t, site(pages, WITHOUT_PREFIX))).values['VITE_API_URL'], '${{api.url}}');
  });

  it('are only offered if the front end owns /api', async (t) => {
    const { offered } = await planOf(t, site({ ...next("fetch('/api/notes')"), 'app/api/notes/route.js': '' }));
    assert.match(offered, /"\/api": "api".*routes of its own/);
  });

  it("give way to the API's own address if it has no prefix", async (t) => {
    const made = await planOf(t, site(vite('fetch(`${import.meta.env.VITE_API_URL}/notes`)'), WITHOUT_PREFIX));
    assert.equal(made.paths, '');
    assert.equal(made.apps, 'client/, server/');
  });

  it("can't replace a development proxy that removes the prefix", async (t) => {
    const pages = { ...vite(), ...proxy(String.raw`rewrite: (p) => p.replace(/^\/api/, '')`) };
    assert.match(
      (await planOf(t, site(pages, WITHOUT_PREFIX))).refusals,
      /only through the development server's proxy/,
    );
  });

  it('are advised for pages alone that have a development proxy', async (t) => {
    assert.match((await planOf(t, { ...vite(), ...proxy() })).leftOut, /development server's proxy for \/api.*Paths/);
  });
});

describe('A site in a Compose file', () => {
  const SERVICES = ['frontend: { build: client }', 'backend: { build: server, expose: [4000], container_name: rest }'];
  const behind = (image: string, configuration: string): Files => ({
    ...DOCKERFILES,
    'proxy.conf': configuration,
    ...compose(
      ...SERVICES,
      `edge: { image: ${image}, depends_on: [frontend, backend], volumes: ["./proxy.conf:/etc/${image}/a"] }`,
    ),
  });
  const withNginx = (rule: string, api = express()): Files => ({
    ...site({ ...vite(), 'nginx.conf': `location /api/ { ${rule}; proxy_set_header Host $host; }` }, api),
    ...DOCKERFILES,
    'client/Dockerfile': 'FROM nginx\nCOPY nginx.conf /etc/nginx/conf.d/default.conf\nEXPOSE 80',
    ...compose(...SERVICES),
  });
  const API_AT_TOP = {
    ...express(),
    Dockerfile,
    ...inside('client', vite()),
    ...compose('api: { build: ., ports: [4000] }', 'web: { build: client, ports: [80] }'),
  };
  const PASSES = 'location /api/ { proxy_pass http://backend:4000; }';

  for (const [image, guard] of Object.entries({ nginx: 'auth_basic on;', caddy: 'basic_auth {}' }))
    it(`keeps its API private if ${image} had a password`, async (t) => {
      const { apps, paths, refusals } = await planOf(t, behind(image, guard + PASSES));
      assert.equal(apps, BOTH);
      assert.equal(paths, '');
      assert.match(refusals, /proxy edge is left out, so its paths and passwords no longer apply/);
    });

  it('asks about the path of a proxy without a password', async (t) => {
    const { paths, asked, refusals } = await planOf(t, behind('nginx', PASSES));
    assert.deepEqual([paths, asked, refusals], ['', 'May everyone on the internet call the API?', '']);
  });

  it("names the password in Traefik's labels", async (t) => {
    const files = compose('web: { build: ., labels: [traefik.http.middlewares.a.basicauth.users=x] }');
    assert.match((await planOf(t, { Dockerfile, ...files })).refusals, /passwords no longer apply/);
  });

  it('lets the nginx of its pages find the name of the container', async (t) => {
    const { paths, chosen } = await planOf(t, withNginx('proxy_pass http://rest:4000'));
    assert.equal(paths, '');
    assert.match(chosen, /"internalName": "rest"/);
  });

  it('does not send /api past a password in that nginx', async (t) => {
    assert.equal((await planOf(t, withNginx('auth_basic on; proxy_pass http://backend'))).paths, '');
  });

  it('names the Host header of an nginx that has to stay', async (t) => {
    assert.match((await planOf(t, withNginx('proxy_pass http://backend/', WITHOUT_PREFIX))).warnings, /Host header/);
  });

  it('names the Host header of a proxy that is built', async (t) => {
    const edge = {
      Dockerfile: 'FROM nginx',
      'a.conf': 'upstream up { server rest:1; } location / { proxy_pass http://up; proxy_set_header Host $host; }',
    };
    const files = compose(...SERVICES, 'nginx: { build: edge, ports: [80], depends_on: [frontend, backend] }');
    assert.match(
      (await planOf(t, { ...DOCKERFILES, ...inside('edge', edge), ...files })).warnings,
      /Host header on to rest/,
    );
  });

  it('finds the code of two Dockerfiles at the top', async (t) => {
    const files = compose(
      'web: { build: { dockerfile: Dockerfile.web } }',
      'api: { build: { dockerfile: Dockerfile.api } }',
    );
    assert.equal(
      (await planOf(t, { ...site(), 'Dockerfile.web': Dockerfile, 'Dockerfile.api': Dockerfile, ...files })).paths,
      '/api',
    );
  });

  it('gets a second Dockerfile if its own starts a development server', async (t) => {
    const files = {
      ...site(),
      'client/Dockerfile': 'FROM node\nCMD ["npx", "vite", "--host"]',
      ...compose(...SERVICES),
    };
    const { chosen, leftOut } = await planOf(t, files);
    assert.match(chosen, /Write Dockerfile.production[^]*"dockerfile": "Dockerfile.production"/);
    assert.match(leftOut, /Your own Dockerfile, because it or its service starts a development server/);
  });

  it("leaves out a development server in the service's command", async (t) => {
    const files = compose('frontend: { build: client, command: react-scripts start }', 'backend: { build: server }');
    assert.match(
      (await planOf(t, { ...site(), ...DOCKERFILES, ...files })).leftOut,
      /command of frontend, which is for development/,
    );
  });

  const FOR_DEVELOPMENT = { ...site(), 'client/Dockerfile': 'FROM node\nCMD npx vite', ...compose(...SERVICES) };

  it("takes the user's Dockerfile for production in place of a development server", async (t) => {
    const { chosen } = await planOf(t, { ...FOR_DEVELOPMENT, 'client/Dockerfile.prod': Dockerfile });
    assert.match(chosen, /"dockerfile": "Dockerfile.prod"/);
  });

  it('warns of a development server at the top', async (t) => {
    const files = { ...vite(), Dockerfile: 'FROM node\nCMD npx vite', ...inside('server', express()) };
    assert.match((await planOf(t, files)).warnings, /starts a development server/);
  });

  it('takes the port on which the service and the command agree, and not an outdated EXPOSE', async (t) => {
    const { app } = await planOf(t, {
      Dockerfile: 'FROM base\nEXPOSE 5000\nCMD ["serve", "--bind", "0.0.0.0:5002"]',
      ...compose('web: { build: ., ports: ["80:5002"] }'),
    });
    assert.equal(app.port, 5002);
  });

  it('has public pages, even if the API is built at the top', async (t) => {
    assert.equal((await planOf(t, API_AT_TOP)).apps, 'client/, private .');
  });
});

describe('Nothing is refused for', () => {
  const cases: Record<string, Files> = {
    "Prisma's migration with its files": site(vite(), { ...PRISMA, 'prisma/migrations/1/migration.sql': '' }),
    'localhost as a default': site(vite("fetch(client.base || 'http://localhost:4000/api')")),
    'a fixed origin behind the address of the pages': site(vite(), express(`${FIXED_ORIGIN}\napp.use('/api', all)`)),
    'origins that a value adds to': site(
      CALLS_BY_VALUE,
      express(`${FIXED_ORIGIN}\norigins.push(process.env.CLIENT_URL)`),
    ),
  };
  for (const [name, files] of Object.entries(cases))
    it(name, async (t) => {
      assert.equal((await planOf(t, files)).refusals, '');
    });
});
