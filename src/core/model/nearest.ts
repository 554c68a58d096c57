/** The number of characters that have to be added, removed or replaced to turn `a` into `b`. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 0; i < a.length; i++) {
    const next = [i + 1];
    for (let j = 0; j < b.length; j++)
      next.push(Math.min((row[j] ?? 0) + Number(a[i] !== b[j]), (row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1));
    row = next;
  }
  return row[b.length] ?? 0;
}

/** The word of `known` that is most like `given`, as a suggestion for a misspelt one. */
export function nearest(given: string, known: readonly string[]): string | undefined {
  const word = given.slice(0, 100).toLowerCase();
  const distance = (other: string): number => editDistance(word, other.toLowerCase());
  return known.toSorted((a, b) => distance(a) - distance(b))[0];
}
