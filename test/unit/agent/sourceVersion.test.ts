import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { planBuildInputs } from '../../../src/agent/deploy/buildInputs';
import { withSourceVersion } from '../../../src/agent/deploy/sourceVersion';

const GENERATED = 'FROM node\r\nRUN npm ci\r\nCOPY . .\r\nARG DEIS_PUBLIC_VALUES\r\nRUN npm run build';

function inputsFor(t: TestContext, code: string) {
  const context = mkdtempSync(path.join(os.tmpdir(), 'deis-context-'));
  t.after(() => rmSync(context, { recursive: true }));
  writeFileSync(path.join(context, 'vite.config.js'), code);
  const inputs = planBuildInputs(GENERATED, { config: {}, listed: [], fromFiles: {} });
  return withSourceVersion(inputs, { id: 'abcdef0' }, context, t.signal);
}

describe('The commit of a build', { skip: process.platform === 'win32' }, () => {
  it('is declared after the installation if the project reads it', async (t) => {
    const { dockerfile, flags } = await inputsFor(t, 'process.env.SOURCE_VERSION');
    assert.equal(dockerfile, GENERATED.replace('VALUES', 'VALUES SOURCE_VERSION'));
    assert.deepEqual(flags, ['--build-arg=SOURCE_VERSION=abcdef0']);
  });

  it('is not declared otherwise, so that an unchanged build keeps its cache', async (t) =>
    assert.equal((await inputsFor(t, 'RESOURCE_VERSION')).dockerfile, GENERATED));
});
