import type { UserServers } from './userServers';

/** For a slow event that several steps need. The first of them causes it, and the others get its result or its error. */
export function once<T>(event: (servers: UserServers) => Promise<T>): typeof event {
  let result: Promise<T> | undefined;
  return (servers) => (result ??= event(servers));
}
