/**
 * Runs a VS Code extension inside a real VS Code without downloading VS Code.
 *
 * It is the server and web workbench in the npm package `code-server`, without that package's own wrapper (login, proxy).
 * Tests use `launch()` (a Playwright page to drive) and `runTests()` of window.mjs.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { showProgress } from '../shared/showProgress.mjs';
import { toSpawn } from './desktop.mjs';

/**
 * Newest code-server (and the VS Code inside it) that each Node major can run. 4.151.0 can't be installed from npm, because it has no
 * lock file for npm, and its dependency @microsoft/copilot-sdk is not found there.
 */
export const RELEASES = { 20: '4.100.3', 22: '4.117.0', 24: '4.139.1' };

/** The Node major that runs VS Code for a user of `major`: the newest known one that is not newer. */
export const knownMajor = (major) =>
  Object.keys(RELEASES)
    .map(Number)
    .findLast((known) => known <= major);

/** The options of `install` and `serve` for the newest VS Code, whichever Node runs the tests. */
export const NEWEST = { node: knownMajor(Infinity) };

/** The npm package with Node's program. The one for Apple silicon has had another name since Node 19. */
export const nodePackage = (platform, arch) =>
  `node-${platform === 'darwin' && arch === 'arm64' ? 'bin-' : ''}${platform === 'win32' ? 'win' : platform}-${arch}`;

/** VS Code's setting for opening an extension's guide after its installation. This extension respects it too. */
export const OPEN_GUIDE = 'workbench.welcomePage.walkthroughs.openOnInstall';

/** Settings that keep VS Code quiet and off the network. */
const off = [
  'chat.commandCenter.enabled',
  'extensions.autoCheckUpdates',
  'extensions.autoUpdate',
  'git.enabled',
  'json.schemaDownload.enable',
  'npm.fetchOnlinePackageInfo',
  'terminal.integrated.showTerminalConfigPrompt',
  'workbench.enableExperiments',
  'workbench.settings.enableNaturalLanguageSearch',
  'workbench.tips.enabled',
  OPEN_GUIDE,
];
const on = ['chat.disableAIFeatures', 'extensions.ignoreRecommendations', 'typescript.disableAutomaticTypeAcquisition'];
export const QUIET_SETTINGS = {
  ...Object.fromEntries([...off.map((name) => [name, false]), ...on.map((name) => [name, true])]),
  'telemetry.telemetryLevel': 'off',
  'update.mode': 'none',
  'workbench.startupEditor': 'none',
  'terminal.integrated.gpuAcceleration': 'off', // the DOM renderer: a terminal's text can be read from the page
};

/** Never inside the extension: VS Code would take its own built-in themes for those of the extension in development. */
const CACHE =
  process.env.VSCODE_UNDER_TEST_CACHE ??
  path.join(process.env.XDG_CACHE_HOME ?? path.join(os.homedir(), '.cache'), 'vscode-under-test');
const WINDOWS = process.platform === 'win32';

/** `progress` is shown while the command runs. */
async function run(command, args, { optional = false, progress, ...options } = {}) {
  // On Windows npm is a .cmd file.
  const [program, words, shell] = toSpawn(WINDOWS && command === 'npm' ? 'npm.cmd' : command, args);
  const child = spawn(program, words, { stdio: ['ignore', 'pipe', 'pipe'], ...shell, ...options });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output += chunk;
    });
  }
  const stop = progress === undefined ? undefined : showProgress(`[vscode] ${progress}`);
  const [code] = await once(child, 'close').finally(stop);
  if (code && !optional) {
    throw new Error(`${command} ${args.join(' ')} ended with ${code}\n${output.slice(-4000)}`);
  }
  return output;
}

/** The Node that runs VS Code: this one, or another major taken from npm. */
async function findNode(major, cache) {
  if (major === parseInt(process.versions.node, 10)) {
    return process.execPath;
  }
  const name = nodePackage(process.platform, process.arch);
  const home = path.join(cache, `node-${major}`);
  const node = path.join(home, 'node_modules', name, 'bin', WINDOWS ? 'node.exe' : 'node');
  if (!fs.existsSync(node)) {
    await run('npm', ['install', '--prefix', home, '--no-save', '--no-audit', '--no-fund', `${name}@${major}`], {
      progress: `downloading Node ${major}, on which VS Code runs`,
    });
  }
  return node;
}

/** The environment in which npm uses this Node. */
function environmentOf(node) {
  const env = { ...process.env, PATH: path.dirname(node) + path.delimiter + process.env.PATH };
  // Node's headers lie beside the binary, so native modules need no download.
  const prefix = path.dirname(path.dirname(node));
  if (fs.existsSync(path.join(prefix, 'include', 'node', 'node.h'))) {
    // node-gyp does not quote this path, and a home folder may have a space in its name.
    env.npm_config_nodedir = path.join(temporaryFolder(), 'node');
    fs.symlinkSync(prefix, env.npm_config_nodedir, 'junction');
  }
  return env;
}

