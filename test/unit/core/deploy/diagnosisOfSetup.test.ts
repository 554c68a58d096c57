import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { diagnose } from '../../../../src/core/deploy/diagnosis/diagnose';
import type { AppFacts } from '../../../../src/core/deploy/diagnosis/rule';

const SHOP: AppFacts = {
  name: 'shop',
  commands: new Map(),
  hosts: ['shop.example.com'],
  configNames: [],
  hasDatabase: false,
  hasRedis: false,
};
const fixFor = (output: string, facts: Partial<AppFacts> = {}) =>
  diagnose([output], { app: { ...SHOP, ...facts } })?.fix;
const adviceFor = (output: string, facts: Partial<AppFacts> = {}) =>
  diagnose([output], { app: { ...SHOP, ...facts } })?.advice;

const NO_DATABASE = {
  'Miniflux and pq':
    'level=INFO msg="The default value for DATABASE_URL is used"\ndial tcp 127.0.0.1:5432: connect: connection refused',
  pgx: 'failed to connect to `user=postgres database=shop`:\n\t[::1]:5432 (localhost): dial error: dial tcp [::1]:5432: connect: connection refused',
  'Go with a Compose name': 'dial tcp: lookup postgres on 127.0.0.11:53: no such host',
  'node-postgres':
    'Error: connect ECONNREFUSED ::1:5432\n    at TCPConnectWrap.afterConnect [as oncomplete] (node:net:1595:16)',
  Prisma: "Error: P1001: Can't reach database server at `localhost:5432`",
  'Prisma 4': "Error: P1001: Can't reach database server at `db`:`5432`",
  'Prisma without a URL': 'Error code: P1012\nerror: Environment variable not found: DATABASE_URL.',
  Django:
    'django.db.utils.OperationalError: connection to server at "localhost" (::1), port 5432 failed: Connection refused',
  'Django with a Compose name':
    'django.db.utils.OperationalError: could not translate host name "db" to address: Name or service not known',
  'dj-database-url':
    'django.core.exceptions.ImproperlyConfigured: settings.DATABASES is improperly configured. Please supply the ENGINE value.',
  asyncpg: "ConnectionRefusedError: [Errno 111] Connect call failed ('127.0.0.1', 5432)",
  Rails:
    'ActiveRecord::ConnectionNotEstablished: connection to server on socket "/var/run/postgresql/.s.PGSQL.5432" failed: No such file or directory',
  Laravel: 'SQLSTATE[08006] [7] connection to server at "127.0.0.1", port 5432 failed: Connection refused',
  Phoenix: '** (DBConnection.ConnectionError) tcp connect (localhost:5432): connection refused - :econnrefused',
  'Phoenix without a URL': '** (RuntimeError) environment variable DATABASE_URL is missing.',
  JDBC: 'org.postgresql.util.PSQLException: Connection to localhost:5432 refused. Check that the hostname and port are correct',
  SQLite: 'django.db.utils.OperationalError: no such table: shop_order',
};

const NO_REDIS = {
  ioredis: '[ioredis] Unhandled error event: Error: connect ECONNREFUSED 127.0.0.1:6379',
  'Node with a Compose name': 'Error: getaddrinfo ENOTFOUND redis',
  'redis-py': 'redis.exceptions.ConnectionError: Error 111 connecting to localhost:6379. Connection refused.',
  'redis-py with a Compose name': 'Error -2 connecting to cache:6379. Name or service not known.',
  Sidekiq: 'Connection refused - connect(2) for 127.0.0.1:6379 (redis://localhost:6379)',
};

