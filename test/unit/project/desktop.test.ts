import assert from 'node:assert/strict';
import path from 'node:path';
import { before, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';

type Environment = Readonly<Record<string, string>>;
interface Desktop {
  readonly isRemoteTerminal: (env: Environment) => boolean;
  readonly toSpawn: (program: string, args: readonly string[], platform: string) => [string, string[], object];
}

describe('npm start with a desktop VS Code', () => {
  let desktop: Desktop;
  before(async () => {
    desktop = (await import(pathToFileURL(path.resolve('scripts/serve/desktop.mjs')).href)) as Desktop;
  });

  it('npm start opens the extension on Windows if the path of the checkout has a space', () => {
    const program = 'C:\\Program Files\\Microsoft VS Code\\bin\\code.cmd';
    const args = ['--new-window', '--extensionDevelopmentPath=C:\\my projects\\deis', 'D:\\'];

    assert.deepEqual(desktop.toSpawn(program, args, 'win32'), [
      `"${program}" "--new-window" "--extensionDevelopmentPath=C:\\my projects\\deis" "D:\\\\"`,
      [],
      { shell: true },
    ]);
    assert.deepEqual(desktop.toSpawn('/usr/bin/code', args, 'linux'), ['/usr/bin/code', args, {}]);
  });

  it('npm start does not use the `code` of a remote window, which ignores the extension, but that of WSL', () => {
    const remote = { VSCODE_IPC_HOOK_CLI: '/tmp/vscode-ipc.sock' };

    assert.equal(desktop.isRemoteTerminal(remote), true);
    assert.equal(desktop.isRemoteTerminal({ ...remote, VSCODE_CLIENT_COMMAND: 'Code.exe' }), false);
    assert.equal(desktop.isRemoteTerminal({}), false);
  });
});
