#!/usr/bin/env node
/** `npm run package`: builds afresh and writes deis-cheap-cluster.vsix. `makeVsix` also tells what is in it. */
import '../shared/dependencies.mjs';
import { cpSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../shared/root.mjs';

/** Compressed sizes by file. */
export async function listArchive(file) {
  const { openPromise } = await import('yauzl');
  const files = new Map();
  for await (const entry of (await openPromise(file)).eachEntry()) files.set(entry.fileName, entry.compressedSize);
  return { files, total: statSync(file).size };
}

/** Builds in an empty folder, because a running `npm start` uses the dist/ of the checkout. */
async function packIn(folder, packagePath) {
  const { buildExtension } = await import('./build.mjs');
  const { createVSIX } = await import('@vscode/vsce');
  const { writeTexts } = await import('./texts.mjs');
  await buildExtension({ sourcemap: false, outdir: path.join(folder, 'dist') });
  const picturesUrl = process.env.DEIS_PICTURES_URL || undefined;
  writeTexts(ROOT, path.join(folder, 'dist', 'texts'), picturesUrl);
  for (const name of ['package.json', '.vscodeignore', 'LICENSE', 'media'])
    cpSync(path.join(ROOT, name), path.join(folder, name), { recursive: true });
  await createVSIX({
    cwd: folder,
    packagePath,
    dependencies: false,
    readmePath: 'dist/texts/README.md',
    changelogPath: 'dist/texts/CHANGELOG.md',
    // This also applies the Marketplace's rules, which forbid an embedded picture.
    rewriteRelativeLinks: picturesUrl !== undefined,
  });
}

export async function makeVsix(packagePath) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-package-'));
  await packIn(folder, packagePath).finally(() => rmSync(folder, { recursive: true, force: true }));
  const { files, total } = await listArchive(packagePath);
  const sum = (wanted) => [...files].filter(([name]) => wanted(name)).reduce((bytes, [, size]) => bytes + size, 0);
  const isPractice = (name) => name.startsWith('extension/dist/practice/');
  const isPicture = (name) => /\.(png|svg|gif|jpe?g)$|\/readme\.md$/.test(name); // the README has its pictures in it
  return {
    files,
    total,
    practice: sum(isPractice),
    rest: sum((name) => !isPractice(name) && !isPicture(name)),
  };
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  const file = path.resolve('deis-cheap-cluster.vsix');
  const { total, practice, rest } = await makeVsix(file);
  const kib = (bytes) => `${(bytes / 1024).toFixed(0)} KiB`;
  console.log(
    `${file}: ${kib(total)}, of which the practice cloud is ${kib(practice)} and the extension without its pictures ${kib(rest)}`,
  );
}
