import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, it, type TestContext } from 'node:test';
import { usesOnlyOwnDatabases } from '../../../src/agent/apps/sql/emptyDatabase';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import { runReleaseCommand } from '../../../src/agent/apps/containers/oneOff';
import { readRelease } from '../../../src/agent/cluster/releaseRecord';
import { DATABASE_PROXY } from '../../../src/protocol/database/server';
import { BUILD, UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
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

describe('A release command of several lines', { skip: process.platform === 'win32' }, () => {
  /** `run` gives what the shell of this computer makes of the last release container's command. */
  async function start(t: TestContext) {
    const cluster = await MemoryCluster.start(t);
    let entrypoint: string[] = [];
    for (const { docker } of cluster.nodes.nodes) {
      const add = docker.addContainer.bind(docker);
      docker.addContainer = (fields) => {
        ({ Entrypoint: entrypoint = entrypoint } = fields as { Entrypoint?: string[] });
        return add(fields);
      };
    }
    const run = () => {
      const { stdout, status } = spawnSync('sh', entrypoint.slice(2), { encoding: 'utf8' });
      return [stdout.trim().split('\n').join(), status];
    };
    const computer = new Computer(t, cluster, { Dockerfile });
    const deploy = async (release: string) => {
      computer.write({ 'deis.jsonc': JSON.stringify({ apps: { shop: { release } } }) });
      assert.equal(textOf(await computer.deploy('', answering('Deploy')), 'error'), '');
      return run();
    };
    return { cluster, run, deploy };
  }

  it('ends at its first failing line, also if that has several steps', async (t) => {
    const { deploy } = await start(t);
    assert.deepEqual(await deploy('echo a\nsh -c "exit 3"\necho b'), ['a', 3]);
    assert.deepEqual(await deploy('echo a && false && echo b\necho c'), ['a', 1]);
    assert.deepEqual(await deploy('for n in a b; do\n  echo $n\n  false\n  echo c\ndone'), ['a', 1]);
  });

  it('keeps the meaning of all else', async (t) => {
    const { deploy } = await start(t);
    const lines = [
      "# It's a comment",
      "A='a\nb'",
      'echo "$A" \\\n  c',
      'false ||\n  echo d',
      'if false\nthen echo no\nfi',
      'cat <<END\n}\nEND',
      'case e in\n  e) echo e ;;\nesac',
      'set +e\nfalse\necho $?',
    ];
    assert.deepEqual(await deploy(lines.join('\n')), ['a,b c,d,},e,1', 0]);
    assert.deepEqual(await deploy('false; echo a'), ['a', 0]);
  });

  it('goes on in a release that an earlier version has built', async (t) => {
    const { cluster, run, deploy } = await start(t);
    const releaseCommand = 'false\necho a';
    assert.deepEqual(await deploy(releaseCommand), ['', 1]);
    const app = cluster.record('shop');
    const watch = { noteContainer: async () => undefined, isStopRequested: () => false, keepOutput: () => undefined };
    await cluster.onAgent(async () => {
      const { tag = '' } = (await readRelease(app.releases[0])).build ?? {};
      await runReleaseCommand(UNREAD_STREAM, app, { config: {}, build: { ...BUILD, tag, releaseCommand } }, watch);
    });
    assert.deepEqual(run(), ['a', 0]);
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
