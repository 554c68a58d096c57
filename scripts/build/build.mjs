#!/usr/bin/env node
/**
 * Bundles everything that runs.
 *   node scripts/build/build.mjs   the extension: dist/extension.js, commands.js, rows.js, engine.js, agent.cjs, the pages of webviews and practice/main.mjs
 *   import { buildTests }          test files, one bundle each, packages left outside
 */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { globSync } from '../shared/files.mjs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import * as esbuild from 'esbuild';
import { ROOT } from '../shared/root.mjs';
import { fileSchemaText } from './fileSchema.mjs';
import { noticesOf, withNotices } from './notices.mjs';

/** ssh2 asks for native parts inside try/catch; we give it a module that throws, so it never finds a stranger's. */
const noNative = {
  name: 'no-native',
  setup(build) {
    build.onResolve({ filter: /(^cpu-features$|\.node$)/ }, ({ path: name }) => ({ path: name, namespace: 'absent' }));
    build.onLoad({ filter: /.*/, namespace: 'absent' }, () => ({
      contents: 'throw new Error("left out of the bundle")',
    }));
  },
};

/** axios can upload files, for which it brings a table of all file types. The extension uploads none that way. */
const noFileTypes = {
  name: 'no-file-types',
  setup(build) {
    build.onResolve({ filter: /^mime-db$/ }, () => ({ path: 'mime-db', namespace: 'no-file-types' }));
    build.onLoad({ filter: /.*/, namespace: 'no-file-types' }, () => ({ contents: '{}', loader: 'json' }));
  },
};

/**
 * ssh2's server knows a session by the name of its class, which minifying changes: a connection that ended before its session ran
 * anything threw. Only a session has that field.
 */
const sessionByField = {
  name: 'session-by-field',
  setup(build) {
    build.onLoad({ filter: /ssh2[\\/]lib[\\/]utils\.js$/ }, async ({ path: file }) => {
      const text = await readFile(file, 'utf8');
      const contents = text.replace("channel.constructor.name === 'Session'", "'_chanInfo' in channel");
      if (contents === text) throw new Error('ssh2 has changed: see sessionByField in scripts/build/build.mjs');
      return { contents };
    });
  },
};

/**
 * The shell's library brings more commands than a node has (practice/src/programs/shell/tools/tools.ts lists those that are used): another
 * network, other languages, and what we have programs of our own for. Each is a part that is loaded when the command is first
 * used; in place of those we leave out stands a module that throws.
 */
const LEFT_OUT = [
  'bash',
  'curl',
  'date',
  'du',
  'flag-coverage',
  'help',
  'history',
  'hostname',
  'html-to-markdown',
  'js-exec',
  'ls',
  'od',
  'python3',
  'readlink',
  'rg',
  'sleep',
  'sqlite3',
  'tail',
  'time',
  'timeout',
  'tree',
  'undici',
  'which',
  'whoami',
  'xan',
  'xan-view',
  'yq',
];
const onlyUsedTools = {
  name: 'only-used-tools',
  setup(build) {
    const chunks = new RegExp(
      `^\\./(chunks/)?(${LEFT_OUT.join('|')})-[A-Z0-9]{8}\\.js$|^guarded-fetch$|^node-liblzma$|^@mongodb-js/zstd$`,
    );
    build.onResolve({ filter: chunks }, ({ path: name, kind, importer }) =>
      kind === 'dynamic-import' && importer.includes('just-bash') ? { path: name, namespace: 'absent' } : undefined,
    );
  },
};

/**
 * One `vscode` for the whole window: esbuild's `import * as` makes a copy of that large namespace for every module that has one,
 * which was the better part of the activation.
 */
const oneVscode = {
  name: 'one-vscode',
  setup(build) {
    build.onResolve({ filter: /^one-vscode$/ }, () => ({ path: 'vscode', namespace: 'one-vscode' }));
    build.onLoad({ filter: /.*/, namespace: 'one-vscode' }, () => ({
      contents: "export const vscode = require('vscode');",
    }));
    build.onLoad({ filter: /[\\/]src[\\/].*\.ts$/ }, async ({ path: file }) => ({
      contents: (await readFile(file, 'utf8')).replace(
        "import * as vscode from 'vscode';",
        "import { vscode } from 'one-vscode';",
      ),
      loader: 'ts',
    }));
  },
};

/** git on Windows may have checked files out with CRLF. A node can't run such a script. */
const withoutCr = (text) => text.replaceAll('\r\n', '\n');

