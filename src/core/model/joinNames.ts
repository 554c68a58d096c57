const MAX_NAMES = 4;

/** `a, b, c, d and 10 more`. */
export function joinNames(names: readonly string[]): string {
  const more = names.length - MAX_NAMES;
  return more > 1 ? `${names.slice(0, MAX_NAMES).join(', ')} and ${more} more` : names.join(', ');
}
