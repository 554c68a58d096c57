import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { usesOnlyOwnDatabases } from '../../../src/agent/apps/sql/emptyDatabase';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import { DATABASE_PROXY } from '../../../src/protocol/database/server';
import { answering, Computer, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM base\nCOPY . .\nEXPOSE 80\nCMD ["serve"]\n';

async function failureOf(t: TestContext, files: Files, writesAppFile = true): Promise<string> {
  const cluster = await MemoryCluster.start(t);
  for (const node of cluster.nodes.nodes) node.program = { output: 'Failed', code: 1 };
  const computer = new Computer(t, cluster, { Dockerfile, ...files });
  computer.writesAppFile = writesAppFile;
  return textOf(await computer.deploy('', answering('Deploy')), 'error');
}

describe('A release command that fails', () => {
  it("is called the Procfile's", async (t) => {
    assert.match(await failureOf(t, { Procfile: 'release: migrate' }), /is the release line of the Procfile/);
  });

  it('is found in deis.jsonc if the plan has chosen it, or called a guess without that file', async (t) => {
    const files = { 'requirements.txt': 'django\npsycopg\n', 'manage.py': '' };
    assert.match(await failureOf(t, files), /is "release" in deis\.jsonc/);
    assert.match(
      await failureOf(t, files, false),
      /"python manage.py migrate --noinput" was a guess of the plan.*App Settings/,
    );
  });
});

describe('A database outside', () => {
  const app = { database: { url: `postgres://a:b@${DATABASE_PROXY.host}:5432/a` } } as AppRecord;
  const isFound = (config: Record<string, string>): boolean => !usesOnlyOwnDatabases(app, { config });

  it("is found by PostgreSQL's port, whatever the names of its values are", () => {
    assert.ok(isFound({ RDS_HOSTNAME: 'shop.db.example.test', RDS_PORT: '5432' }));
    assert.ok(isFound({ STORE: 'jdbc:postgresql://db.example.test:5432/shop' }));
  });

  it('is not taken for any other host', () => {
    assert.ok(!isFound({ SMTP_HOST: 'mail.example.test', DB_PORT: '5432', DB_SERVER: DATABASE_PROXY.host }));
    assert.ok(!isFound({ FALLBACK: '127.0.0.1:5432' }));
  });
});