const NATIVE_MODULES = [
  { name: 'native-watchdog', file: 'watchdog', use: 'a watchdog' },
  { name: '@vscode/native-watchdog', file: 'watchdog', use: 'a watchdog' },
  { name: '@vscode/spdlog', file: 'spdlog', use: 'text in its output channels' },
  { name: 'node-pty', file: 'pty', use: 'shell terminals' },
];
/** Marks an installation whose build was tried, so that a machine without a compiler does not try at each start. */
const BUILD_TRIED = 'native-build-tried';

/** Optimizing takes most of the compiler's time, and these modules do little work. */
const QUICK_BUILD = { CXXFLAGS: `${process.env.CXXFLAGS ?? ''} -O0`, JOBS: 'max' };

/** Compiles the native modules of the VS Code in `root`, once. VS Code also starts without them. */
async function buildNativeModules(root, env, step) {
  if (fs.existsSync(path.join(root, BUILD_TRIED))) return;
  for (const { name, file, use } of NATIVE_MODULES) {
    const folder = path.join(root, 'node_modules', name);
    const isBuilt = () =>
      ['build/Release', `prebuilds/${process.platform}-${process.arch}`].some((place) =>
        fs.existsSync(path.join(folder, place, `${file}.node`)),
      );
    if (!fs.existsSync(folder) || isBuilt()) continue;
    // `npm start` passes on `ignore-scripts` of our .npmrc. node-pty ends with an error after a good build.
    const output = await run('npm', ['rebuild', '--ignore-scripts=false', name], {
      cwd: root,
      env: { ...env, ...QUICK_BUILD },
      optional: true,
      progress: `compiling ${name}`,
    });
    if (isBuilt()) continue;
    const cause = /ERR! stack Error: (.*)/.exec(output)?.[1] ?? output.trim().split('\n').at(-1);
    step(`${name} was not built, so VS Code runs without ${use}: ${cause}`);
    step(`it needs Python, make and a C++ compiler; to try again, delete ${CACHE}`);
  }
  fs.writeFileSync(path.join(root, BUILD_TRIED), '');
}

/**
 * Installs VS Code once per version and Node major; returns the Node to use and the folder of the server.
 * `isWatched`: a person or a test looks at the window, so it needs the native modules.
 */
export async function install({ node: wanted, isWatched = true, cache = CACHE, log = console.error } = {}) {
  const major = knownMajor(parseInt(wanted ?? process.versions.node, 10));
  const node = await findNode(major, cache);
  const version = RELEASES[major];
  const home = path.join(cache, `code-server-${version}`);
  const result = { node, root: path.join(home, 'lib', 'vscode'), version };
  const step = (text) => log(`[vscode] ${text}`);
  const env = environmentOf(node);
  if (fs.existsSync(home)) {
    if (isWatched) await buildNativeModules(result.root, env, step);
    return result;
  }

  fs.mkdirSync(cache, { recursive: true });
  const staging = fs.mkdtempSync(`${home}-`); // moved into place when whole, so that a broken install never counts
  const root = path.join(staging, 'lib', 'vscode');
  step(`installing VS Code (code-server ${version}). This is done once and takes about a minute.`);
  const tarball = (
    await run('npm', ['pack', '--silent', `code-server@${version}`], { cwd: staging, progress: '1 of 3: downloading' })
  )
    .trim()
    .split(/\s+/)
    .at(-1);
  await run('tar', ['-xzf', tarball, '--strip-components=1', '--exclude=*.map', 'package/lib'], {
    cwd: staging,
    progress: '2 of 3: unpacking',
  });
  fs.rmSync(path.join(staging, tarball));

  await run('npm', ['install', '--ignore-scripts', '--omit=dev', '--no-audit', '--no-fund'], {
    cwd: root,
    env,
    progress: '3 of 3: installing its packages',
  });
  fs.symlinkSync('node_modules', path.join(root, 'node_modules.asar'), 'junction');
  if (isWatched) await buildNativeModules(root, env, step);
  try {
    fs.renameSync(staging, home);
  } catch (error) {
    if (!fs.existsSync(home)) throw error;
    fs.rmSync(staging, { recursive: true, force: true }); // another run was faster
  }
  step('ready');
  return result;
}

/** Folders that are gone when this process ends, however it ends. */
const temporaries = [];
process.once('exit', () => {
  for (const folder of temporaries) {
    try {
      fs.rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    } catch (error) {
      console.error(`${folder} could not be removed, because a program still writes to it: ${error.message}`);
    }
  }
});
export function temporaryFolder() {
  temporaries.push(fs.mkdtempSync(path.join(os.tmpdir(), 'vscode-under-test-')));
  return temporaries.at(-1);
}

