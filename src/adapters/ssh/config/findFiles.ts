import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { matchesPattern } from './patterns';

/** The paths that an absolute glob(7) pattern stands for, sorted. Stops when there are more than `limit`. */
export async function findFiles(pattern: string, limit: number): Promise<string[]> {
  const { root } = path.parse(pattern);
  let found = [root];
  for (const part of pattern.slice(root.length).split(path.sep)) {
    const next: string[] = [];
    for (const folder of found) {
      const names = /[*?[]/.test(part) ? await namesLike(folder, part) : [part];
      next.push(...names.slice(0, limit + 1).map((name) => path.join(folder, name)));
      if (next.length > limit) return next;
    }
    found = next;
  }
  return found;
}

async function namesLike(folder: string, part: string): Promise<string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.filter((name) => (part.startsWith('.') || !name.startsWith('.')) && matchesGlob(name, part)).sort();
}

/** Adds `[a-z]` and `[!a-z]` to the wildcards. */
function matchesGlob(name: string, pattern: string): boolean {
  const [, before = '', not, set = '', after = ''] = /^([^[]*)\[([!^]?)([^\]]+)\](.*)$/.exec(pattern) ?? [];
  if (not === undefined) return matchesPattern(name, pattern);
  const ranges = [...set.matchAll(/(.)-(.)|./g)].map(([one, from = one, to = one]) => ({ from, to }));
  return name
    .split('')
    .some(
      (letter, at) =>
        ranges.some(({ from, to }) => from <= letter && letter <= to) === (not === '') &&
        matchesPattern(name.slice(0, at), before) &&
        matchesGlob(name.slice(at + 1), after),
    );
}