/** Programs in other languages are bundled as their text. Texts in TypeScript need no care: the language reads CRLF as LF. */
const programTexts = {
  name: 'program-texts',
  setup(build) {
    build.onLoad({ filter: /\.(sh|sql|pl|c)$/ }, async ({ path: file }) => ({
      contents: withoutCr(await readFile(file, 'utf8')),
      loader: 'text',
    }));
  },
};

/** An import that ends in `?bundled` gives that program as the text of a bundle of its own. */
const bundledPrograms = {
  name: 'bundled-programs',
  setup(build) {
    build.onResolve({ filter: /\?bundled$/ }, ({ path: name, resolveDir }) => ({
      path: path.relative(ROOT, path.join(resolveDir, name.replace('?bundled', '.ts'))).replaceAll(path.sep, '/'),
      namespace: 'bundled',
    }));
    build.onLoad({ filter: /.*/, namespace: 'bundled' }, async ({ path: file }) => {
      const result = await esbuild.build({ ...common, entryPoints: [file], minify: true, write: false });
      return { contents: withNotices(result), loader: 'text' };
    });
  },
};

/** The sample app is shipped and deployed from where it is. */
async function correctSample() {
  for (const file of globSync(path.join(ROOT, 'media', 'sample'), () => true)) {
    const text = await readFile(file, 'utf8');
    const isBinary = text.includes('\0');
    if (!isBinary && text !== withoutCr(text)) await writeFile(file, withoutCr(text));
  }
}

/** Tests and a practice cloud may be reading dist/. So an unchanged file is left alone, and a changed one is replaced in one step. */
async function writeIfChanged(file, contents) {
  if ((await readFile(file).catch(() => undefined))?.equals(contents)) return;
  await mkdir(path.dirname(file), { recursive: true });
  const part = `${file}.${randomUUID()}`;
  await writeFile(part, contents);
  await rename(part, file);
}

async function bundle(options) {
  const result = await esbuild.build({ ...options, write: false });
  for (const { path: file, contents } of result.outputFiles) await writeIfChanged(file, contents);
  return result;
}

const common = {
  bundle: true,
  platform: 'node',
  target: 'node20',
  absWorkingDir: ROOT,
  logLevel: 'warning',
  plugins: [noNative, programTexts, bundledPrograms],
  metafile: true,
  // The package's default entry loads its parts in a way that esbuild can't follow.
  alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' },
};

/**
 * Builds the bundles that a user gets, and returns their metafiles by name. Chunks of earlier builds must stay: a running practice
 * cloud loads each shell command, such as `cp`, from its chunk when a node first uses it.
 */
export async function buildExtension({ minify = true, sourcemap = true, outdir = 'dist' } = {}) {
  await correctSample();
  const shared = { ...common, minify, sourcemap, sourcesContent: false };
  const [extension, practice, agent, pages] = await Promise.all([
    // The first entry point registers and paints. The others are required when first used: the commands, the rows, and the engine (ssh2,
    // API client, schemas).
    bundle({
      ...shared,
      entryPoints: {
        extension: 'src/extension.ts',
        commands: 'src/commands.ts',
        rows: 'src/rows.ts',
        engine: 'src/engine.ts',
      },
      outdir,
      format: 'cjs',
      external: ['vscode', './engine.js', './commands.js', './rows.js'],
      plugins: [...common.plugins, noFileTypes, oneVscode],
    }),
    buildPractice({ minify, sourcemap, outdir: path.join(outdir, 'practice') }),
    buildAgent(outdir),
    // The pages of webviews, each with its style sheet.
    bundle({
      ...shared,
      entryPoints: { dashboard: 'src/pages/dashboard/main.ts', quorum: 'src/pages/quorum/main.ts' },
      outdir: path.join(outdir, 'pages'),
      format: 'iife',
      platform: 'browser',
      target: 'chrome120',
    }),
    fileSchemaText().then((text) => writeIfChanged(path.resolve(ROOT, outdir, 'deis.schema.json'), Buffer.from(text))),
  ]);
  const notices = noticesOf(...[extension, practice, agent, pages].map(({ metafile }) => metafile));
  await writeIfChanged(path.resolve(ROOT, outdir, 'ThirdPartyNotices.txt'), Buffer.from(notices));
  return { extension: extension.metafile, practice: practice.metafile, agent: agent.metafile, pages: pages.metafile };
}

/** The program on every Swarm node. The same source gives the same file in every kind of build: nodes are updated by its hash. */
export async function buildAgent(outdir = 'dist', plugins = []) {
  const result = await esbuild.build({
    ...common,
    plugins: [...common.plugins, ...plugins],
    minify: true,
    entryPoints: ['src/agent/daemon/main.ts'],
    outfile: path.join(outdir, 'agent.cjs'),
    format: 'cjs',
    write: false,
  });
  await writeIfChanged(result.outputFiles[0].path, Buffer.from(withNotices(result)));
  return result;
}

