/** Longer words are cut, which bounds the time. */
const MAX_LENGTH = 60;

/** How many letters must be added, removed, replaced or swapped with their neighbour. */
export function distance(from: string, to: string): number {
  let before: number[] = [];
  let row = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let at = 0; at < from.length; at++) {
    const next = [at + 1];
    for (let index = 0; index < to.length; index++) {
      const replaced = (row[index] ?? 0) + Number(from[at] !== to[index]);
      const isSwapped = from[at] === to[index - 1] && from[at - 1] === to[index];
      const swapped = isSwapped ? (before[index - 1] ?? 0) + 1 : Infinity;
      next.push(Math.min(replaced, swapped, (row[index + 1] ?? 0) + 1, (next[index] ?? 0) + 1));
    }
    [before, row] = [row, next];
  }
  return row.at(-1) ?? 0;
}

const plain = (name: string): string => name.slice(0, MAX_LENGTH).toLowerCase().replace(/^-+/, '');

/**
 * The name that was probably meant, if one is near. A part of a name counts almost as much as the whole, as "scale" does for "ps:scale",
 * and so does its beginning.
 */
export function nearest(given: string, names: readonly string[]): string | undefined {
  const word = plain(given);
  const allowed = Math.max(1, Math.floor(word.length / 4));
  const rate = (name: string): number => {
    const whole = plain(name);
    const parts = whole.split(/[:-]/).map((part) => distance(word, part) + 0.5);
    return Math.min(distance(word, whole), ...parts, word.length > 2 && whole.startsWith(word) ? 1.25 : Infinity);
  };
  return names.filter((name) => rate(name) < allowed + 1).toSorted((a, b) => rate(a) - rate(b))[0];
}
