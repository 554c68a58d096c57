import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it } from 'node:test';
import { folderReader } from '../../../../src/adapters/folder/folderReader';
import type { AppRecord } from '../../../../src/agent/cluster/appRecord';
import type { State } from '../../../../src/agent/cluster/state';
import { AgentError } from '../../../../src/agent/errors';
import { withAdvice } from '../../../../src/agent/git/pushAdvice';
import { beginDeploy } from '../../../../src/core/deploy/release/appDeploy';
import { messageOf } from '../../../../src/core/model/errors';
import type { OperatorParts } from '../../../../src/core/operations/operatorParts';
import type { DeployContext, DeploySource } from '../../../../src/core/ports/apps';
import type { PlatformRun } from '../../../../src/core/ports/platform';
import { runChange } from '../../../../src/platforms/swarm/apps/agentApps';
import { AgentFailure } from '../../../../src/platforms/swarm/client/oneNode';

const REPORT = 'Nothing was released.';
const NO_REDIS = 'dial tcp 127.0.0.1:6379: connect: connection refused';
const IMAGE: DeploySource = { kind: 'image', image: 'shop' };

const run = {
  signal: new AbortController().signal,
  journal: { data: { spec: { provider: 'local' } } },
  platform: {
    databases: {},
    deployer: {},
    apps: {
      rules: { appNameProblem: () => undefined },
      readDetails: () => Promise.resolve({ configNames: [], domains: [] }),
      list: () => Promise.resolve([]),
    },
  },
} as unknown as PlatformRun;

function change(lines: readonly string[], fields = {}): Promise<never> {
  const failure = Object.assign(new AgentFailure('unhealthy', REPORT, lines), fields);
  return runChange(
    run,
    () => undefined,
    () => Promise.reject(failure),
  );
}

async function deploy(lines: readonly string[], fields = {}, source = IMAGE): Promise<never> {
  const parts = {
    deps: { deployTools: { folders: folderReader } },
    snapshotOf: () => ({}),
  } as unknown as OperatorParts;
  const { explain } = await beginDeploy(parts, run, { app: 'shop', source }, {} as DeployContext);
  throw await change(lines, fields).catch(explain);
}

function push(lines: readonly string[], fields = {}): string {
  const app = { name: 'shop', configNames: [], scale: {}, settings: { isPrivate: true } } as unknown as AppRecord;
  const failure = Object.assign(new AgentError('unhealthy', REPORT, [...lines]), fields);
  return messageOf(withAdvice(failure, {} as State, app));
}

describe('A deploy and a push name the same single cause', () => {
  it('for a missing Redis', async () => {
    const advice = 'shop needs a Redis, but has none in the cluster. Run Add Redis, then deploy again.';

    await assert.rejects(deploy([NO_REDIS]), { message: `${advice} ${REPORT}`, advice, fix: { kind: 'addRedis' } });
    assert.equal(push([NO_REDIS]), `${REPORT} ${advice}`);
  });

  it('for a process that opens no port', async () => {
    const advice =
      'shop runs, but listens on no port. If it serves no requests, like a chat bot, run it as a worker. If it only starts slowly, set START_SECONDS.';

    await assert.rejects(deploy([], { hasNoPort: true }), { message: `${advice} ${REPORT}`, advice });
    assert.equal(push([], { hasNoPort: true }), `${REPORT} ${advice}`);
  });

  it('for a known crash after an error that the process has survived', async () => {
    const lines = [NO_REDIS, "Error: Cannot find module 'express'", '    at load (/app/server.js:1:1)'];

    assert.match(push(lines), /The module express was not found/);
    await assert.rejects(deploy(lines), { message: push(lines) });
  });
});

it('A change that is no deploy names a missing Redis too', async () => {
  await assert.rejects(change([NO_REDIS]), /finds no Redis/);
});

it('Windows line endings take the place of "no known error"', async (test) => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-causes-'));
  test.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'Dockerfile'), 'CMD ./start.sh');
  writeFileSync(path.join(folder, 'start.sh'), 'httpd\r\n');

  await assert.rejects(
    deploy(['closed today'], {}, { kind: 'docker', folder }),
    /line endings to LF\. Nothing was released\.$/,
  );
});

for (const start of ['Using database', 'Error: no luck with'])
  it(`A failure that quotes "${start}" hides the database's password`, async () => {
    const line = `${start} postgresql://app_shop:${'5e'.repeat(24)}@db/app_shop`;
    await assert.rejects(deploy([line]), /app_shop:\[hidden\]@db/);
  });