/** The practice cloud alone: ES modules, parts of which are loaded when first used. */
export function buildPractice({ minify = true, sourcemap = true, outdir = 'dist/practice' } = {}) {
  return bundle({
    ...common,
    minify,
    sourcemap,
    sourcesContent: false,
    plugins: [...common.plugins, sessionByField, onlyUsedTools],
    entryPoints: { main: 'practice/src/main.ts' },
    outdir,
    outExtension: { '.js': '.mjs' },
    format: 'esm',
    splitting: true,
    // Packages in CommonJS ask for require and __dirname inside an ES module.
    banner: {
      js: [
        "import { createRequire as __createRequire } from 'node:module';",
        "import { fileURLToPath as __fileURLToPath } from 'node:url';",
        'const require = __createRequire(import.meta.url);',
        "const __dirname = __fileURLToPath(new URL('.', import.meta.url));",
      ].join(' '),
    },
  });
}

/** Where the tests of each part (scripts/test/part.mjs) are. */
const TEST_FOLDERS = {
  unit: ['test/unit'],
  integration: ['test/integration'],
  runtimes: ['test/runtimes'],
  base: ['test/base'],
  cluster: ['test/cluster'],
  kernel: ['test/kernel'],
  practice: ['practice/test/unit', 'practice/test/integration'],
  clients: ['practice/test/clients'],
};

/** Tests import parts of the product without its entry points, which register the descriptors of the providers. */
const inject = ['./src/providers/descriptors.ts'];

/** Outside the extension host, commands get a window in memory. */
const alias = { vscode: './test/unit/fakes/vscode.cjs' };

const testModule = { ...common, alias, inject, format: 'esm', sourcemap: true, packages: 'external' };

const findTests = (kind, isSelected) =>
  TEST_FOLDERS[kind].flatMap((folder) =>
    globSync(path.join(ROOT, folder), (name) => name.endsWith('.test.ts') && isSelected(name)),
  );

/** Bundles the test files that `isSelected` accepts to dist/test as ES modules for node:test, packages left outside. Returns {source, bundle} of each. */
export async function buildTests(kind, isSelected = () => true) {
  const files = findTests(kind, isSelected);
  if (files.length === 0) return [];
  const isOfPractice = TEST_FOLDERS[kind][0].startsWith('practice/');
  const outbase = isOfPractice ? 'practice/test' : 'test';
  const outdir = isOfPractice ? 'dist/test/practice' : 'dist/test';
  await bundle({ ...testModule, entryPoints: files, outbase, outdir, outExtension: { '.js': '.mjs' } });
  return files.map((source) => ({
    source,
    bundle: path.join(ROOT, outdir, path.relative(path.join(ROOT, outbase), source).replace(/\.ts$/, '.mjs')),
  }));
}

/** Bundles test files into `count` modules, which share no test file. Each loads and compiles the product once for all its tests. */
export async function buildShards(kind, isSelected, count, name) {
  const files = findTests(kind, isSelected);
  const shards = Array.from({ length: Math.min(count, files.length) }, async (_, shard) => {
    const imports = files.flatMap((file, i) => (i % count === shard ? `import ${JSON.stringify(file)};` : []));
    const contents = ["import { startTests } from './test/unit/shard.mjs';", ...imports, 'startTests();'].join('\n');
    const outfile = path.join(ROOT, 'dist', 'test', `${name}-${shard + 1}.mjs`);
    await bundle({ ...testModule, stdin: { contents, resolveDir: ROOT }, outfile });
    return { bundle: outfile };
  });
  return await Promise.all(shards);
}

/** Bundles one file of the tests as an ES module, packages left outside. */
export function buildModule(entry, outfile) {
  return bundle({ ...testModule, entryPoints: [entry], outfile });
}

/** Bundles the suite for the extension host, which runs every test file in its folder; returns the module that VS Code is to run. */
export async function buildHostTests(isWanted = () => true, outFolder = 'host') {
  const folder = path.join(ROOT, 'test', 'host');
  const outdir = path.join(ROOT, 'dist', 'test', outFolder);
  rmSync(outdir, { recursive: true, force: true });
  await bundle({
    ...common,
    entryPoints: globSync(
      folder,
      (name) => (name.endsWith('.test.ts') && isWanted(name)) || name.endsWith('/index.ts'),
    ),
    outdir,
    inject,
    outbase: 'test/host',
    format: 'cjs',
    sourcemap: true,
    external: ['vscode', 'mocha', 'source-map-support'],
  });
  return path.join(outdir, 'index');
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) await buildExtension();