/**
 * Makes the folder of an extension count as installed. VS Code lists what is installed in a file, and reads an extension's manifest
 * anew only when that file is newer: after an earlier start, perhaps of another checkout, it has to be written.
 */
function link(folder, extensions) {
  const { publisher, name, version } = JSON.parse(fs.readFileSync(path.join(folder, 'package.json'), 'utf8'));
  const id = `${publisher}.${name}`;
  fs.mkdirSync(extensions, { recursive: true });
  for (const entry of fs.readdirSync(extensions))
    if (entry.startsWith(`${id}-`)) fs.rmSync(path.join(extensions, entry), { recursive: true, force: true });
  const place = path.join(extensions, `${id}-${version}`);
  fs.symlinkSync(path.resolve(folder), place, 'junction');

  const file = path.join(extensions, 'extensions.json');
  if (!fs.existsSync(file)) return; // VS Code makes the list from the folder
  const others = JSON.parse(fs.readFileSync(file, 'utf8')).filter(({ identifier }) => identifier.id !== id);
  const ours = { identifier: { id }, version, location: pathToFileURL(place), relativeLocation: path.basename(place) };
  fs.writeFileSync(file, JSON.stringify([...others, ours]));
}

/**
 * Starts the server on a free loopback port, its data in `home`; `stop()` ends it and its children.
 * `settings` are written at each start; with `keepSettings` only at the first, so that a person's own changes stay.
 */
export async function serve({
  env = {},
  settings,
  vsix,
  linked = [],
  keepSettings = false,
  token = ['--without-connection-token'],
  flags = [],
  log = () => {},
  home = temporaryFolder(),
  ...options
} = {}) {
  const { node, root, version } = await install(options);
  const user = path.join(home, 'data', 'User');
  fs.mkdirSync(user, { recursive: true });
  const settingsFile = path.join(user, 'settings.json');
  if (!keepSettings || !fs.existsSync(settingsFile)) {
    fs.writeFileSync(settingsFile, JSON.stringify({ ...QUIET_SETTINGS, ...settings }, undefined, 2));
  }
  if (!keepSettings) {
    // A window in the browser reads this setting from those of the machine only.
    const machineFile = path.join(home, 'data', 'Machine', 'settings.json');
    const own = fs.existsSync(machineFile) ? JSON.parse(fs.readFileSync(machineFile, 'utf8')) : {};
    fs.mkdirSync(path.dirname(machineFile), { recursive: true });
    fs.writeFileSync(machineFile, JSON.stringify({ [OPEN_GUIDE]: settings?.[OPEN_GUIDE] ?? false, ...own }));
  }

  const main = path.join(root, 'out', 'server-main.js');
  const extensions = path.join(home, 'extensions');
  const where = ['--server-data-dir', home, '--extensions-dir', extensions, '--accept-server-license-terms'];
  // The window of a test must not read or change the user's files, such as those in ~/.ssh.
  const userHome = keepSettings ? undefined : temporaryFolder();
  const environment = {
    ...process.env,
    ...(userHome !== undefined && { HOME: userHome, USERPROFILE: userHome }),
    EXTENSIONS_GALLERY: '{"serviceUrl":""}',
    ...env,
  };
  for (const folder of [linked].flat()) link(folder, extensions);
  if (vsix) {
    await run(node, [main, ...where, '--install-extension', path.resolve(vsix), '--force'], { env: environment });
  }

  const server = spawn(
    node,
    [
      main,
      ...where,
      '--host',
      '127.0.0.1',
      '--port',
      '0',
      ...token,
      '--telemetry-level',
      'off',
      '--disable-telemetry',
      '--disable-update-check',
      '--disable-getting-started-override',
      '--disable-workspace-trust',
      ...flags,
    ],
    { env: environment, stdio: ['ignore', 'pipe', 'pipe'], detached: !WINDOWS },
  );
  createInterface({ input: server.stderr }).on('line', log);
  const killGroup = (signal) => {
    try {
      WINDOWS ? server.kill(signal) : process.kill(-server.pid, signal);
    } catch {
      /* gone */
    }
  };
  const onExit = () => killGroup('SIGKILL');
  process.prependOnceListener('exit', onExit); // before the folders go
  const ended = once(server, 'exit');
  const port = await new Promise((resolve, reject) => {
    createInterface({ input: server.stdout }).on('line', (line) => {
      log(line);
      const found = /agent listening on (\d+)/.exec(line);
      if (found) {
        resolve(Number(found[1]));
      }
    });
    void ended.then(([code]) => reject(new Error(`VS Code server ended with ${code} before it listened`)));
  });
  const stop = async () => {
    killGroup('SIGTERM'); // lets the extension host write its coverage
    await Promise.race([ended, new Promise((resolve) => setTimeout(resolve, 3000).unref())]);
    killGroup('SIGKILL');
    process.off('exit', onExit);
  };
  return { port, authority: `127.0.0.1:${port}`, home, pid: server.pid, version, stop };
}
