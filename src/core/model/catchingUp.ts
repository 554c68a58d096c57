/** The words for standbys that are up and only behind. They need time, and nothing from the user. */

/** Follows a count of current copies. */
export const describeCatchingUp = (nodes: readonly string[] = []): string =>
  nodes.length === 0 ? '' : `, with ${nodes.length} catching up`;
