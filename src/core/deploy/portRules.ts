export const MAX_PORT = 65_535;

/** Why the input is not a port. */
export const portProblem = (given: string): string | undefined =>
  /^\d{1,5}$/.test(given) && Number(given) >= 1 && Number(given) <= MAX_PORT
    ? undefined
    : `Enter a port from 1 to ${MAX_PORT}, such as 8080.`;
