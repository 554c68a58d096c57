import assert from 'node:assert/strict';
import { it } from 'node:test';
import { planOf } from './plans';

const CASES: [file: string, text: string, client?: string][] = [
  ['package.json', '{"homepage":"https://a.test","dependencies":{"pg":"8"}}', 'pg'],
  ['package.json', '{"keywords":["pg"],"dependencies":{"openpgp":"6","@types/pg":"8"}}'],
  ['prisma/schema.prisma', 'datasource db {\n provider = "postgresql"\n}', 'Prisma with postgresql'],
  ['prisma/schema.prisma', '// provider = "postgresql"\nprovider = "sqlite"'],
  ['requirements.txt', 'Django\r\npsycopg2-binary==2.9\r\n', 'psycopg2-binary'],
  ['requirements.txt', 'Django\n# psycopg2\n'],
  ['requirements/production.txt', 'psycopg[c]==3.2', 'psycopg'],
  ['pyproject.toml', '[project]\ndependencies = ["asyncpg>=0.30"]', 'asyncpg'],
  ['Gemfile', 'gem "pg", "~> 1.1"', 'pg'],
  ['go.mod', 'require github.com/jackc/pgx/v5 v5.7.1', 'jackc/pgx'],
];

for (const [file, text, client] of CASES)
  it(`Deploy finds ${client ?? 'no PostgreSQL client'} in ${file}`, async (t) => {
    assert.equal(
      /"database": true, .. Because of (.*) in /.exec((await planOf(t, { [file]: text })).chosen)?.[1],
      client,
    );
  });
