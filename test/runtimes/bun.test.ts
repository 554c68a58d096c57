import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { it } from 'node:test';
import { SUITE_LIMIT } from '../suiteLimit';
import { bundle } from './bundle';

it("The README's first story runs on Bun, whose crypto library is Electron's", async () => {
  const story = await bundle('test/runtimes/story.ts');
  const env = { ...process.env, DO_NOT_TRACK: '1' };

  const { status, stdout, stderr } = spawnSync(process.env['DEIS_TEST_BUN'] ?? '', ['--no-install', story], {
    ...SUITE_LIMIT,
    env,
    encoding: 'utf8',
  });

  assert.equal(status, 0, stdout + stderr);
  assert.match(stdout, /passed: destroy/);
});
