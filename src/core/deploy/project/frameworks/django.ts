import path from 'node:path';
import { findPackage, findText } from '../facts/code';
import type { DjangoFacts } from '../facts/django';
import { findPythonReads } from '../facts/reads';
import { KEY, type Found, type Framework, type Note } from './framework';
import { gunicorn, uvicorn, type PythonServer } from './pythonServers';

const SETTINGS = /(?:^|\/)settings(?:\/\w+)?\.py$/;
const MAX_STEPS = 5;

/** The line that gives a setting this literal value, unless another line or Heroku's helper may change it. */
function findLiteral(code: Found, name: string, value: string, text: string): Note[] {
  const all = [...code.texts].flatMap(([file, content]) => (SETTINGS.test(file) ? content : [])).join('\n');
  const changes = all.match(
    new RegExp(String.raw`^[ \t]*${name}(?: ?[+:]?=|\[|\.)|django_(?:on_)?heroku\.settings`, 'gm'),
  );
  const lines = changes?.length === 1 ? findText(code, SETTINGS, new RegExp(`^${name} ?= ?${value}`, 'm')) : [];
  return lines.map(({ place }) => ({ text, source: place }));
}

const findFixedHosts = (code: Found): Note[] =>
  findLiteral(
    code,
    'ALLOWED_HOSTS',
    String.raw`\[(?:\s|,|["'](?:localhost|[\d.]+)["'])*\] *$`,
    `ALLOWED_HOSTS lacks the app's name, so Django would refuse every request. Write "import os" and ALLOWED_HOSTS = os.environ["ALLOWED_HOSTS"].split(",").`,
  );

const findSqlite = (code: Found): Note[] =>
  findLiteral(
    code,
    'DATABASES',
    String.raw`\{\s*["']default["']: ?\{\s*["']ENGINE["']: ?["']django\.db\.backends\.sqlite3`,
    'The settings use SQLite, so each process would have its own file, and lose it at every deploy. Write "import dj_database_url" and DATABASES = {"default": dj_database_url.config()}, and list the packages dj-database-url and psycopg2-binary. A saved deis.jsonc needs "database": true.',
  );

