export const MAX_NAMES = 10;

/** For every list of names that can be long: `a, b, c and 10 more`. `max` is for places with less room than a message. */
export function joinNames(names: readonly string[], max = MAX_NAMES): string {
  const more = names.length - max;
  return more > 0 ? `${names.slice(0, max).join(', ')} and ${more} more` : names.join(', ');
}