const MISSING: Record<string, readonly [string, ...string[]]> = {
  'os.environ': ['  File "<frozen os>", line 716, in __getitem__\nKeyError: \'API_TOKEN\'', 'API_TOKEN'],
  'django-environ': [
    'django.core.exceptions.ImproperlyConfigured: Set the SECRET_KEY environment variable',
    'SECRET_KEY',
  ],
  decouple: [
    'decouple.UndefinedValueError: MAIL_HOST not found. Declare it as envvar or define a default value.',
    'MAIL_HOST',
  ],
  pydantic: [
    'pydantic_core._pydantic_core.ValidationError: 2 validation errors for Settings\nbot_token\n  Field required [type=missing, input_value={}, input_type=dict]\n    For further information visit https://errors.pydantic.dev/2.3/v/missing\nAPI_KEY\n  Field required [type=missing, input_value={}, input_type=dict]',
    'BOT_TOKEN',
    'API_KEY',
  ],
  't3-env': [
    "❌ Invalid environment variables: {\n  AUTH_SECRET: [ 'Required' ],\n  GITHUB_ID: [ 'Required' ]\n}",
    'AUTH_SECRET',
    'GITHUB_ID',
  ],
  'zod 4': [
    "[\n  {\n    expected: 'string',\n    code: 'invalid_type',\n    path: [ 'APP_URL' ],\n    message: 'Invalid input: expected string, received undefined'\n  }\n]",
    'APP_URL',
  ],
  'zod 3': ['ZodError: [\n  {\n    "path": [\n      "APP_URL"\n    ],\n    "message": "Required"\n  }\n]', 'APP_URL'],
  Rails: [
    "ArgumentError: Missing `secret_key_base` for 'production' environment, set this string with",
    'SECRET_KEY_BASE',
  ],
  Ruby: ['KeyError: key not found: "S3_BUCKET"', 'S3_BUCKET'],
  Laravel: ['production.ERROR: No application encryption key has been specified.', 'APP_KEY'],
  Elixir: ['** (System.EnvError) could not fetch environment variable "PHX_HOST" because it is not set', 'PHX_HOST'],
  'an app itself, in colour': [
    '\u001b[31mError\u001b[0m: JWT_SECRET environment variable is required\r\n',
    'JWT_SECRET',
  ],
};

const OTHER_FAILURES = [
  'connection to server at "db.example.com" (203.0.113.9), port 5432 failed: Connection refused',
  'Error: connect ECONNREFUSED 172.17.0.1:5432',
  "Can't reach database server at `localhost:3306`",
  'Error: connect ECONNREFUSED 127.0.0.1:54321',
  'Error: getaddrinfo ENOTFOUND redis.example.com',
  'Connected to localhost:5432',
  'FATAL: password authentication failed for user "shop"',
  'WARNING: SENTRY_DSN is not set, errors are not reported',
  'SMTP_HOST is not set',
  'ReferenceError: MAX_SIZE is not defined',
  "    return table[name]\nKeyError: 'USD'",
  '1 validation error for Order\nprice\n  Field required [type=missing, input_value={}, input_type=dict]',
  'column "price" of relation "orders" does not exist',
  "Invalid HTTP_HOST header: 'localhost:8000'. You may need to add 'localhost' to ALLOWED_HOSTS.",
  "Error: Cannot find module 'express'",
];

