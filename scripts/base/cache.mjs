/** Folders that take long to make, kept in .cache/base under a name that changes with what they are made from. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { alone } from '../shared/lock.mjs';
import { ROOT } from '../shared/root.mjs';

export const CACHE = path.join(ROOT, '.cache', 'base');

/** Another checkout that shares the cache may still run on an older version. */
const KEEP_UNUSED_MS = 24 * 3_600_000;

/** The content of a file, as an input. */
export const source = (url) => fs.readFileSync(new URL(url));

/** Gives the folder, which must not be changed. `make` fills it once for each list of `inputs` (texts or buffers). */
export function cached(name, inputs, make) {
  const key = inputs.reduce((hash, input) => hash.update(input).update('\0'), createHash('sha256'));
  fs.mkdirSync(CACHE, { recursive: true });
  const cache = fs.realpathSync(CACHE);
  const folder = path.join(cache, `${name}-${key.digest('hex').slice(0, 12)}`);
  const remove = (old) => execFileSync('rm', ['-rf', old]); // many times as fast as fs.rmSync
  alone(path.join(cache, `${name}.lock`), () => {
    if (!fs.existsSync(folder)) {
      const versions = fs.readdirSync(cache).filter((entry) => entry.startsWith(`${name}-`));
      for (const old of versions.map((entry) => path.join(cache, entry)))
        if (old.endsWith('.part') || fs.statSync(old).mtimeMs < Date.now() - KEEP_UNUSED_MS) remove(old);
      fs.mkdirSync(`${folder}.part`);
      make(`${folder}.part`);
      fs.renameSync(`${folder}.part`, folder);
    }
    fs.utimesSync(folder, new Date(), new Date());
  });
  return folder;
}
