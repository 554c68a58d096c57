import { invalidInput } from '../errors';
import { MAX_PORT } from '../network';

const MAX_LENGTH = 400;
const MAX_LIST_LENGTH = 10_000;
const FORM = 'Write a server as user@host:port, or as a Host of ~/.ssh/config.';

/** A server as the user names it. Given values override `~/.ssh/config`. */
export interface NamedServer {
  /** A `Host` of `~/.ssh/config`, or `[user@]host[:port]`. */
  readonly host: string;
  readonly user?: string;
  readonly port?: number;
  /** The only key to log in with. */
  readonly keyFile?: string;
  /** As `ssh -J`. */
  readonly jump?: string;
}

export type ServerName = Pick<NamedServer, 'host' | 'user' | 'port'>;

export const readPort = (text: string): number | undefined =>
  /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= MAX_PORT ? Number(text) : undefined;

/** Reads `[ssh://][user@]host[:port]`. An IPv6 address needs brackets before a port. @throws ClusterError invalidInput */
export function parseServerName(typed: string): ServerName {
  if (typed.length > MAX_LENGTH) throw invalidInput(`The name of a server can have at most ${MAX_LENGTH} characters.`);
  const text = typed.trim().replace(/^ssh:\/\/(.*?)\/?$/, '$1');
  const at = text.lastIndexOf('@');
  const user = text.slice(0, Math.max(at, 0));
  const place = text.slice(at + 1);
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

/**
 * Reads names that are separated by spaces, commas or semicolons. The options `-p`, `-l`, `-i` and `-J` of ssh apply to all
 * names up to the next comma or `ssh`. An `-i` after the last name also applies to every server without a key of its own,
 * unless it is part of a pasted ssh command. @throws ClusterError invalidInput
 */
export function parseServerList(text: string): NamedServer[] {
  if (text.length > MAX_LIST_LENGTH) throw invalidInput(`The list can have at most ${MAX_LIST_LENGTH} characters.`);
  const words = [...text.matchAll(/"[^"]*"|'[^']*'|[^\s;]+|;/g)].map(([word]) => word);
  const unquoted = (word: string): string => word.replace(/^(["'])(.*)\1$/, '$2');
  let group: { hosts: string[]; options: Options; isCommand?: boolean } = { hosts: [], options: {} };
  const groups = [group];
  const endGroup = (isCommand = false): void => void groups.push((group = { hosts: [], options: {}, isCommand }));
  let trailingKey: Options = {};
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (word === 'ssh' || word === ';') endGroup(word === 'ssh');
    else if (word.startsWith('-')) {
      const value = word.length > 2 ? word.slice(2) : (words.shift() ?? '');
      const option = readOption(word.slice(0, 2), unquoted(value.replace(/,$/, '')));
      Object.assign(group.options, option);
      if ('keyFile' in option && group.isCommand !== true) trailingKey = option;
      if (value.endsWith(',')) endGroup();
    } else {
      for (const [index, host] of unquoted(word).split(',').entries()) {
        if (index > 0) endGroup();
        if (host === '') continue;
        group.hosts.push(host);
        trailingKey = {};
      }
    }
  }
  const servers = groups.flatMap(({ hosts, options }) => hosts.map((host) => ({ host, ...trailingKey, ...options })));
  for (const { host } of servers) parseServerName(host);
  return servers;
}

type Options = Omit<NamedServer, 'host'>;

function readOption(option: string, value: string): Options {
  if (!['-p', '-l', '-i', '-J'].includes(option)) {
    throw invalidInput(`The option ${option} is not supported. Use -p, -l, -i or -J, or a Host of ~/.ssh/config.`);
  }
  if (value === '') throw invalidInput(`${option} needs a value.`);
  if (option !== '-p')
    return option === '-l' ? { user: value } : option === '-i' ? { keyFile: value } : { jump: value };
  const port = readPort(value);
  if (port === undefined) throw invalidInput('The port must be a number from 1 to 65535.');
  return { port };
}

/** The text that `parseServerList` reads as these servers. */
export function formatServerList(servers: readonly NamedServer[]): string {
  const quoted = (word: string): string => (/[\s;]|^ssh$/.test(word) ? `"${word}"` : word);
  const format = ({ host, user, port, keyFile, jump }: NamedServer): string[] => [
    // After the last name, a key would apply to the other servers too.
    ...(keyFile === undefined ? [] : ['-i', quoted(keyFile)]),
    quoted(host),
    ...Object.entries({ l: user, p: port, J: jump }).flatMap(([letter, value]) =>
      value === undefined ? [] : [`-${letter}`, quoted(String(value))],
    ),
  ];
  return servers.map((server) => format(server).join(' ')).join(', ');
}
