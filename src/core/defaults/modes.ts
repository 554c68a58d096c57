/** A router's answer must fit into one buffer, together with its headers. */
export const MODE_LIMITS = { openPaths: 20, pageBytes: 32_000 } as const;
