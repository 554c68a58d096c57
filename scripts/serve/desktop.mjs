/** Finds and starts a desktop VS Code for `npm start`. */
import fs from 'node:fs';
import path from 'node:path';

/**
 * In the terminal of a remote window (SSH, container, Codespace), `code` only opens files in that window: it can't load an
 * extension from a folder. In WSL it runs the VS Code of Windows, which can.
 */
export const isRemoteTerminal = ({ VSCODE_IPC_HOOK_CLI, VSCODE_CLIENT_COMMAND }) =>
  Boolean(VSCODE_IPC_HOOK_CLI) && !VSCODE_CLIENT_COMMAND;

/** The program in $VSCODE_EXECUTABLE, or `code` on the PATH. */
export function findInstalled(env, platform = process.platform) {
  if (env.VSCODE_EXECUTABLE) return env.VSCODE_EXECUTABLE;
  const endings = platform === 'win32' ? ['.cmd', '.exe'] : [''];
  return (env.PATH ?? '')
    .split(path.delimiter)
    .flatMap((folder) => endings.map((ending) => path.join(folder, `code${ending}`)))
    .find((file) => fs.existsSync(file));
}

/** Arguments for `spawn`. Only the shell of Windows can start a .cmd file, and Node does not quote the words for it. */
export function toSpawn(program, args, platform = process.platform) {
  if (platform !== 'win32' || !/\.(cmd|bat)$/i.test(program)) return [program, args, {}];
  // A backslash before the closing quote would escape it.
  const quote = (word) => `"${word.replace(/\\+$/, '$&$&')}"`;
  return [[program, ...args].map(quote).join(' '), [], { shell: true }];
}
