/** Windows of the VS Code under test: one to drive with Playwright, or one that runs a suite in its extension host. */
import { createCipheriv, randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { requireBrowser } from './browser.mjs';
import { findDownloaded } from './desktop.mjs';
import { serve, temporaryFolder } from './vscode.mjs';
import '../../test/electronCrypto.cjs';

/** VS Code may start slowly on a busy machine. */
export const MAX_WAIT_MS = 180_000;
/** The hover of what was clicked last would cover the next target of a test. */
const WITHOUT_HOVERS = { 'workbench.hover.delay': 3_600_000 };
/** Runs in the page. Without a graphics card, a spinner or a progress bar makes the browser paint all the time. */
function stopSpinners() {
  const sheet = new window.CSSStyleSheet();
  sheet.replaceSync('.codicon, .codicon::before, .progress-bit { animation: none !important; }');
  document.adoptedStyleSheets.push(sheet);
}

/** Encrypts SecretStorage in the browser's localStorage. */
const SERVER_KEY = Buffer.alloc(32, 7);

/** SecretStorage as the workbench keeps it: the client's key, the IV, and the secrets in AES-GCM with the XOR of both keys. */
function sealSecrets(secrets) {
  const entries = secrets.map(({ extensionId, key, value }) => [JSON.stringify({ extensionId, key }), value]);
  const clientKey = Buffer.alloc(32);
  const iv = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', SERVER_KEY, iv);
  const sealed = [cipher.update(JSON.stringify(Object.fromEntries(entries))), cipher.final(), cipher.getAuthTag()];
  return Buffer.concat([clientKey, iv, ...sealed]).toString('base64');
}

/** An empty development extension: VS Code runs tests only for one, also when what is tested is an installed .vsix. */
function testHost(home) {
  const folder = path.join(home, 'test-host');
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(
    path.join(folder, 'package.json'),
    JSON.stringify({ name: 'test-host', publisher: 'test', version: '0.0.0', engines: { vscode: '*' } }),
  );
  return folder;
}

/**
 * Opens VS Code in a browser. `extension` is a development folder (leave it out to test an installed .vsix);
 * with `tests`, VS Code runs that module's run() and `exitCode` settles with 0 or 1. SecretStorage starts with
 * `secrets`, a list of {extensionId, key, value}.
 */
export async function launch({
  extension,
  tests,
  folder,
  viewport = { width: 1280, height: 800 },
  deviceScaleFactor,
  headless = true,
  profile,
  verbose = false,
  settings,
  secrets = [],
  ...options
} = {}) {
  const { chromium } = await import('playwright-core');
  // Newer VS Codes take a development extension from the address only with the smoke test driver, which refuses modal dialogs.
  const mode = tests ? { flags: ['--enable-smoke-test-driver'], isWatched: false } : { linked: extension ?? [] };
  const server = await serve({
    ...options,
    ...mode,
    settings: headless ? { ...WITHOUT_HOVERS, ...settings } : settings,
    log: verbose ? (line) => console.error(`[server] ${line}`) : undefined,
  });
  let context;
  try {
    context = await chromium.launchPersistentContext(profile ?? '', {
      executablePath: requireBrowser(),
      headless,
      viewport,
      deviceScaleFactor,
      permissions: ['clipboard-read', 'clipboard-write'],
      args: [
        '--no-sandbox',
        '--disable-gpu',
        '--disable-background-networking',
        '--disable-component-update',
        '--disable-sync',
        '--no-first-run',
        '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE *.localhost',
      ],
    });
    context.setDefaultTimeout(MAX_WAIT_MS);
    // code-server's wrapper would answer this.
    await context.route('**/mint-key', (route) => route.fulfill({ body: SERVER_KEY }));
    if (headless) await context.addInitScript(stopSpinners);
    if (secrets.length > 0) {
      await context.addInitScript((sealed) => {
        if (window === window.top) localStorage['secrets.provider'] ??= sealed;
      }, sealSecrets(secrets));
    }
    const page = context.pages()[0] ?? (await context.newPage());
    if (verbose) {
      page.on('console', (message) => console.error(`[browser] ${message.text()}`));
    }
    const exitCode = new Promise((resolve) => page.exposeFunction('codeAutomationExit', resolve));
    await page.exposeFunction('codeAutomationLog', () => {});
    const remote = (file) => `vscode-remote://${server.authority}${pathToFileURL(path.resolve(file)).pathname}`;
    const payload = [['skipWelcome', 'true']];
    if (tests) {
      payload.push(
        ['extensionDevelopmentPath', remote(extension ?? testHost(server.home))],
        ['extensionTestsPath', remote(tests)],
      );
    }
    const query = new URLSearchParams({
      payload: JSON.stringify(payload),
      ...(folder ? { folder: decodeURIComponent(pathToFileURL(path.resolve(folder)).pathname) } : { ew: 'true' }),
    });
    await page.goto(`http://${server.authority}/?${query}`);
    if (!tests) {
      await page.locator('.monaco-workbench .activitybar .action-item').first().waitFor();
    }
    return {
      page,
      context,
      server,
      exitCode,
      close: async () => {
        await context.close();
        await server.stop();
      },
    };
  } catch (error) {
    await context?.close();
    await server.stop();
    throw error;
  }
}

/** Copies what the suite's reporter writes (see test/index.ts) to stdout as it comes. */
function follow(file) {
  let offset = 0;
  const copy = () => {
    if (!fs.existsSync(file)) {
      return;
    }
    const text = fs.readFileSync(file).subarray(offset);
    offset += text.length;
    process.stdout.write(text);
  };
  const timer = setInterval(copy, 100);
  return () => {
    clearInterval(timer);
    copy();
  };
}

/** `desktop` is the editor's main program, or a version to download, such as "stable". The user's own profile stays as it is. */
async function runInDesktop(desktop, { extension, tests, folder, env }) {
  const electron = await import('@vscode/test-electron');
  const program = fs.existsSync(desktop) ? desktop : findDownloaded(await electron.downloadAndUnzipVSCode(desktop));
  const userHome = temporaryFolder();
  // On Windows, the library passes its arguments through the shell without quotes.
  const asArgument = (file) => (process.platform === 'win32' ? `"${path.resolve(file)}"` : path.resolve(file));
  try {
    return await electron.runTests({
      vscodeExecutablePath: program,
      extensionDevelopmentPath: asArgument(extension),
      extensionTestsPath: asArgument(tests),
      extensionTestsEnv: { HOME: userHome, USERPROFILE: userHome, ELECTRON_RUN_AS_NODE: undefined, ...env },
      launchArgs: [
        ...(folder ? [asArgument(folder)] : []),
        `--user-data-dir=${asArgument(temporaryFolder())}`,
        `--extensions-dir=${asArgument(temporaryFolder())}`,
        '--use-inmemory-secretstorage',
      ],
    });
  } catch (error) {
    console.error(String(error));
    return 1;
  }
}

/** Runs an extension-host suite and returns its exit code: 0 passed, 1 failed, 124 ran past the limit (or the host died). */
export async function runTests({ timeLimit = 120, desktop, env = {}, ...options }) {
  if (desktop) return await runInDesktop(desktop, { ...options, env });
  const home = options.home ?? temporaryFolder();
  const output = path.join(home, 'test-output');
  const vscode = await launch({ ...options, home, env: { ...env, EXTENSION_TEST_OUTPUT: output } });
  const finish = follow(output);
  try {
    const code = await Promise.race([
      vscode.exitCode,
      new Promise((resolve) => setTimeout(resolve, timeLimit * 1000, 124).unref()),
    ]);
    if (code === 124) {
      console.error(`The suite ran past ${timeLimit} seconds`);
    }
    return code;
  } finally {
    await vscode.close();
    finish();
  }
}
