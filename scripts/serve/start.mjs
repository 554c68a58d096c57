#!/usr/bin/env node
/**
 * `npm start`: builds the extension and opens it in a VS Code.
 *   an installed desktop VS Code or Cursor (or $VSCODE_EXECUTABLE), else one that @vscode/test-electron downloads,
 *   else, after a failed start and in the terminal of a remote window, VS Code in the browser, served on this machine; its address is printed.
 *   npm start -- [--web] [--port N] [--data DIR] [--folder DIR]
 */
import '../shared/dependencies.mjs';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { ROOT } from '../shared/root.mjs';
import { showProgress } from '../shared/showProgress.mjs';

const text = { type: 'string' };
const { values } = parseArgs({ options: { web: { type: 'boolean' }, port: text, data: text, folder: text } });
if (values.port !== undefined && !(/^\d{1,5}$/.test(values.port) && values.port > 0 && values.port < 65_536)) {
  console.error(`--port must be a number from 1 to 65535, not "${values.port}".`);
  process.exit(2);
}
const { buildExtension } = await import('../build/build.mjs');
const { globSync } = await import('../shared/files.mjs');
const { findDownloaded, findInstalled, hasScreen, isRemoteTerminal, runDesktop } = await import('./desktop.mjs');

/** The desktop VS Code to use, or undefined when there is none to be had or no screen to show it on. */
async function findDesktop() {
  if (!process.env.VSCODE_EXECUTABLE && isRemoteTerminal(process.env)) return undefined;
  const installed = findInstalled(process.env);
  if (installed !== undefined) return installed;
  if (!hasScreen(process.env)) return undefined;
  try {
    const { downloadAndUnzipVSCode } = await import('@vscode/test-electron');
    return findDownloaded(
      await downloadAndUnzipVSCode({ cachePath: path.join(dataFolder(), 'vscode'), timeout: 15_000 }),
    );
  } catch (error) {
    console.error(`No desktop VS Code could be downloaded (${error.message}): using the browser.`);
    return undefined;
  }
}

function dataFolder() {
  if (values.data !== undefined) return path.resolve(values.data);
  const base =
    process.env.XDG_DATA_HOME ||
    (process.platform === 'win32' && process.env.LOCALAPPDATA) ||
    path.join(os.homedir(), '.local', 'share');
  return path.join(base, 'deis-cheap-cluster'); // outside the checkout: VS Code mistakes its own themes for ours otherwise
}

/** Resolves with false if the start has failed. */
async function openDesktop(program) {
  const args = ['--new-window', `--extensionDevelopmentPath=${ROOT}`];
  if (values.folder !== undefined) args.push(path.resolve(values.folder));
  if (process.getuid?.() === 0) args.push('--no-sandbox', `--user-data-dir=${path.join(dataFolder(), 'desktop')}`);
  const failure = await runDesktop(program, args);
  if (failure !== undefined) {
    console.error(`${program} failed (${failure}): using the browser.`);
    return false;
  }
  console.log('Only the new window has the extension. To open an app in it, first close any other window of that app.');
  console.log('To have the extension in all windows, run npm run package and install the .vsix.');
  // The `code` command reports success before the editor has started.
  console.log('If no window has opened, use the browser: npm start -- --web');
  return true;
}

/**
 * A practice cloud ends by itself a few seconds after its last window. A window of this checkout that opens earlier would use it, with
 * the code of the checkout that started it.
 */
async function practiceEnded(folder) {
  const storage = path.join(folder, 'data', 'User', 'globalStorage');
  const isRunning = (file) => {
    try {
      return process.kill(JSON.parse(fs.readFileSync(file, 'utf8')).pid, 0);
    } catch {
      return false;
    }
  };
  const files = fs.existsSync(storage) ? globSync(storage, (name) => name.endsWith('/process.json')) : [];
  for (const end = Date.now() + 10_000; files.some(isRunning) && Date.now() < end;)
    await new Promise((resolve) => setTimeout(resolve, 100));
}

async function openWeb() {
  const { OPEN_GUIDE, serve } = await import('./vscode.mjs');
  const { keptFront, makeRoom, startFront } = await import('./front.mjs');
  const folder = path.join(dataFolder(), 'workbench');
  const kept = keptFront(folder, values.port === undefined ? undefined : Number(values.port));
  // On Windows too, the workbench expects a path that starts with a slash: /C:/app.
  const opened = values.folder && decodeURIComponent(pathToFileURL(path.resolve(values.folder)).pathname);
  const query = new URLSearchParams({
    tkn: kept.token,
    ...(opened === undefined ? { ew: 'true' } : { folder: opened }),
  });
  const address = `http://127.0.0.1:${kept.port}/?${query}`;
  const room = await makeRoom({ port: kept.port, token: kept.token, checkout: ROOT });
  if (room === 'running') {
    console.log(`VS Code is running already: open ${address}`);
    return;
  }
  if (room === 'taken') {
    console.error(`Port ${kept.port} is used by another npm start, which is older or has another --data.`);
    console.error(
      `End it with Ctrl-C and run this again, or choose another port: npm start -- --port ${kept.port + 1}`,
    );
    process.exitCode = 1;
    return;
  }
  await practiceEnded(folder);
  const server = await serve({
    linked: ROOT,
    home: folder,
    keepSettings: true,
    settings: { 'workbench.colorTheme': 'Default Dark Modern', [OPEN_GUIDE]: true },
    token: ['--connection-token', kept.token],
  });
  const stop = async () => {
    front?.closeAllConnections();
    await server.stop(); // the port is free when all has ended
    process.exit(process.exitCode ?? 0);
  };
  let front;
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void stop());
  try {
    front = await startFront({
      ...kept,
      server: server.port,
      checkout: ROOT,
      onRoom: (other) => {
        console.log(`Ended, because npm start runs in ${other} now.`);
        void stop();
      },
    });
  } catch (error) {
    const hint =
      error.code === 'EADDRINUSE'
        ? `Port ${kept.port} is taken by another program: npm start -- --port ${kept.port + 1}`
        : error.message;
    console.error(`${hint} (another port is another origin: secrets stored under the old one stay behind)`);
    process.exitCode = 1;
    await stop();
    return;
  }
  console.log(`VS Code with "Deis: Cheap Cluster" is ready: open ${address}`);
  console.log('In the palette (F1): Deis: Create Cheap Cluster. Ctrl-C here ends it.');
}

const stopBuilding = showProgress('Building the extension');
await buildExtension().finally(stopBuilding);
const desktop = values.web === true ? undefined : await findDesktop();
if (desktop === undefined || !(await openDesktop(desktop))) await openWeb();
