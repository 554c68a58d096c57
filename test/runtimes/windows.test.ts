import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { SUITE_LIMIT } from '../suiteLimit';
import { bundle } from './bundle';

describe('Node for Windows under Wine', () => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-wine-'));
  const node = process.env['DEIS_TEST_WINDOWS_NODE'] ?? '';
  const env = {
    ...process.env,
    LANG: 'C.UTF-8',
    WINEPREFIX: path.join(folder, 'prefix'),
    WINEDEBUG: '-all',
    // Otherwise Wine would download Mono and Gecko.
    WINEDLLOVERRIDES: 'mscoree,mshtml=',
    // Otherwise tests would report in the binary format of Node's runner.
    NODE_TEST_CONTEXT: undefined,
  };

  /** Gives the output, which goes through a file because Node can't write to a pipe under Wine. */
  function wine(...args: string[]): string {
    const log = path.join(folder, 'log');
    const file = openSync(log, 'w');
    const { status } = spawnSync('wine', args, { ...SUITE_LIMIT, env, stdio: ['ignore', file, file] });
    closeSync(file);
    const output = readFileSync(log, 'utf8');
    assert.equal(status, 0, output);
    return output;
  }
  const run = async (source: string) =>
    wine(node, '--require=./test/runtimes/wine.cjs', '--test-reporter=tap', await bundle(source));

  before(() => {
    wine('wineboot', '--init');
    wine('winecfg', '-v', 'win10');
    // On Wine's drive Z:, the engine would find the /proc of Linux.
    symlinkSync(path.resolve('..'), path.join(env.WINEPREFIX, 'dosdevices', 'w:'));
  });
  after(() => {
    spawnSync('wineserver', ['--kill'], { env });
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  });

  it("runs the README's first story, while another program reads the practice cloud's state", async () => {
    assert.match(await run('test/runtimes/story.ts'), /passed: destroy/);
  });

  it('locks a cluster against other processes', async () => {
    assert.match(await run('test/unit/core/steps/lock.test.ts'), /^ok \d+ - Lock of a cluster/m);
  });

  it('copies from a shared folder to a disk that ignores case', async () => {
    assert.match(await run('test/unit/core/folders/copyFiles.test.ts'), /^ *ok \d+ - .* differ only by case/m);
  });
});
