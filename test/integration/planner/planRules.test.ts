/** The four rules of docs/plan.md, each with the inputs that once broke it. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import fc from 'fast-check';
import { answered, compose, dependencies, Dockerfile, folderOf, planIn, planOf, withEnv, type Files } from './plans';

const PG = dependencies('pg');
const web = (fields: object): string => `web: ${JSON.stringify({ build: '.', ports: ['8000:8000'], ...fields })}`;
const envFile = (values: Files): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${value}`)
    .join('\n');

describe('What the user wrote wins', () => {
  it('keeps every value that does not point to their computer', async (t) => {
    const own = {
      NUXT_PUBLIC_FIREBASE_DATABASE_URL: 'https://shop-1.firebase.invalid',
      MONGO_DB_URL: 'mongodb://a.invalid/b',
      SUPABASE_JWT_SECRET: 'theirs',
      ENCRYPTION_KEY: 'mine',
      SECRET_KEY: 'pa$word$$',
      PAYMENTS_ENV: 'development',
      DB_SCHEME_PREFIX: 'postgresql+asyncpg://',
      SETTINGS_ENV: 'local',
      NODE_ENV: 'staging',
      REPORTS_DB_HOST: 'reports.invalid',
      APP_URL: 'https://shop.invalid',
      DB_POOL_NAME: 'main',
    };
    const made = await planOf(t, { ...PG, '.env': envFile({ ...own, DATABASE_URL: 'postgres://localhost/a' }) });
    assert.deepEqual(await withEnv(made), {
      ...own,
      SECRET_KEY: { generate: true },
    });
  });

  it('uses their own database instead of adding one if they say so', async (t) => {
    const own = { DB_HOST: 'db.invalid', DB_USER: 'me', DB_PASSWORD: 'mine' };
    const files = { ...PG, '.env': envFile(own), '.env.example': 'SECRET_KEY=' };
    const usual = await planOf(t, files);
    assert.match(usual.asked, /^DB_HOST in .env leads to a server outside the cluster/);
    assert.equal((await withEnv(usual))['DB_PASSWORD'], '${{database.password}}');

    const outside = await answered(usual, 1);
    assert.deepEqual(
      [await withEnv(outside), outside.app.database],
      [{ ...own, SECRET_KEY: { generate: true } }, undefined],
    );
    assert.doesNotMatch(outside.draft.text, /db\.invalid|mine/);
  });

  it('keeps the login of a second server, and has no refusal for a MongoDB outside', async (t) => {
    const second = { OLD_DB_HOST: 'old.invalid', OLD_DB_USER: 'me', OLD_DB_PASSWORD: 'mine' };
    const both = await planOf(t, { ...PG, '.env': envFile({ ...second, DB_HOST: 'localhost' }) });
    assert.deepEqual(await withEnv(both), { ...second, DB_HOST: '${{database.host}}' });
    const mongo = { ...dependencies('mongoose'), '.env': 'STORE=mongodb+srv://me:mine@cluster.invalid/shop' };
    const { refusals, missing } = await planOf(t, mongo);
    assert.deepEqual([refusals, missing], ['', ['STORE']]);
  });

  it('puts no secret into a public value, and no database into that of the tests', async (t) => {
    const example =
      'NEXT_PUBLIC_DATABASE_URL=postgres://localhost/a\nVITE_DB_PASSWORD=\nVITE_JWT_SECRET=\nTEST_DATABASE_URL=postgres://localhost/t';
    assert.deepEqual((await planOf(t, { ...PG, '.env.example': example })).values, {});
  });

  it('keeps the form of an address, and the hosts that they listed', async (t) => {
    const environment = {
      CLIENT_DOMAIN: 'http://localhost:8000/a',
      ALLOWED_HOSTS: 'localhost shop.invalid',
      OTHER: 'http://localhost:9',
    };
    assert.deepEqual((await planOf(t, compose(web({ environment })))).values, {
      CLIENT_DOMAIN: '${{site.url}}/a',
      ALLOWED_HOSTS: 'shop.invalid ${{site.host}} ${{site.localHost}}',
    });
  });

  it('keeps the databases of Redis apart', async (t) => {
    const environment = {
      REDIS_URL: 'redis://redis:6379/1',
      CELERY_BROKER_URL: 'redis://redis:6379/0',
      A: 'redis://redis/1',
      B: 'redis://redis/2',
    };
    const { values } = await planOf(t, compose(web({ environment }), 'redis: { image: redis }'));
    assert.deepEqual(values, { CELERY_BROKER_URL: '${{redis.url}}/1', A: '${{redis.url}}', B: '${{redis.url}}/2' });
  });
});

describe('A guess never exposes or destroys', () => {
  const OTHERS = {
    ...compose(
      web({}),
      'traces: { image: team/viewer, ports: [4318] }',
      'admin: { build: admin, ports: ["127.0.0.1:4000:80"] }',
    ),
    'admin/Dockerfile': Dockerfile,
    '.env': 'TRACES_ENDPOINT=http://localhost:4318',
  };

  it("makes only the folder's own app public, and only offers an image", async (t) => {
    const { file, offered } = await planOf(t, OTHERS);
    assert.deepEqual(
      file.apps.map((app) => [app.key, app.public]),
      [
        ['site', undefined],
        ['admin', false],
      ],
    );
    assert.match(offered, /"traces": \{[^]*"public": false/);
  });

  const IN_REPOSITORY: Record<string, Files> = {
    'app.json': { 'app.json': '{"env":{"ADMIN_PASSWORD":{"value":"admin"},"SECRET_KEY":"dev"}}' },
    'a default of Compose': {
      ...compose(web({ environment: { ADMIN_PASSWORD: '${ADMIN_PASSWORD:-admin}', SECRET_KEY: 'dev' } })),
      '.env': 'COLOUR=red',
    },
    'a copy of the example': Object.fromEntries(
      ['.env', '.env.example'].map((file) => [file, 'ADMIN_PASSWORD=admin\nSECRET_KEY=dev']),
    ),
    'the code': { 'app.js': 'use(process.env.ADMIN_PASSWORD || "admin", process.env.SECRET_KEY ?? "dev")' },
  };
  for (const [title, files] of Object.entries(IN_REPOSITORY))
    it(`generates a secret that stands in ${title}`, async (t) => {
      const made = await planOf(t, files);
      const values = await withEnv(made);
      assert.deepEqual(
        [values['ADMIN_PASSWORD'], typeof values['SECRET_KEY'], made.missing],
        [{ generate: true }, 'object', []],
      );
    });

  it('only offers the values of an example', async (t) => {
    const example =
      'LINKS_URL=https://the-authors-demo.invalid\nSMTP_HOST=mail-server\nSKIP_LOGIN=true\nDB_TYPE=postgres\n\n# Required\nADMIN=author@demo.invalid';
    const { values, offered } = await planOf(t, { ...PG, '.env.example': example });
    assert.deepEqual(values, { DB_TYPE: 'postgres' });
    assert.match(offered, /LINKS_URL[^]*SMTP_HOST[^]*SKIP_LOGIN/);
  });

  it('runs no script at every release that is meant to run once', async (t) => {
    const scripts = { postdeploy: 'php artisan migrate:fresh --seed' };
    const manifest = { scripts, environments: { review: { scripts: { ...scripts, dokku: { predeploy: 'wipe' } } } } };
    const heroku = await planOf(t, { artisan: '', 'app.json': JSON.stringify(manifest) });
    assert.equal(heroku.app.release, 'php artisan migrate --force');
    assert.match(heroku.leftOut, /"postdeploy"/);
    const seeding = await planOf(t, compose(web({}), 'setup: { build: ., command: rails db:migrate db:seed }'));
    assert.match(seeding.offered, /"release": "rails db:migrate db:seed/);
  });
});

describe('A command is chosen only if it can run', () => {
  const PYTHON = { 'requirements.txt': 'psycopg2\nalembic' };
  const ALEMBIC = { ...PYTHON, 'alembic.ini': '', 'alembic/env.py': 'config.set_main_option("sqlalchemy.url", url)' };
  const withTool = (name: string, range = '1'): Files => ({
    'package.json': JSON.stringify({ dependencies: { pg: '8' }, devDependencies: { [name]: range } }),
  });
  const NODE = 'FROM node AS build\nWORKDIR /app\nCOPY . .\nRUN npm ci\n';
  const PRISMA = {
    ...withTool('prisma'),
    'prisma/schema.prisma': 'provider = "postgresql"',
    'prisma/migrations/a': '',
    Dockerfile: NODE,
  };
  const DRIZZLE = { ...withTool('drizzle-kit'), 'drizzle.config.ts': '', 'drizzle/0.sql': '', Dockerfile: NODE };
  const CHOSEN: [Files, string][] = [
    [{ ...PYTHON, 'manage.py': '' }, 'python manage.py migrate --noinput'],
    [{ ...PYTHON, 'src/manage.py': '', Dockerfile: 'FROM a\nCOPY src .\n' }, 'python manage.py migrate --noinput'],
    [{ ...PYTHON, 'src/manage.py': '' }, 'cd src && python manage.py migrate --noinput'],
    [ALEMBIC, 'alembic upgrade head'],
    [PRISMA, 'npx prisma migrate deploy'],
    [
      {
        ...PRISMA,
        Dockerfile: `${NODE}FROM node\nWORKDIR /srv\nCOPY --from=build /app/node_modules node_modules\nCOPY prisma ./prisma/\n`,
      },
      'npx prisma migrate deploy',
    ],
    [{ ...PRISMA, 'prisma/models/user.prisma': '' }, 'npx prisma migrate deploy --schema prisma'],
    [DRIZZLE, 'npx drizzle-kit migrate'],
    [{ Gemfile: 'gem "pg"', 'bin/rails': '' }, 'bin/rails db:prepare'],
    [{ 'fly.toml': '[deploy]\n# release_command = \'old\'\n"release_command" = "say \\"a\\""' }, 'say "a"'],
    [{ 'render.yaml': 'services:\n  - { type: web, preDeployCommand: mine }' }, 'mine'],
    [compose(web({}), 'migrate: { build: ., command: [up, a b] }'), "up 'a b'"],
  ];
  for (const [files, command] of CHOSEN)
    it(`chooses ${command} for ${Object.keys(files).join(', ')}`, async (t) => {
      const { app, offered } = await planOf(t, files);
      assert.equal(app.release, command, offered);
    });

  it("leaves the Procfile's release command to it", async (t) => {
    const { draft } = await planOf(t, { ...PYTHON, 'manage.py': '', Procfile: 'release: mine\r\n' });
    assert.doesNotMatch(draft.text, /release|init/);
  });

  const OFFERED: [Files, RegExp][] = [
    [
      { ...ALEMBIC, Dockerfile: 'FROM a\nCOPY . .\nRUN poetry install\nCMD poetry run serve' },
      /may not be on the image's PATH/,
    ],
    [
      { ...ALEMBIC, Dockerfile: 'FROM a\nCOPY . .\nCMD ./start.sh', 'start.sh': 'alembic upgrade head\nserve' },
      /already runs a migration/,
    ],
    [{ ...DRIZZLE, ...withTool('drizzle-kit', '^0.20.14') }, /only from version 0.21/],
    [{ ...DRIZZLE, Dockerfile: `${NODE}RUN npm prune --omit=dev` }, /does not install drizzle-kit/],
    [
      { ...PRISMA, Dockerfile: `${NODE}FROM node\nCOPY --from=build /app/dist dist\n` },
      /does not copy prisma\/schema.prisma/,
    ],
    [
      { 'package.json': '{"dependencies":{"pg":"8"},"scripts":{"migrate":"tool migrate dev"}}' },
      /may be for development/,
    ],
  ];
  for (const [files, reason] of OFFERED)
    it(`only offers it, and says why: ${reason.source}`, async (t) => {
      const { chosen, offered } = await planOf(t, files);
      assert.doesNotMatch(chosen, /"release"/);
      assert.match(offered, new RegExp(`${reason.source}.*Without it, no migration runs`));
    });
});

describe('The plan says only what it has checked', () => {
  it("names the lines of Django's settings that must change, and no comment", async (t) => {
    const settings = `"""\nDEBUG = False\n"""\nSECRET_KEY = 'django-insecure-a'\nDEBUG = True\nALLOWED_HOSTS = []\n# 'HOST': 'db',\nDATABASES = {\n    'default': {\n        'ENGINE': 'django.db.backends.sqlite3',\n    }\n}`;
    const files = { ...compose(web({}), 'db: { image: postgres }'), 'manage.py': '', 'requirements.txt': 'psycopg2' };
    const { draft, leftOut } = await planOf(t, { ...files, 'shop/settings.py': settings });
    assert.deepEqual(
      draft.refusals.map(({ source }) => source),
      [5, 6, 8].map((line) => `shop/settings.py:${line}`),
    );
    assert.match(leftOut, /SECRET_KEY/);
    const overridden = `${settings}\nif os.environ.get("LIVE"):\n    DEBUG = False\n    ALLOWED_HOSTS += ["*"]\n    DATABASES["default"] = dj_database_url.config()`;
    assert.equal((await planOf(t, { ...files, 'shop/settings.py': overridden })).refusals, '');
  });

  it('asks which word chooses PostgreSQL if the app would stay with SQLite, and shares no folder for that', async (t) => {
    const files = { ...PG, ...compose(web({ volumes: ['data:/data'], environment: { FILE: '/data/a.sqlite' } })) };
    const { missing, chosen } = await planOf(t, { ...files, 'app.js': 'open(process.env.STORE ?? "sqlite")' });
    assert.deepEqual(missing, ['STORE']);
    assert.doesNotMatch(chosen, /"uploads"/);
  });

  it('asks only for the values that the code requires', async (t) => {
    const { missing } = await planOf(t, {
      'env.ts':
        '  AAA: z.string(),\n  BBB: z.preprocess(f, z.string()),\n  CCC: z\n    .enum(["a", "b"])\n    .default("a"),\n',
      'config/runtime.exs': 'raise """\n  a\n  """\nSystem.fetch_env!("DDD")',
      'config.py': 'class Settings(BaseSettings):\n    eee: str\n    fff: str = "a"\n    ggg: str | None\n',
    });
    assert.deepEqual(missing.toSorted(), ['AAA', 'DDD', 'EEE']);
  });

  it('turns DEBUG off unless it is off by default, and keeps a cache apart from the queue', async (t) => {
    const valuesOf = async (code: string) =>
      (await planOf(t, { 'requirements.txt': 'rq', '.env.example': 'DEBUG=True', 'settings.py': code })).values;
    assert.deepEqual(await valuesOf('A = os.getenv("DEBUG", "") != "false"'), { DEBUG: 'false' });
    assert.deepEqual(await valuesOf('A = read("DEBUG")'), { DEBUG: '' });
    assert.deepEqual(await valuesOf('A = bool(os.getenv("DEBUG"))\nB = getenv("CACHE_REDIS_URL")'), {
      CACHE_REDIS_URL: '${{redis.url}}/15',
    });
  });

  it('takes any JSON, YAML and TOML without a crash', async (t) => {
    const keys = [
      'dependencies',
      'scripts',
      'require',
      'services',
      'deploy',
      'build',
      'toString',
      'pg',
      'preDeployCommand',
    ];
    const documents = fc.sample(
      fc.dictionary(fc.constantFrom(...keys), fc.anything({ key: fc.constantFrom(...keys) })),
      { seed: 54, numRuns: 30 },
    );
    const toml =
      '[tool.poetry.dependencies]\nasyncpg = { version = "1" }\n[packages]\na = {}\n[deploy]\nrelease_command = 1979-05-27';
    for (const text of documents.map((each) => JSON.stringify(each))) {
      const json = ['package.json', 'composer.json', 'railway.json', 'render.yaml'].map((file) => [file, text]);
      const { chosen } = await planOf(t, {
        ...Object.fromEntries(json),
        'pyproject.toml': toml,
        Pipfile: toml,
        'fly.toml': toml,
      });
      assert.match(chosen, /"database"/);
    }
  });

  it('says that the build would get a committed .env, unless it would not', async (t) => {
    const says = async (files: Files) =>
      /If you commit \.env, the build gets/.test((await planOf(t, { '.env': 'A=b', ...files })).warnings);
    assert.deepEqual(
      [await says({}), await says({ '.dockerignore': '.env' }), await says({ Dockerfile: 'FROM a\nCOPY src .' })],
      [true, false, false],
    );
  });

  it('lists empty values and mounts without calling them harmless', async (t) => {
    const files = {
      ...compose(web({ volumes: ['./avatars:/code/avatars'] })),
      '.env.example': 'A=\nB=\nC=\nD=\nE=\nF=',
    };
    const { leftOut } = await planOf(t, files);
    assert.match(leftOut, /\/code\/avatars.*lost at each deploy[^]*A, B, C, D, E, F/);
    assert.doesNotMatch(leftOut, /optional|has the files/);
  });

  it('builds the stage that Compose names, unless it is for development', async (t) => {
    const stages = 'FROM a AS live\nEXPOSE 80\nCMD a\nFROM live AS production\nFROM a AS dev\nEXPOSE 90';
    for (const [target, stage] of [
      ['live', 'live'],
      ['dev', 'production'],
    ]) {
      const { app } = await planOf(t, { Dockerfile: stages, ...compose(web({ build: { target } })) });
      assert.deepEqual([app.stage, app.port], [stage, undefined]);
    }
  });

  it('means by a command and an env file what Compose means', async (t) => {
    const made = await planOf(t, {
      ...compose(web({ command: 'serve --port ${PORT:-8000} --allow * "a b"', env_file: 'more.env' })),
      'more.env': `A=1\nB='\${A}'\nC=$A$$\nD="\\$A $A"`,
    });
    assert.equal(made.app.processes?.['web']?.command, `serve --port "\${PORT:-8000}" --allow '*' 'a b'`);
    assert.deepEqual(await withEnv(made), { A: '1', B: '${A}', C: '1$', D: '$A 1' });
  });

  const WITHOUT_DOCKERFILE: [Files, RegExp][] = [
    [{ 'config.ru': '', Procfile: 'web: bin/puma', 'package.json': '{}' }, /It is a Ruby app/],
    [
      {
        'package.json':
          '{"dependencies":{"pg":"8","next":"15"},"scripts":{"build":"npm run db:migrate && next build","db:migrate":"tsx lib/migrate.ts"}}',
      },
      /build script runs a migration/,
    ],
    [
      {
        'package.json':
          '{"devDependencies":{"@sveltejs/kit":"2","@sveltejs/adapter-node":"5"},"scripts":{"build":"vite build"}}',
        'src/lib/db.ts': "import { DATABASE_URL } from '$env/static/private';",
      },
      /\$env\/dynamic\/private/,
    ],
  ];
  for (const [files, reason] of WITHOUT_DOCKERFILE)
    it(`says first that no build can work: ${reason.source}`, async (t) =>
      assert.match((await planIn(await folderOf(t, files))).refusals, reason));
});