describe('The advice after a failed deploy', () => {
  it('offers a database or a Redis if the app finds none', () => {
    for (const [name, output] of Object.entries(NO_DATABASE))
      assert.deepEqual(fixFor(output), { kind: 'addDatabase' }, name);
    for (const [name, output] of Object.entries(NO_REDIS)) assert.deepEqual(fixFor(output), { kind: 'addRedis' }, name);
  });

  it('does not offer what the app has, but says how to use it', () => {
    const has = { hasDatabase: true, hasRedis: true };
    assert.deepEqual([fixFor(NO_DATABASE.Django, has), fixFor(NO_REDIS.ioredis, has)], [undefined, undefined]);
    assert.match(adviceFor(NO_DATABASE.Django, has) ?? '', /has a database, but does not use it.*DATABASE_URL/);
    assert.equal(adviceFor('KeyError: key not found: "S3_BUCKET"', { configNames: ['S3_BUCKET'] }), undefined);
  });

  it('asks for no release command and no references that the app may have', () => {
    const noTable = 'django.db.utils.ProgrammingError: relation "shop_order" does not exist';
    const withRelease = (command: string) => adviceFor(noTable, { commands: new Map([['release', command]]) }) ?? '';
    assert.match(withRelease('python manage.py migrate'), /No migration has created it/);
    assert.match(withRelease('./seed'), /at the start of its release command, as with "python manage\.py migrate"/);
    assert.match(diagnose([noTable], { app: SHOP, isReleaseCommand: true })?.advice ?? '', /No migration/);
    for (const port of [5432, 6379])
      assert.match(
        adviceFor(`connect ECONNREFUSED 127.0.0.1:${port}`, { hasDatabase: true, hasRedis: true }) ?? '',
        /The code that connects has a fixed address/,
      );
  });

  it('names the values that are missing', () => {
    for (const [name, [output, ...names]] of Object.entries(MISSING))
      assert.deepEqual(
        fixFor(output),
        { kind: 'setValues', values: Object.fromEntries(names.map((key) => [key, ''])) },
        name,
      );
  });

  it("proposes the framework's migrations for a missing table", () => {
    const commands = {
      'django.db.utils.ProgrammingError: relation "shop_order" does not exist': 'python manage.py migrate',
      'ActiveRecord::StatementInvalid (PG::UndefinedTable: ERROR:  relation "orders" does not exist':
        'bin/rails db:migrate',
      'The table `public.User` does not exist in the current database.': 'npx prisma migrate deploy',
    };
    for (const [output, command] of Object.entries(commands))
      assert.deepEqual(fixFor(output, { hasMigrationFiles: true }), { kind: 'addReleaseCommand', command });
    const miniflux = 'the database schema is not up to date: current=v0 expected=v100';
    assert.deepEqual(fixFor(miniflux), { kind: 'setValues', values: { RUN_MIGRATIONS: '1' } });
  });

  it('leads no unknown script into the release command, where it could drop the tables at every deploy', () => {
    const output = '{"level":"error","msg":"pq: relation \\"users\\" does not exist"}';
    assert.equal(fixFor(output), undefined);
    assert.match(adviceFor(output) ?? '', /deis\.jsonc.*"init".*"release"/);
  });

  it('names no migration files that the project lacks', () => {
    const output = 'The table `public.User` does not exist in the current database.';
    const cases = [{}, { hasMigrationFiles: false }, { releaseCommand: 'npx prisma db push && npm run seed' }];

    assert.deepEqual(
      cases.map((facts) => fixFor(output, facts)),
      [undefined, { kind: 'addReleaseCommand', command: 'npx prisma db push' }, { kind: 'pushSchema' }],
    );
    for (const facts of cases) assert.doesNotMatch(adviceFor(output, facts) ?? '', /migrat/);
  });

  it('sets the allowed hosts only if the app reads them from a variable', () => {
    const django =
      "Invalid HTTP_HOST header: 'shop.example.com'. You may need to add 'shop.example.com' to ALLOWED_HOSTS.";
    assert.deepEqual(fixFor(django, { hostsVariable: 'HOSTS' }), {
      kind: 'setValues',
      values: { HOSTS: 'shop.example.com' },
    });
    assert.equal(fixFor(django), undefined);
    assert.match(adviceFor('<head> <title>Bad Request (400)</title>') ?? '', /shop.example.com.*ALLOWED_HOSTS/);
    const rails = '[ActionDispatch::HostAuthorization::DefaultResponseApp] Blocked hosts: shop.example.com';
    assert.match(adviceFor(rails) ?? '', /config\.hosts/);
    assert.match(adviceFor('Blocked request. This host ("shop.example.com") is not allowed.') ?? '', /__VITE_/);
  });

  it('is absent for other failures, and for an app that only asks its visitors to log in', () => {
    for (const output of OTHER_FAILURES) assert.equal(adviceFor(output), undefined, output);
    assert.equal(adviceFor(`${NO_REDIS.ioredis}\nForbidden`, { isAnswering: true }), undefined);
  });

  it('is found before a long traceback', () => {
    assert.deepEqual(fixFor(NO_DATABASE.Django + '\n  File "app.py", line 1'.repeat(500)), { kind: 'addDatabase' });
  });

  it('is found in a large output', { timeout: 20_000 }, () => {
    const noise = ['A_'.repeat(9_000), `refused ${'a'.repeat(18_000)}`, ' '.repeat(18_000)].map(
      (line) => `Error ${line}\n`,
    );
    assert.deepEqual(fixFor(noise.join('').repeat(100) + NO_REDIS.ioredis), { kind: 'addRedis' });
  });
});
