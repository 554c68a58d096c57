/** Longer words are cut, which bounds the time. */
const MAX_LENGTH = 60;

/** How many letters must be added, removed or replaced. */
function distance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let at = 0; at < from.length; at++) {
    const next = [at + 1];
    for (let index = 0; index < to.length; index++) {
      const replaced = (row[index] ?? 0) + Number(from[at] !== to[index]);
      next.push(Math.min(replaced, (row[index + 1] ?? 0) + 1, (next[index] ?? 0) + 1));
    }
    row = next;
  }
  return row.at(-1) ?? 0;
}

/** The name that was probably meant. A part of a name counts almost as much as the whole, as "scale" does for "ps:scale". */
export function nearest(given: string, names: readonly string[]): string | undefined {
  const word = given.slice(0, MAX_LENGTH).toLowerCase().replace(/^-+/, '');
  const rate = (name: string): number => {
    const whole = name.replace(/^-+/, '');
    return Math.min(distance(word, whole), ...whole.split(/[:-]/).map((part) => distance(word, part) + 0.5));
  };
  return names.toSorted((a, b) => rate(a) - rate(b))[0];
}
