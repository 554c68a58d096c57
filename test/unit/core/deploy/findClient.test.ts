import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { it } from 'node:test';
import { folderReader } from '../../../../src/adapters/folder/folderReader';
import { findClient } from '../../../../src/core/deploy/plan/findClient';

const CASES: [file: string, text: string, client?: string][] = [
  ['package.json', '{"homepage":"https://a.test","dependencies":{"pg":"8"}}', 'pg'],
  ['package.json', '{"keywords":["pg"],"dependencies":{"openpgp":"6","@types/pg":"8"}}'],
  ['prisma/schema.prisma', 'datasource db {\n provider = "postgresql"\n}', 'postgresql'],
  ['prisma/schema.prisma', '// provider = "postgresql"\nprovider = "sqlite"'],
  ['requirements.txt', 'Django\r\npsycopg2-binary==2.9\r\n', 'psycopg2'],
  ['requirements.txt', 'Django\n# psycopg2\n'],
  ['requirements/production.txt', 'psycopg[c]==3.2', 'psycopg'],
  ['pyproject.toml', 'dependencies = ["asyncpg>=0.30"]', 'asyncpg'],
  ['Gemfile', 'gem "pg", "~> 1.1"', 'pg'],
  ['go.mod', 'require github.com/jackc/pgx/v5 v5.7.1', 'jackc/pgx'],
];

for (const [file, text, client] of CASES)
  it(`Deploy finds ${client ?? 'no PostgreSQL client'} in ${file}`, async (t) => {
    const folder = await mkdtemp(path.join(os.tmpdir(), 'deis-client-'));
    t.after(() => rm(folder, { recursive: true }));
    await mkdir(path.dirname(path.join(folder, file)), { recursive: true });
    await writeFile(path.join(folder, file), text);
    assert.equal((await findClient({ folders: folderReader, folder, names: [file] }))?.sign, client);
  });
