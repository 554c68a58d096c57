/** How much a user downloads, and how much VS Code has to read before the extension can register. */
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { buildExtension } from '../../scripts/build/build.mjs';
import { makeVsix } from '../../scripts/build/package.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';

const kib = (bytes) => bytes / 1024;

export async function measure() {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-vsix-'));
  try {
    await buildExtension();
    const { total, practice, rest } = await makeVsix(path.join(folder, 'size.vsix'));
    return [
      {
        name: 'dist/extension.js',
        value: kib(statSync(path.join(ROOT, 'dist', 'extension.js')).size),
        unit: 'KiB',
        limit: 80,
      },
      { name: '.vsix', value: kib(total), unit: 'KiB', recorded: 3189, margin: 1.1 },
      { name: '.vsix: practice cloud', value: kib(practice), unit: 'KiB', recorded: 859, margin: 1.1 },
      {
        name: '.vsix: all but practice cloud and pictures',
        value: kib(rest),
        unit: 'KiB',
        recorded: 1612,
        margin: 1.1,
      },
    ];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