/** Follows the usual ways to write a path, such as `BASE_DIR / "media"` with `BASE_DIR = Path(__file__).parent.parent`. */
function findPath(file: string, settings: string, name: string, steps = 0): string | undefined {
  const expression = new RegExp(`^${name} ?= ?(.{1,300})`, 'm').exec(settings)?.[1];
  if (expression === undefined || steps > MAX_STEPS) return undefined;
  // A name in capitals is that of an environment variable.
  const parts = [...expression.matchAll(/["'](?![A-Z_]+["'])([\w./-]+)["']/g)].map(([, part = '']) => part);
  const code = expression.replaceAll(/["'][^"']*["']/g, '');
  const other = /\b[A-Z][A-Z_]+\b/.exec(code)?.[0];
  const base = code.includes('__file__') ? file : other === undefined ? '' : findPath(file, settings, other, steps + 1);
  if (base === undefined || (base === '' && parts.length === 0)) return undefined;
  const ups = (code.match(/\.parent\b|dirname\(/g)?.length ?? 0) + Number(/parents\[(\d)\]/.exec(code)?.[1] ?? -1) + 1;
  return path.posix.join(base, '../'.repeat(ups), ...parts);
}

const findProduction = ({ files, root }: Found): string | undefined =>
  files
    .find((file) => /^\w+\/settings\/prod(?:uction)?\.py$/.test(file.slice(root.length)))
    ?.slice(root.length, -'.py'.length);

const findPostgres = (code: Found) => findText(code, SETTINGS, /backends\.postgresql|dj_database_url|\benv\.db/)[0];

function placeholder(name: string): string {
  if (/(?:DATABASE|DB)_UR[LI]$/.test(name)) return 'sqlite://:memory:';
  if (/(?:REDIS|CACHE|BROKER)_URL$/.test(name)) return 'redis://localhost';
  // 0 is valid as a text, a number, a boolean and a list.
  return name.endsWith('_DSN') ? '' : '0';
}

/** Assignments that let the settings load during a build. Optional variables stay unset, because they may turn on a service such as S3. */
function placeholdersFor(settings: string): string[] {
  const reads = findPythonReads(settings);
  const names = reads.flatMap(({ name, hasDefault, isRequired }) => {
    const isNeeded = isRequired || (/SECRET_KEY|DATABASE_URL|PORT$/.test(name) && !hasDefault);
    // Settings often choose their storage of static files by DEBUG.
    return name.endsWith('DEBUG') || isNeeded ? [name] : [];
  });
  if (/\benv\.db(?:_url)?\(\)/.test(settings)) names.push('DATABASE_URL');
  // Such a read may take 0 for true. The plan leaves it empty too.
  const isPlainSwitch = (name: string): boolean =>
    name.endsWith('DEBUG') && reads.some((read) => read.name === name && read.isRequired && !read.needsWord);
  return [...new Set(names)].map((name) => `${name}=${isPlainSwitch(name) ? '' : placeholder(name)}`);
}

const servesStaticFiles = (settings: string): boolean =>
  /django_(?:on_)?heroku/.test(settings) ||
  (settings.includes('STATIC_ROOT') && /whitenoise|ManifestStaticFiles/i.test(settings));

/** gunicorn can't serve the WebSockets of Channels. */
const usesChannels = (settings: string): boolean =>
  settings.includes('ASGI_APPLICATION') && /["'](?:channels|daphne)["']/.test(settings);

const HOSTS_NOTE = "Django answers only for the names in `ALLOWED_HOSTS`: add the app's address.";

/** The settings for development may be the only ones that allow every name. */
const allowsEveryHost = (settings: string): boolean =>
  settings.match(/^[ \t]*ALLOWED_HOSTS\b.*/gm)?.every((line) => /= ?\[["']\*["']\]/.test(line)) === true;

/** With the second line, WhiteNoise needs no `collectstatic`, so the Dockerfile can stay as it is. */
const WHITENOISE_LINES = [
  'MIDDLEWARE.insert(1, "whitenoise.middleware.WhiteNoiseMiddleware")',
  'WHITENOISE_USE_FINDERS = True',
];
const STATIC_NOTE = `Django serves no static files in production. List the package \`whitenoise\`, and end the settings with \`${WHITENOISE_LINES.join('` and `')}\`.`;
const HAS_FILE_SERVER =
  /whitenoise|servestatic|dj_static|django_(?:on_)?heroku|StaticFilesHandler|views\.static|^[ \t]{0,20}STATIC_URL ?= ?f?["']http/im;

function adviseOnStyles(code: Found): Note[] {
  if (findText(code, /\.py$/, HAS_FILE_SERVER).length > 0 || /nginx|caddy|static-map/.test(code.dockerfile)) return [];
  const text = `The styles and scripts of the admin and of your pages, because Django serves no static files in production. List the package whitenoise, and end the settings with these two lines: ${WHITENOISE_LINES.join(' and ')}`;
  return findText(code, SETTINGS, /django\.contrib\.staticfiles/)
    .slice(0, 1)
    .map(({ source }) => ({ text, source }));
}

function serve({ manage, folder, module, settings, text }: DjangoFacts, web: string | undefined): PythonServer {
  const program = usesChannels(text)
    ? uvicorn(folder, `${module}.asgi:application`)
    : gunicorn(folder, `${module}.wsgi`);
  const server = { name: 'Django', ...program, notes: allowsEveryHost(text) ? [] : [HOSTS_NOTE] };
  if (!servesStaticFiles(text)) {
    const lacksStyles = text.includes('django.contrib.staticfiles') && !text.includes('WHITENOISE_USE_FINDERS');
    return lacksStyles ? { ...server, notes: [...server.notes, STATIC_NOTE] } : server;
  }
  if (web?.includes('collectstatic') === true) return server;
  const collect = `python ${manage} collectstatic --noinput`;
  const collectAtStart = {
    sign: /collectstatic --noinput\\?"(?: did not complete|: while running)/,
    reason:
      "Django's static files could not be collected during the build, so each process now collects them when it starts.",
    line: `${collect} --settings \${DJANGO_SETTINGS_MODULE:-${settings}} && ${program.line}`,
  };
  return {
    ...server,
    steps: [
      `ARG DJANGO_SETTINGS_MODULE=${settings}`,
      '# If the settings need a value to load, put a placeholder before the command.',
      `RUN ${[...placeholdersFor(text), collect].join(' ')}`,
    ],
    withoutSteps: web === undefined ? collectAtStart : undefined,
  };
}

export const django: Framework = {
  sign: /^(?:[\w-]+\/)?(?:[\w-]+\/)?manage\.py$/,
  newest: ['django', 6],
  values(code) {
    const production = findProduction(code)?.replaceAll('/', '.');
    return {
      DJANGO_SECRET_KEY: KEY,
      DJANGO_ALLOWED_HOSTS: 'hosts',
      CSRF_TRUSTED_ORIGINS: 'address',
      DJANGO_CSRF_TRUSTED_ORIGINS: 'address',
      ...(production !== undefined && { DJANGO_SETTINGS_MODULE: { switchTo: production } }),
    };
  },
  reads: (code) => [
    ...(findProduction(code) === undefined ? [] : ['DJANGO_SETTINGS_MODULE']),
    // The draft may be saved before the user has followed the advice to read it.
    ...(findFixedHosts(code).length === 0 ? [] : ['ALLOWED_HOSTS']),
  ],
  store(code) {
    // Its client has to be installed, which a written Dockerfile does if the project lists no packages.
    if (code.packages.every(({ source }) => source === 'Dockerfile') && findPostgres(code))
      return { kind: 'postgres', sign: 'Django', source: code.source };
    const { source } = findSqlite(code)[0] ?? findText(code, SETTINGS, /backends\.sqlite3|sqlite:\/\//)[0] ?? {};
    return source === undefined ? undefined : { kind: 'sqlite', sign: 'sqlite3', source };
  },
  // Old Flask apps have a manage.py too.
  migration: (code) =>
    findPackage(code, 'flask') && !findPackage(code, 'django')
      ? undefined
      : {
          command: 'python manage.py migrate --noinput',
          root: code.root,
          files: ['manage.py'],
          tool: { python: 'django' },
        },
  uploads: (code) =>
    findText(code, SETTINGS, /^MEDIA_ROOT ?=/m).map(({ source }) => ({
      sign: "Django's MEDIA_ROOT",
      source,
      path: findPath(source, code.texts.get(source) ?? '', 'MEDIA_ROOT') ?? `${code.root}media`,
    }))[0],
  edits: (code) => [
    ...findLiteral(
      code,
      'DEBUG',
      'True *$',
      'DEBUG is on, so each error would show visitors your code and settings. Write DEBUG = False.',
    ),
    ...findFixedHosts(code),
    ...findSqlite(code),
  ],
  advice: (code) => [
    ...findLiteral(
      code,
      'SECRET_KEY',
      `["']`,
      'A new SECRET_KEY, because the code has one. Anyone with access to the code can forge logins. Write SECRET_KEY = os.environ["SECRET_KEY"], and the plan generates one. A saved deis.jsonc needs "SECRET_KEY": { "generate": true } under "env"',
    ),
    ...adviseOnStyles(code),
  ],
  build: (code) => ({ packages: ['django', ...(findPostgres(code) ? ['dj-database-url', 'psycopg2-binary'] : [])] }),
  python: { serveProject: (project, web) => project.django && serve(project.django, web) },
};
