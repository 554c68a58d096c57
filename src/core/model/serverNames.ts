import { invalidInput } from './errors';

const MAX_LENGTH = 400;
const FORM = 'Write a server as user@host:port, or as a Host of ~/.ssh/config.';

export interface ServerName {
  readonly host: string;
  readonly user?: string;
  readonly port?: number;
}

export const readPort = (text: string): number | undefined =>
  /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535 ? Number(text) : undefined;

/** Reads `[ssh://][user@]host[:port]`. An IPv6 address needs brackets before a port. @throws ClusterError invalidInput */
export function parseServerName(typed: string): ServerName {
  if (typed.length > MAX_LENGTH) throw invalidInput(`The name of a server has at most ${MAX_LENGTH} characters.`);
  const text = typed.trim().replace(/^ssh:\/\/(.*?)\/?$/, '$1');
  const at = text.lastIndexOf('@');
  const [user, place] = [text.slice(0, Math.max(at, 0)), text.slice(at + 1)];
  // Not repeated in the message.
  if (user.includes(':')) throw invalidInput(`Passwords are not supported: the login needs a key. ${FORM}`);
  const [, host = place, portText] =
    /^\[(.*)\]$/.exec(place) ?? /^\[(.*)\]:(.*)$/.exec(place) ?? /^([^:]*):([^:]*)$/.exec(place) ?? [];
  if (host === '' || at === 0 || /^-|[\p{C}[\]]/u.test(host) || /^-|\p{C}/u.test(user) || host.includes('://')) {
    throw invalidInput(`${JSON.stringify(typed)} is not a server. ${FORM}`);
  }
  const port = portText === undefined ? undefined : readPort(portText);
  if (portText !== undefined && port === undefined) {
    throw invalidInput(`The port in ${JSON.stringify(typed)} must be a number from 1 to 65535.`);
  }
  return { host, ...(user !== '' && { user }), ...(port !== undefined && { port }) };
}

/** Several names, separated by spaces, commas or semicolons. A pasted `ssh` before a name is left out. */
export const splitServerNames = (text: string): string[] =>
  text.split(/[\s,;]+/).filter((word) => word !== '' && word !== 'ssh');
