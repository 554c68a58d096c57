import { lstat } from 'node:fs/promises';
import path from 'node:path';
import { type ClusterError, invalidInput } from '../../core/model/errors';
import { formatSize } from '../../core/model/format';
import { MB } from '../../core/model/measures';

/** A folder that is larger is not deployed: it probably has files that the app does not need. */
const MAX_FILES = 20_000;
const MAX_MB = 256;

/** A subfolder that has this share of a folder is named in its place. */
const NEARLY_ALL = 0.9;

/** A path with slashes, and its files or bytes. */
type Share = readonly [name: string, amount: number];

/**
 * Resolves with the bytes of the named files. `ignoreFile` is where the user can exclude some.
 * @throws ClusterError invalidInput if they are too many or too large
 */
export async function checkLimits(folder: string, names: readonly string[], ignoreFile: string): Promise<number> {
  const tooLarge = (limit: string, example: string): ClusterError =>
    invalidInput(
      `The folder has more than ${limit}. List the files that the app does not need in ${ignoreFile}${example}.`,
    );
  if (names.length > MAX_FILES) {
    const [name, files] = findLargest(names.map((each) => [path.posix.dirname(each), 1]));
    const example = name === '.' ? `: ${files} files are in the folder itself` : `, such as ${name} (${files} files)`;
    throw tooLarge(`${MAX_FILES} files`, example);
  }
  const sizes = await Promise.all(
    names.map(async (name): Promise<Share> => {
      // A file that can't be read is reported when it is sent.
      const found = await lstat(path.join(folder, name)).catch(() => undefined);
      return [name, found?.isFile() === true ? found.size : 0];
    }),
  );
  const bytes = sizes.reduce((sum, [, size]) => sum + size, 0);
  if (bytes <= MAX_MB * MB) return bytes;
  const [name, size] = findLargest(
    sizes.map(([each, amount]) => [each.includes('/') ? path.posix.dirname(each) : each, amount]),
  );
  throw tooLarge(`${MAX_MB} MB`, `, such as ${name} (${formatSize(size)})`);
}

/** The largest part of the folder, or the subfolder that has nearly all of that part, such as `web/node_modules`. */
function findLargest(shares: readonly Share[]): Share {
  const sums = new Map<string, number>();
  for (const [name, amount] of shares) {
    for (let end = name.length; end > 0; end = name.lastIndexOf('/', end - 1)) {
      const part = name.slice(0, end);
      sums.set(part, (sums.get(part) ?? 0) + amount);
    }
  }
  const sorted = [...sums].sort(([a, amountA], [b, amountB]) => amountB - amountA || a.length - b.length);
  return sorted.reduce((largest, share) =>
    share[0].startsWith(`${largest[0]}/`) && share[1] >= NEARLY_ALL * (sorted[0]?.[1] ?? 0) ? share : largest,
  );
}
