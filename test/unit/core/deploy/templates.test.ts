import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import { folderReader } from '../../../../src/adapters/folder/folderReader';
import { findProblem, parseDockerfile } from '../../../../src/core/deploy/dockerfile';
import { readPorts } from '../../../../src/core/deploy/exposedPorts';
import {
  draftDockerfiles,
  explainNoDraft,
  type NewFiles,
} from '../../../../src/core/deploy/templates/draftDockerfiles';
import { chooseVersion } from '../../../../src/core/deploy/templates/versions';

type Files = Readonly<Record<string, string | object>>;

describe('A Dockerfile for a folder without one', () => {
  const home = mkdtempSync(path.join(os.tmpdir(), 'deis-templates-'));
  after(() => rmSync(home, { recursive: true }));

  function folderOf(files: Files): string {
    const folder = mkdtempSync(path.join(home, 'app-'));
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
    }
    return folder;
  }
  const draft = (files: Files): Promise<NewFiles[]> => draftDockerfiles(folderReader, folderOf(files));

  const scripts = (all: object, rest = {}): Files => ({ 'package.json': { scripts: all, ...rest } });
  const START = scripts({ start: 'node server.js' });
  const FLASK = 'from flask import Flask\napp = Flask(__name__)\n';
  const MAIN = 'package main\n';
  const built = (tool: string, start?: string): Files =>
    scripts({ build: `${tool} build`, start }, { devDependencies: { [tool]: '1' } });
  const DJANGO = {
    'requirements.txt': 'django',
    'manage.py': 'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")',
    'shop/settings.py': 'A = os.environ["KEY"]\nB = os.getenv("USE_S3")\nC = env.db()\nSTATIC_ROOT = "a"\n"whitenoise"',
  };

  it('comes with a note on what it does not do for the project', async () => {
    const notesOf = async (files: Files) => (await draft(files))[0]?.notes.join(' ') ?? '';
    assert.match(await notesOf({ ...START, '.nvmrc': '12' }), /No version of Node .* uses 24/);
    assert.match(await notesOf({ 'app.py': FLASK, 'runtime.txt': 'python-2.7.18' }), /No version of Python/);
    assert.doesNotMatch(await notesOf({ ...START, '.nvmrc': 'lts/*' }), /No version/);
    assert.match(await notesOf({ 'index.html': '', '.htaccess': '' }), /nginx does not read `\.htaccess`/);
    assert.match(await notesOf({ ...built('vite'), 'public/_redirects': '' }), /nginx does not read `_redirects`/);
  });

  /** The Dockerfile has each text, in this order. */
  const CASES: Readonly<Record<string, readonly [Files, ...string[]]>> = {
    'npm with a lock file': [
      { ...START, 'package-lock.json': {}, 'server.js': 'const db = { port: 5432 };\napp.listen(4000);' },
      'node:24-slim',
      'COPY package.json package-lock.json ./\nRUN npm ci\n',
      'COPY . .',
      'EXPOSE 4000',
      'CMD ["node", "server.js"]',
    ],
    'npm with engines, a build and a hook': [
      scripts(
        { build: 'next build', start: 'next start -p 8081', postinstall: 'x' },
        { engines: { node: '>=18 <21' } },
      ),
      'node:20-slim',
      'scripts.postinstall\nRUN npm install',
      'COPY . .\nRUN npm run postinstall',
      'RUN npm run build',
      'EXPOSE 8081',
      '["next", "start", "-p", "8081"]',
    ],
    'pnpm by its lock file': [
      { ...START, 'pnpm-lock.yaml': "lockfileVersion: '6.0'\n", '.nvmrc': 'v22.3.0\n' },
      'node:22-slim',
      'pnpm@8\n',
      'pnpm install --frozen-lockfile',
    ],
    "Node by the name of a release, with Heroku's build script": [
      { ...scripts({ start: 'node a.js', build: 'x', 'heroku-postbuild': 'y' }), '.nvmrc': '# for 18\nlts/iron\n' },
      'node:20-slim',
      'RUN npm run heroku-postbuild',
    ],
    'Node by .tool-versions': [{ ...START, '.tool-versions': 'ruby 3.3.0\nnodejs 22.1.0\n' }, 'node:22-slim'],
    'Python by .tool-versions': [{ 'app.py': FLASK, '.tool-versions': 'python 3.11.4\n' }, 'python:3.11-slim'],
    'Node that reads .env': [scripts({ start: 'node --env-file=.env a.js' }), 'CMD ["node", "a.js"]'],
    'Bun by its lock file': [
      { ...START, 'bun.lock': '' },
      'bun@1',
      'COPY package.json bun.lock ./',
      'bun install --frozen-lockfile',
      '["node"',
    ],
    'npm beside a lock file of Bun': [{ ...START, 'bun.lockb': '', 'package-lock.json': {} }, 'npm ci'],
    'a server that runs on Bun': [
      scripts({ start: 'bun run index.ts' }),
      'slim\nRUN npm install --global bun@1',
      '["bun", "run", "index.ts"]',
    ],
    'pnpm by engines': [
      { ...scripts({ start: 'node a.js' }, { engines: { pnpm: '11.x' } }), 'pnpm-lock.yaml': '' },
      'pnpm@11\n',
    ],
    'what pnpm init makes': [
      scripts({ start: 'node a.js' }, { devEngines: { packageManager: { name: 'pnpm', version: '^12.31.0' } } }),
      'pnpm@12\n',
      'COPY . .',
      'npm pkg delete devEngines',
    ],
    'a start script with a hook and a variable': [
      scripts({ prestart: 'cd a && b', start: 'npm run serve', serve: 'A=1 tsx a.ts' }),
      '"-c", "(cd a && b) && A=1 tsx a.ts"]',
    ],
    'a server that needs the variables of npm': [
      { ...scripts({ start: 'tsx a.ts' }), 'a.ts': 'process.env.npm_package_version' },
      '["npm", "run", "start"]',
    ],
    'Prisma without a build script, whose client is in node_modules': [
      {
        ...scripts({ start: 'tsx a.ts' }, { dependencies: { prisma: '7' } }),
        'prisma/schema.prisma': 'provider = "postgresql"',
      },
      'ENV DATABASE_URL=postgres://none:none@',
      '\nRUN npx prisma generate',
      'FROM build AS runtime-packages',
    ],
    'requirements that include others': [
      { 'app.py': FLASK, 'requirements.txt': '-r lists/prod.txt', 'lists/prod.txt': '-r base.txt' },
      'COPY lists/base.txt lists/\nRUN pip install -r',
      'COPY . .',
    ],
    'Yarn 1': [{ ...START, 'yarn.lock': '' }, 'yarn@1', 'yarn install --frozen-lockfile'],
    'Yarn 4': [
      { ...scripts({ start: 'node a.js' }, { packageManager: 'yarn@4.5.0' }), 'yarn.lock': '', '.yarnrc.yml': '' },
      'corepack',
      'COPY . .\nRUN yarn install --immutable',
    ],
    'Node without a start script': [{ 'package.json': { main: './lib/web.js' }, 'lib/web.js': 'x' }, '"lib/web.js"]'],
    'a page that Vite builds': [
      { ...scripts({ start: 'vite', build: 'vite build' }), 'index.html': '', 'src/main.js': 'x' },
      'ARG DEIS_PUBLIC_VALUES\nRUN npm run build',
      'FROM nginx',
      '@missing',
    ],
    'Vite with its own folder and base': [
      { ...built('vite', 'vite preview'), 'vite.config.ts': "base: '/shop/', build: { outDir: './www' }" },
      'for site in www ',
      '/shop/ redirect',
    ],
    'Vite with a server': [{ ...built('vite'), 'server/index.js': 'app.listen(4000)' }, '"server/index.js"]'],
    'Vite whose page listens to its history': [{ ...built('vite'), 'src/main.ts': 'history.listen(a)' }, 'FROM nginx'],
    'a page with a file server for development': [
      { ...scripts({ start: 'npx serve' }), 'index.html': '' },
      'COPY . /www',
    ],
    'Next.js as an export': [
      { ...built('next', 'next start'), 'next.config.mjs': 'export default { output: "export" }' },
      'for site in out ',
      '$uri.html =404',
    ],
    'Next.js with the export in a comment': [
      { ...built('next', 'next dev'), 'next.config.js': "// output: 'export'\n/* output: 'export' */" },
      'node_modules/.bin',
      '["next", "start"]',
    ],
    'Create React App': [built('react-scripts', 'cross-env PORT=3006 react-scripts start'), 'in build ', '@missing'],
    Angular: [built('@angular/core', 'ng serve'), 'dist/*/browser', '@missing'],
    Nuxt: [built('nuxt'), '".output/server/index.mjs"]'],
    'Nuxt that generates pages': [
      scripts({ build: 'nuxt generate' }, { dependencies: { nuxt: '4' } }),
      'in .output/public ',
    ],
    Astro: [built('astro', 'astro dev'), 'in dist ', '$uri.html =404'],
    'Astro on Node': [{ ...built('astro'), 'astro.config.mjs': "'@astrojs/node'" }, '"dist/server/entry.mjs"]'],
    'SvelteKit on Node': [
      { ...built('@sveltejs/kit'), 'svelte.config.js': "'@sveltejs/adapter-node'" },
      'PROTOCOL_HEADER',
      '"build/index.js"]',
    ],
    'React Router without a server': [
      {
        ...built('@react-router/dev', 'react-router-serve build/server/index.js'),
        'react-router.config.ts': 'ssr: false',
      },
      'in build/client ',
    ],
    'a workspace whose root starts the server': [
      scripts({ start: 'npm start -w apps/web' }, { workspaces: ['apps/*'] }),
      'COPY . .\nRUN npm install',
      '["npm", "start", "-w", "apps/web"]',
    ],
    'a page whose styles are built': [{ ...built('tailwindcss'), 'index.html': '' }, 'public .; do'],
    'a page beside a Python tool': [{ 'index.html': '', 'main.py': 'import os' }, 'COPY . /www'],
    'a site that Hugo has built': [{ 'hugo.toml': '', 'public/index.html': '' }, 'COPY public /www'],
    'Django with WhiteNoise': [
      DJANGO,
      'RUN KEY=0 DATABASE_URL=sqlite://:memory: python manage.py collectstatic',
      'FORWARDED_ALLOW_IPS="*"',
    ],
    'Flask beside a package.json': [
      { 'requirements.txt': 'flask\npsycopg2-binary', 'app.py': FLASK, ...scripts({ build: 'tailwindcss' }) },
      'python:3.13-slim',
      'pip install -r requirements.txt',
      'pip install gunicorn',
      ' app:app"]',
    ],
    'a factory of Flask': [
      { 'requirements.txt': '-e .', 'blog/__init__.py': 'def create_app():\n    app = Flask(__name__)\n' },
      'COPY . .\nRUN pip install -r',
      `'blog:create_app()'`,
    ],
    Django: [
      {
        'requirements.txt': 'django\npsycopg2==2.9.9',
        'runtime.txt': 'python-3.11.9',
        'manage.py': `os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings.dev")`,
      },
      'python:3.11\n',
      ' shop.wsgi"]',
    ],
    'FastAPI with uv': [
      { 'pyproject.toml': '[project]\nrequires-python = "~=3.12.1"', 'uv.lock': '', 'app/main.py': 'api = FastAPI()' },
      'python:3.12-slim',
      'uv sync --frozen',
      'install uvicorn',
      'COPY . .',
      ' app.main:api"]',
    ],
    'FastAPI with Poetry, in src': [
      { 'pyproject.toml': '[tool.poetry.dependencies]\npython = "^3.10"', 'src/shop/main.py': 'app = FastAPI()' },
      'python:3.13-slim',
      'poetry install',
      'COPY . .',
      '--app-dir src shop.main:app"]',
    ],
    'a Procfile': [
      { 'requirements.txt': '', Procfile: 'worker: x\r\nweb: gunicorn "a:b" --bind 0.0.0.0:$PORT\r\n' },
      'pip install gunicorn',
      'CMD ["sh", "-c", "gunicorn \\"a:b\\" --bind 0.0.0.0:$PORT"]',
    ],
    'Go with programs in cmd': [
      {
        'go.mod': 'module a',
        'go.sum': '',
        'lib.go': 'package a',
        'cmd/admin/main.go': MAIN,
        'cmd/shop/main.go': `${MAIN}http.ListenAndServe(":9090", nil)`,
      },
      'go mod download',
      '-o bin/server ./cmd/shop',
      'EXPOSE 9090',
    ],
    'static files in public': [{ 'public/index.html': '', 'package.json': {} }, 'COPY public /www'],
  };
  for (const [name, [files, ...texts]] of Object.entries(CASES)) {
    it(name, async () => {
      const dockerfile = (await draft(files))[0]?.dockerfile ?? '';
      texts.reduce((from, text) => {
        assert.ok(dockerfile.includes(text, from), `${text} is missing in:\n${dockerfile}`);
        return dockerfile.indexOf(text, from);
      }, 0);
      assert.equal(findProblem(parseDockerfile(dockerfile)), undefined);
      assert.notEqual(readPorts(dockerfile).port, undefined, 'no platform has to ask for the port');
    });
  }

  const MEMBER = { 'apps/web/package.json': { scripts: { start: 'next start' } } };
  const MISFITS: readonly (readonly [string, Files])[] = [
    [
      'root of a workspace.*by themselves: apps/web',
      { ...scripts({ build: 'turbo build' }, { workspaces: [] }), ...MEMBER },
    ],
    ['root of a workspace', { ...built('turbo', 'turbo run dev'), 'pnpm-workspace.yaml': 'packages:', ...MEMBER }],
    [
      'by themselves: backend, frontend',
      {
        'frontend/package.json': { scripts: { build: 'vite build' } },
        'backend/requirements.txt': '',
        'backend/main.py': 'app = FastAPI()',
      },
    ],
    ...['workspace:*', 'catalog:', '*'].map((ui): [string, Files] => [
      'runs one server\\.$',
      {
        ...scripts({}, { workspaces: [] }),
        'lib/ui/package.json': { name: 'ui' },
        'apps/web/package.json': { scripts: { start: 'node a.js' }, dependencies: { ui } },
      },
    ]),
    ['packages outside its folder', scripts({ start: 'node a.js' }, { dependencies: { ui: 'workspace:*' } })],
    ['Node library', { ...scripts({ build: 'tsc' }, { exports: './a.js' }), 'docs/index.html': '' }],
    ['library that Vite builds', { ...built('vite'), 'vite.config.js': 'lib: {}', 'index.html': '' }],
    ['adapter-node', { ...built('@sveltejs/kit'), 'svelte.config.js': "'@sveltejs/adapter-auto'" }],
    ['Astro app', { ...built('astro'), 'astro.config.mjs': 'adapter: vercel()' }],
    ['under a condition', { ...built('next', 'next start'), 'next.config.js': "output: a ? 'export' : undefined" }],
    ['Remove the web line', { ...built('vite', 'vite'), Procfile: 'web: npm start' }],
    ['add a start script', { ...built('tsc'), 'src/index.ts': 'app.listen(80)', 'public/index.html': '' }],
    ['separate server', { ...built('vite'), 'backend/package.json': {}, 'backend/app.js': 'app.listen(80)' }],
    ['Jekyll site', { 'index.html': '---\nlayout: home\n---' }],
    ['Electron', { ...scripts({ start: 'electron .' }), 'index.html': '' }],
    ['PHP', { 'index.html': '', 'api/mail.php': '' }],
    ['PHP app', { ...built('vite'), 'composer.json': {} }],
    ['Jekyll', { 'index.html': '', '_layouts/a.html': '' }],
    ['Python project', { 'pyproject.toml': '', 'main.py': 'import os', 'docs/index.html': '' }],
  ];
  for (const [words, files] of MISFITS) {
    it(`none is offered, and the reason says "${words}"`, async () => {
      assert.deepEqual(await draft(files), []);
      assert.match((await explainNoDraft(folderReader, folderOf(files))) ?? '', new RegExp(words));
    });
  }

  it('the source of a page is not offered as static files', async () => {
    for (const files of [built('vite'), START]) assert.equal((await draft({ ...files, 'index.html': '' })).length, 1);
  });

  it('a Procfile does not hide the note on ALLOWED_HOSTS', async () => {
    const [files] = await draft({ ...DJANGO, Procfile: 'web: gunicorn shop.wsgi' });
    assert.match(files?.notes.join() ?? '', /ALLOWED_HOSTS/);
  });

  it('none is offered for a folder that has no app', async () => {
    for (const files of [
      {},
      { 'package.json': '{' },
      { 'go.mod': 'module a', 'a.go': 'package a' },
      { 'requirements.txt': '' },
    ])
      assert.deepEqual(await draft(files), []);
  });

  it('its .dockerignore keeps .env files, .git and node_modules out, at every depth', async () => {
    const [{ dockerignore = '' } = {}] = await draft(START);
    const names = [
      '.env',
      '.env.local',
      'a/.env',
      'prod.env',
      'a/.git/config',
      'node_modules/a',
      'a/node_modules/b',
      'a.js',
    ];
    assert.deepEqual(await folderReader.selectSent(folderOf({ '.dockerignore': dockerignore }), names), ['a.js']);
  });

  it("the folder's own .dockerignore stays, and what it lets in is named", async () => {
    const secrets = { '.env.local': '', '.env.example': '', 'api/.env': '', 'node_modules/a': '' };
    const [files] = await draft({ ...START, ...secrets, '.dockerignore': '.env\nnode_modules\n' });
    assert.deepEqual([files?.dockerignore, files?.letIn], [undefined, ['.env.local', 'api/.env']]);
  });

  it('the version is the first that a range allows', () => {
    const ranges = {
      '': '24',
      '*': '24',
      '>=18': '24',
      '^20.11.0': '20',
      '18.x || 22.x': '22',
      '18 - 20': '20',
      '>24': '26',
      '4': undefined,
    };
    for (const [range, version] of Object.entries(ranges))
      assert.equal(chooseVersion(['24', '22', '26', '20', '18'], range), version, range);
    assert.equal(chooseVersion(['3.13', '3.12'], '>=3.9,<3.13'), '3.12');
    assert.equal(chooseVersion(['3.13', '3.12'], '>=3.9,<4'), '3.13');
  });
});
