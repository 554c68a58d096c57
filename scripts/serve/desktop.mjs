/** Finds and starts a desktop VS Code for `npm start` and for tests. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';

/**
 * In the terminal of a remote window (SSH, container, Codespace), `code` only opens files in that window: it can't load an
 * extension from a folder. In WSL it runs the VS Code of Windows, which can.
 */
export const isRemoteTerminal = ({ VSCODE_IPC_HOOK_CLI, VSCODE_CLIENT_COMMAND }) =>
  Boolean(VSCODE_IPC_HOOK_CLI) && !VSCODE_CLIENT_COMMAND;

export const hasScreen = (env, platform = process.platform) =>
  platform !== 'linux' || Boolean(env.DISPLAY || env.WAYLAND_DISPLAY);

/** In the order of preference, with their names on macOS and Windows. */
const EDITORS = [
  { command: 'code', bundle: 'Visual Studio Code', folder: 'Microsoft VS Code' },
  { command: 'code-insiders', bundle: 'Visual Studio Code - Insiders', folder: 'Microsoft VS Code Insiders' },
  { command: 'cursor', bundle: 'Cursor', folder: 'cursor/resources/app' },
];

const isFile = (file) => fs.existsSync(file) && fs.statSync(file).isFile();

/** The program in $VSCODE_EXECUTABLE, or an editor on the PATH or in its usual place below `root`. */
export function findInstalled(env, platform = process.platform, root = '/') {
  if (env.VSCODE_EXECUTABLE) return env.VSCODE_EXECUTABLE;
  const endings = platform === 'win32' ? ['.cmd', '.exe'] : [''];
  const below = (folders, ...names) => folders.filter(Boolean).map((folder) => path.join(folder, ...names));
  const usualPlaces = ({ command, bundle, folder }) => {
    if (platform === 'darwin')
      return below([root, env.HOME], 'Applications', `${bundle}.app`).flatMap(programsOfBundle);
    if (platform === 'win32')
      return below([...below([env.LOCALAPPDATA], 'Programs'), env.ProgramFiles], folder, 'bin', `${command}.cmd`);
    return [`usr/share/${command}`, 'snap'].map((place) => path.join(root, place, 'bin', command));
  };
  return EDITORS.flatMap((editor) => [
    ...endings.flatMap((ending) => below((env.PATH ?? '').split(path.delimiter), editor.command + ending)),
    ...usualPlaces(editor),
  ]).find(isFile);
}

/** The shell command of a macOS bundle, then its main program, whose name differs between editors and versions. */
function programsOfBundle(bundle) {
  const main = path.join(bundle, 'Contents', 'MacOS');
  return [
    ...EDITORS.map(({ command }) => path.join(bundle, 'Contents', 'Resources', 'app', 'bin', command)),
    ...(fs.existsSync(main) ? fs.readdirSync(main) : [])
      .filter((name) => !name.startsWith('.'))
      .map((name) => path.join(main, name)),
  ];
}

/** On macOS the downloader returns Contents/MacOS/Electron, which newer versions of VS Code lack. */
export const findDownloaded = (program) =>
  [program, ...programsOfBundle(path.join(program, '../../..'))].find(isFile) ?? program;

/** The main program of an installed VS Code, which tests need because the command `code` returns at once. */
export function findMainProgram(env, platform = process.platform, root = '/') {
  const command = findInstalled(env, platform, root);
  if (command === undefined || path.parse(command).name !== 'code' || !hasScreen(env, platform)) return undefined;
  const folder = path.join(fs.realpathSync(command), '../..');
  const places = { darwin: ['../../MacOS/Code', '../../MacOS/Electron'], win32: ['Code.exe'] }[platform] ?? ['code'];
  return places.map((place) => path.join(folder, place)).find(isFile);
}

/** Resolves when the program has ended: with the reason if it has failed. */
export async function runDesktop(program, args) {
  const [command, words, options] = toSpawn(program, args);
  // A task of another VS Code may have this variable, with which the editor would run as plain Node.
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: undefined };
  try {
    const [code, signal] = await once(spawn(command, words, { stdio: 'inherit', env, ...options }), 'close');
    return code === 0 ? undefined : (signal ?? `exit code ${code}`);
  } catch (error) {
    return error.code ?? error.message;
  }
}

/** Arguments for `spawn`. Only the shell of Windows can start a .cmd file, and Node does not quote the words for it. */
export function toSpawn(program, args, platform = process.platform) {
  if (platform !== 'win32' || !/\.(cmd|bat)$/i.test(program)) return [program, args, {}];
  // A backslash before the closing quote would escape it.
  const quote = (word) => `"${word.replace(/\\+$/, '$&$&')}"`;
  // If cmd.exe finds a quoted name on the PATH, the script gets a wrong %~dp0, by which npm.cmd looks for npm.
  const command = /^[\w.-]+$/.test(program) ? program : quote(program);
  return [[command, ...args.map(quote)].join(' '), [], { shell: true }];
}
