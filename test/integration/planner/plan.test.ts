import assert from 'node:assert/strict';
import { symlink } from 'node:fs/promises';
import path from 'node:path';
import { describe, it } from 'node:test';
import fc from 'fast-check';
import { interpolate } from '../../../src/core/deploy/env/interpolate';
import { ClusterError } from '../../../src/core/model/errors';
import { compose, dependencies, Dockerfile, folderOf, having, planIn, planOf, withEnv, type Files } from './plans';

describe('A plan', () => {
  const PG = { 'requirements.txt': 'psycopg2' };

  for (const wait of [
    './wait-for-it.sh db:5432 -t 30 --',
    'sh /app/wait-for db:5432 &&',
    'dockerize -wait tcp://db:5432 -timeout 1m',
    'until nc -z db 5432; do sleep 1; done;',
  ])
    it(`does not wait for a service that it replaces, as in ${wait}`, async (t) => {
      const web = `web: { build: ., ports: [80], depends_on: [db], command: 'sh -c "${wait} serve"' }`;
      const { app } = await planOf(t, compose(web, 'db: { image: postgres }'));
      assert.deepEqual(app.processes, { web: { command: "sh -c 'serve'" } });
    });

  for (const [source, text] of Object.entries({
    'package.json': '{ "scripts": { "start": "node server.js" } }',
    'app.py': 'from flask import Flask\napp = Flask(__name__)\n',
    'public/index.html': '<h1>Shop</h1>',
  }))
    it(`names ${source} as the reason for the Dockerfile that it writes`, async (t) => {
      const { draft } = await planIn(await folderOf(t, { [source]: text }));
      assert.equal(draft.dockerfiles.get('site')?.draft.source, source);
    });

  it("turns off Drizzle's strict mode, in which push would wait for an answer", async (t) => {
    const files = {
      'package.json': JSON.stringify({
        scripts: { start: 'node a.js' },
        dependencies: { pg: '8', 'drizzle-kit': '0.31' },
      }),
      'drizzle.config.ts': 'export default { strict: true };',
    };
    assert.deepEqual((await planIn(await folderOf(t, files))).app.init, {
      command: "sed -i 's/strict: *true/strict: false/' drizzle.config.ts && npx drizzle-kit push",
    });
  });

  it('leaves out the services that build assets or do not migrate', async (t) => {
    const { chosen, leftOut } = await planOf(
      t,
      compose(
        'web: { build: { target: app }, ports: [80] }',
        'css: { build: { target: assets }, command: tailwind }',
        "setup: { build: { target: app }, command: write-env, volumes: ['./.env:/app/.env'] }",
      ),
    );
    assert.doesNotMatch(chosen, /tailwind|write-env/);
    assert.match(leftOut, /css, because it is built from another stage/);
  });

  it("puts the app's host into a local domain, but not into that of its mail", async (t) => {
    const environment = '{ DOMAIN: localhost, MAIL_DOMAIN: localhost }';
    const { values } = await planOf(t, compose(`web: { build: ., ports: [80], environment: ${environment} }`));
    assert.deepEqual(values, { DOMAIN: '${{site.host}}' });
  });

  it("asks for Rails' master key only if the app reads its credentials", async (t) => {
    const reading = (code: string) =>
      planOf(t, { 'bin/rails': '', 'config/credentials.yml.enc': '', 'config/initializers/a.rb': code });
    assert.deepEqual((await reading('key = Rails.application.credentials.jwt')).missing, ['RAILS_MASTER_KEY']);
    assert.deepEqual((await reading('# key = Rails.application.credentials.jwt')).missing, []);
  });

  it("finds the additional databases in Rails' database.yml", async (t) => {
    const find = async (...lines: string[]) => {
      const { app } = await planOf(t, {
        Gemfile: 'gem "pg"',
        'bin/rails': '',
        'config/database.yml': lines.join('\r\n'),
      });
      return app.database;
    };
    const entry = (name: string, line = '<<: *base') => `  ${name}:\r\n    ${line}`;
    const several = [entry('primary'), entry('cache'), '  # a comment', entry('copy', 'replica: true'), entry('queue')];
    assert.deepEqual(await find('production:', ...several, 'test:', entry('other')), { further: ['cache', 'queue'] });
    assert.deepEqual(await find('development:', ...several, 'production:', '  database: shop'), true);
  });

  it("finds Laravel's worker, and its storage in an image without WORKDIR", async (t) => {
    const { chosen } = await planOf(t, {
      Dockerfile: 'FROM base\nCOPY --chown=www . /var/www/html\n',
      artisan: '',
      'composer.json': '{"require":{"laravel/framework":"1","laravel/horizon":"1"}}',
    });
    assert.match(
      chosen,
      /"uploads": "\/var\/www\/html\/storage.*"worker": \{ "command": "cd \/var\/www\/html && php artisan horizon/s,
    );
  });

  it("reads Heroku's add-ons, values and formation", async (t) => {
    const env = { A: 'a', SIGNER: { generator: 'secret' }, TOKEN: {}, EXTRA: { required: false } };
    const manifest = {
      addons: ['heroku-postgresql:mini', { plan: 'heroku-redis' }, 'papertrail'],
      env,
      formation: { web: { quantity: 1 }, worker: { quantity: 2 } },
    };
    const { app, values, missing, leftOut } = await planOf(t, {
      'app.json': JSON.stringify(manifest),
      Procfile: 'worker: work',
    });
    assert.deepEqual(
      [app.database, app.redis, app.processes],
      [true, true, { web: { count: 1 }, worker: { count: 2 } }],
    );
    assert.deepEqual([values, missing], [{ A: 'a', SIGNER: { generate: true } }, ['TOKEN']]);
    assert.match(leftOut, /papertrail/);
  });

  it("generates the app's own secrets in their forms, and asks for those of other services", async (t) => {
    const example =
      'SECRET_KEY_BASE=\nJWT_SECRET=dev\n# openssl rand -base64 24\nSIGNING_KEY=\n\nSTRIPE_SECRET_KEY=sk_test_1\n# Optional\nSENTRY_DSN=\n\nPORT=3000\nNODE_ENV=development';
    const { values, missing } = await planOf(t, { '.env.example': example });
    assert.deepEqual(values, {
      SECRET_KEY_BASE: { generate: { bytes: 64 } },
      JWT_SECRET: { generate: true },
      SIGNING_KEY: { generate: { bytes: 24, encoding: 'base64' } },
      NODE_ENV: 'production',
    });
    assert.deepEqual(missing, ['STRIPE_SECRET_KEY']);
  });

  it("follows Django's settings", async (t) => {
    const settings =
      'BASE = Path(__file__).parent.parent\nMEDIA_ROOT = os.path.join(BASE, "files")\nDEBUG = env("DEBUG", default=True)\nHOSTS = os.environ.get("ALLOWED_HOSTS", "").split(" ")\nA = os.environ["NEEDED"]\nif A:\n    B = os.environ["MAYBE"]';
    const { chosen, values, missing } = await planOf(t, {
      'shop/settings.py': settings,
      'manage.py': '',
      'shop/celery.py': '',
      'requirements.txt': 'celery[redis]',
    });
    assert.match(
      chosen,
      /"redis"[^]*"uploads": "\/app\/files[^]*"worker": \{ "command": "celery -A shop\.celery worker/,
    );
    assert.deepEqual(
      [values, missing],
      [{ DEBUG: '', ALLOWED_HOSTS: '${{site.host}} ${{site.localHost}}' }, ['NEEDED']],
    );
  });

  it('points the values that named a service to the database and to Redis, and no others', async (t) => {
    const environment = {
      DATABASE_URL: 'postgresql+asyncpg://a:b@postgres/c',
      JDBC: 'jdbc:postgresql://postgres:5432/c',
      ConnectionStrings__Main: 'Host=postgres;Database=c;Username=a;Password=b',
      SQL_HOST: 'postgres',
      SQL_USER: 'postgres',
      DB_TYPE: 'postgres',
      QUEUE_DRIVER: 'redis',
      REDIS_HOST: 'redis',
    };
    const files = compose(
      `web: ${JSON.stringify({ build: '.', environment })}`,
      'postgres: { image: postgres }',
      'redis: { image: valkey/valkey }',
    );
    const short = JSON.stringify((await planOf(t, files)).values).replaceAll(/\$\{\{(\w)\w+\.(\w+)\}\}/g, '<$1.$2>');
    assert.deepEqual(JSON.parse(short), {
      DATABASE_URL: 'postgresql+asyncpg://<d.user>:<d.password>@<d.host>:<d.port>/<d.name>',
      JDBC: 'jdbc:postgresql://<d.host>:<d.port>/<d.name>',
      ConnectionStrings__Main: 'Host=<d.host>;Database=<d.name>;Username=<d.user>;Password=<d.password>;port=<d.port>',
      SQL_HOST: '<d.host>',
      SQL_USER: '<d.user>',
      DB_TYPE: 'postgres',
      QUEUE_DRIVER: 'redis',
      REDIS_HOST: '<r.host>',
    });
  });

  it('sends nothing from .env or the environment unasked, also not through the Compose file', async (t) => {
    const files = {
      ...compose(
        'web: { build: ., ports: [80], env_file: more.env, command: "serve $A --password=hunter2", environment: { B: "${A:-usual}", C: "${PATH:-none}" } }',
      ),
      '.env': 'A=private-1\nLOCAL=http://localhost:9/private-2',
      'more.env': 'D=private-3',
    };
    const made = await planOf(t, files);
    assert.deepEqual(made.values, { B: 'usual', C: 'none' });
    assert.doesNotMatch(made.draft.text + made.leftOut + made.forApiCaller, /private-/);
    assert.match(made.leftOut, /localhost.*: LOCAL/);
    assert.deepEqual(await withEnv(made), { A: 'private-1', B: 'private-1', C: 'none', D: 'private-3' });
  });

  it('names the login that a file leaves to its defaults, takes the HTTP port, and leaves DEBUG unset if any text is true', async (t) => {
    const { app, values, leftOut } = await planOf(t, {
      ...compose(
        'web: { build: ., ports: ["2222:22", 3000], environment: [X_DBHOST=db, DEBUG=1] }',
        'db: { image: postgres }',
      ),
      Dockerfile: 'FROM a\nCMD ["a"]',
      'settings.py': 'DEBUG = bool(os.environ.get("DEBUG", default=0))',
    });
    assert.deepEqual(Object.keys(values), ['X_DBHOST']);
    assert.match(leftOut, /database.user.*database.password.*database.name.*The app needs it/);
    assert.equal(app.port, 3000);
  });

  it('keeps what the user has set', async (t) => {
    const own = having('env/DATABASE_URL', 'env/NODE_ENV', 'release');
    const { app } = await planOf(t, { ...PG, 'manage.py': '', '.env.example': 'NODE_ENV=development' }, own);
    assert.deepEqual(app, { key: 'site', env: { DATABASE_URL: { ask: true }, NODE_ENV: { ask: true } } });
  });

  it('says that browsers do not reach a private app', async (t) => {
    const files = {
      ...compose(
        'site: { build: site, ports: [80], depends_on: [api], environment: { VITE_API: "http://localhost:81/v1" } }',
        'api: { build: api, ports: ["81:80"] }',
      ),
      'site/Dockerfile': Dockerfile,
      'api/Dockerfile': Dockerfile,
    };
    const { chosen, values } = await planIn(await folderOf(t, files));
    assert.match(chosen, /"folder": "site"[^]*"api": \{[^]*"public": false.*only if you make it public/);
    assert.deepEqual(values, { VITE_API: '${{api.url}}/v1' });
  });

  const REFUSED: [Files, RegExp][] = [
    [
      { ...compose('web: { build: . }', 'redis: { image: redis }'), 'app.py': "Redis(host='redis')" },
      /host of the Redis is written in the code/,
    ],
    [dependencies('mysql2'), /uses mysql2/],
    [dependencies('better-sqlite3'), /uses SQLite/],
    [compose('web: { build: . }', 'db: { image: "mariadb:11" }'), /db \(mariadb\) can't run here/],
    [compose('web: { build: ., volumes: ["/var/run/docker.sock:/var/run/docker.sock"] }'), /Docker socket/],
    [compose('web: { build: ., volumes: ["data:/data"] }'), /keeps data in \/data/],
    [compose('web: { image: a, volumes: ["data:/rails/storage"] }'), /keeps data in \/rails\/storage/],
    [compose('web: { build: ., privileged: true }'), /"privileged"/],
    [
      compose(
        'web: { build: ., ports: [80] }',
        'run: { build: ., command: work, environment: { U: "http://web:81" } }',
      ),
      /second port/,
    ],
  ];
  for (const [files, reason] of REFUSED)
    it(`names what can't work: ${reason.source}`, async (t) => assert.match((await planOf(t, files)).refusals, reason));
});

describe('A Compose file', { timeout: 60_000 }, () => {
  const levels = (line: (before: string) => string): string =>
    ['l0: &l0 { a: b }', ...Array.from({ length: 40 }, (_, n) => `l${n + 1}: &l${n + 1} ${line(`*l${n}`)}`)].join('\n');
  const BAD: [string, Files, RegExp][] = [
    ['a bomb of lists', { 'compose.yaml': levels((before) => `[${before}, ${before}]`) }, /expand to more/],
    ['a bomb of merges', { 'compose.yaml': levels((before) => `{ <<: [${before}, ${before}] }`) }, /expand to more/],
    ['an alias of itself', { 'compose.yaml': 'services: &a { web: *a }' }, /expand to more/],
    ['deep nesting', { 'compose.yaml': `a: ${'['.repeat(50_000)}${']'.repeat(50_000)}` }, /not valid YAML/],
    [
      'a bomb in .env',
      {
        ...compose('a: { image: a }'),
        '.env': `A0=aa\n${Array.from({ length: 60 }, (_, n) => `A${n + 1}=\${A${n}}\${A${n}}`).join('\n')}`,
      },
      /more than/,
    ],
    ['a cycle', compose('a: { extends: b }', 'b: { extends: a }'), /extends itself/],
    ['a mistake', { 'compose.yaml': 'services:\n  a: "secret\n b: [' }, /^(?!.*secret).*Line \d of compose\.yaml/],
    ['env_file outside', compose('a: { image: a, env_file: ../outside/values }'), /outside the folder/],
    ['env_file with backslashes', compose('a: { image: a, env_file: ..\\outside\\values }'), /outside the folder/],
    [
      'an absolute path from .env',
      { ...compose('a: { image: a, env_file: $F }'), '.env': 'F=/outside' },
      /outside the folder/,
    ],
    ['extends outside', compose('a: { extends: { file: ../outside/values, service: a } }'), /outside the folder/],
    ['include outside', { 'compose.yaml': 'include: [../outside/values]' }, /outside the folder/],
    ['a build outside', compose('a: { build: ../outside }'), /outside the folder/],
    ['a Dockerfile outside', compose('a: { build: { dockerfile: ../outside/Dockerfile } }'), /outside the folder/],
    ['a linked env_file', compose('a: { image: a, env_file: link/values }'), /leads out of the folder/],
    ['a linked build', compose('a: { build: link }'), /leads out of the folder/],
  ];
  for (const [title, files, reason] of BAD)
    it(`is refused for ${title}, and the Dockerfile can still be deployed`, async (t) => {
      const folder = await folderOf(t, { Dockerfile, ...files });
      await symlink(path.join(folder, '../outside'), path.join(folder, 'link'), 'junction');
      const { draft, refusals, app } = await planIn(folder);
      assert.match(refusals, reason);
      assert.deepEqual([app, draft.unbuilt], [{ key: 'site' }, undefined]);
      assert.doesNotMatch(JSON.stringify(draft), /LEAKED/);
    });

  it('keeps any text whose dollar signs are doubled, and refuses no other text with a crash', () => {
    const texts = fc
      .array(fc.constantFrom('$', '{', '}', 'A', ':-', ':?', '+', ' ', '\n'))
      .map((parts) => parts.join(''));
    fc.assert(
      fc.property(texts, (text) => {
        assert.equal(interpolate(text.replaceAll('$', '$$$$'), new Map()), text);
        try {
          interpolate(text, new Map([['A', '$A']]));
        } catch (error) {
          assert.ok(ClusterError.is(error, 'invalidInput'));
        }
      }),
      { seed: 48 },
    );
  });
});
