import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { before, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';

type Environment = Readonly<Record<string, string>>;
interface Desktop {
  readonly findInstalled: (env: Environment, platform: string, root: string) => string | undefined;
  readonly findMainProgram: Desktop['findInstalled'];
  readonly findDownloaded: (program: string) => string;
  readonly runDesktop: (program: string, args: readonly string[]) => Promise<string | undefined>;
  readonly isRemoteTerminal: (env: Environment) => boolean;
  readonly toSpawn: (program: string, args: readonly string[], platform: string) => [string, string[], object];
}

describe('npm start with a desktop VS Code', () => {
  let desktop: Desktop;
  before(async () => {
    desktop = (await import(pathToFileURL(path.resolve('scripts/serve/desktop.mjs')).href)) as Desktop;
  });

  for (const [platform, place] of [
    ['darwin', 'Applications/Visual Studio Code.app/Contents/MacOS/Code'],
    ['darwin', 'ann/Applications/Cursor.app/Contents/Resources/app/bin/cursor'],
    ['win32', 'ann/Programs/Microsoft VS Code/bin/code.cmd'],
    ['win32', 'cursor/resources/app/bin/cursor.cmd'],
    ['linux', 'ann/cursor'],
    ['linux', 'snap/bin/code'],
  ] as const) {
    it(`npm start finds ${place}`, (test) => {
      const root = mkdtempSync(path.join(os.tmpdir(), 'deis-editor-'));
      test.after(() => rmSync(root, { recursive: true }));
      const home = path.join(root, 'ann');
      const program = path.join(root, place);
      const env = { HOME: home, LOCALAPPDATA: home, PATH: home, ProgramFiles: root };
      mkdirSync(path.dirname(program), { recursive: true });
      assert.equal(desktop.findInstalled(env, platform, root), undefined);
      writeFileSync(program, '');
      assert.equal(desktop.findInstalled(env, platform, root), program);
      if (place.endsWith('/Code')) assert.equal(desktop.findDownloaded(program.replace(/Code$/, 'Electron')), program);
    });
  }

  for (const [platform, folder, command, main] of [
    ['darwin', 'Applications/Visual Studio Code.app/Contents', 'Resources/app/bin/code', 'MacOS/Code'],
    ['win32', 'Microsoft VS Code', 'bin/code.cmd', 'Code.exe'],
    ['linux', 'usr/share/code', 'bin/code', 'code'],
  ] as const) {
    it(`npm test finds ${folder}/${main}`, (test) => {
      const root = realpathSync(mkdtempSync(path.join(os.tmpdir(), 'deis-editor-')));
      test.after(() => rmSync(root, { recursive: true }));
      for (const file of [command, main].map((name) => path.join(root, folder, name))) {
        mkdirSync(path.dirname(file), { recursive: true });
        writeFileSync(file, '');
      }
      assert.equal(
        desktop.findMainProgram({ ProgramFiles: root, DISPLAY: ':0' }, platform, root),
        path.join(root, folder, main),
      );
    });
  }

  it('npm start notices an editor that is missing or fails', async () => {
    assert.equal(await desktop.runDesktop(path.resolve('no-editor'), []), 'ENOENT');
    assert.equal(await desktop.runDesktop(process.execPath, ['-e', 'process.exit(1)']), 'exit code 1');
    assert.equal(await desktop.runDesktop(process.execPath, ['-e', '0']), undefined);
  });

  it('npm start has a VS Code for the browser on every Node from 20 on', async () => {
    const { knownMajor } = (await import(pathToFileURL(path.resolve('scripts/serve/vscode.mjs')).href)) as {
      knownMajor: (major: number) => number;
    };
    assert.deepEqual([20, 21, 22, 23, 24, 25, 26].map(knownMajor), [20, 20, 22, 22, 24, 24, 24]);
  });

  it('npm start opens the extension on Windows if the path of the checkout has a space', () => {
    const program = 'C:\\Program Files\\Microsoft VS Code\\bin\\code.cmd';
    const args = ['--new-window', '--extensionDevelopmentPath=C:\\my projects\\deis', 'D:\\'];

    assert.deepEqual(desktop.toSpawn(program, args, 'win32'), [
      `"${program}" "--new-window" "--extensionDevelopmentPath=C:\\my projects\\deis" "D:\\\\"`,
      [],
      { shell: true },
    ]);
    assert.equal(desktop.toSpawn('npm.cmd', ['pack'], 'win32')[0], 'npm.cmd "pack"');
    assert.deepEqual(desktop.toSpawn('/usr/bin/code', args, 'linux'), ['/usr/bin/code', args, {}]);
  });

  it('npm start does not use the `code` of a remote window, which ignores the extension, but that of WSL', () => {
    const remote = { VSCODE_IPC_HOOK_CLI: '/tmp/vscode-ipc.sock' };

    assert.equal(desktop.isRemoteTerminal(remote), true);
    assert.equal(desktop.isRemoteTerminal({ ...remote, VSCODE_CLIENT_COMMAND: 'Code.exe' }), false);
    assert.equal(desktop.isRemoteTerminal({}), false);
  });
});
