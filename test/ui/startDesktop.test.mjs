import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { after, describe, it } from 'node:test';

/** Replaces the desktop VS Code and records its arguments. */
const PROGRAM = `#!${process.execPath}
require('node:fs').writeFileSync(process.env.CALLED, JSON.stringify(process.argv.slice(2)));
process.exit(Number(process.env.EXIT_CODE ?? 0));
`;

describe(
  'npm start with a desktop VS Code',
  {
    skip: process.platform === 'win32' && 'the stand-in for VS Code is a script that Windows can’t start',
    timeout: 900_000,
  },
  () => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-start-'));
    after(() => rmSync(folder, { recursive: true, force: true }));

    function install(file) {
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, PROGRAM);
      chmodSync(file, 0o755);
      return file;
    }

    async function start(environment, ...args) {
      const called = path.join(folder, 'called.json');
      rmSync(called, { force: true });
      const child = spawn(process.execPath, ['scripts/serve/start.mjs', '--data', path.join(folder, 'data'), ...args], {
        env: { ...process.env, VSCODE_IPC_HOOK_CLI: undefined, CALLED: called, ...environment },
        stdio: ['ignore', 'pipe', 'ignore'],
      });
      let isServed = false;
      createInterface({ input: child.stdout }).on('line', (line) => {
        if (line.includes('is ready: open')) isServed = child.kill();
      });
      const [code] = await once(child, 'exit');
      assert.ok(existsSync(called), 'the program was not started');
      return { called: JSON.parse(readFileSync(called, 'utf8')), code, isServed };
    }

    it('npm start runs VSCODE_EXECUTABLE with this extension and folder', async () => {
      const program = install(path.join(folder, 'my code'));
      const { called, code, isServed } = await start({ VSCODE_EXECUTABLE: program }, '--folder', folder);
      assert.ok(called.includes(`--extensionDevelopmentPath=${path.resolve()}`));
      assert.ok(called.includes(folder));
      assert.deepEqual([code, isServed], [0, false]);
      assert.ok(existsSync('dist/extension.js'), 'the extension was not built');
    });

    it('npm start serves VS Code to the browser if the program fails', async () => {
      const free = createServer().listen(0, '127.0.0.1');
      await once(free, 'listening');
      const port = String(free.address().port);
      free.close();
      const environment = { VSCODE_EXECUTABLE: install(path.join(folder, 'broken')), EXIT_CODE: '7' };
      assert.ok((await start(environment, '--port', port)).isServed);
    });

    it('npm start runs `code` from the PATH by default', async () => {
      const bin = path.dirname(install(path.join(folder, 'bin', 'code')));
      const { called } = await start({
        VSCODE_EXECUTABLE: undefined,
        PATH: `${bin}${path.delimiter}${process.env.PATH ?? ''}`,
      });
      assert.ok(called.includes(`--extensionDevelopmentPath=${path.resolve()}`));
    });
  },
);
