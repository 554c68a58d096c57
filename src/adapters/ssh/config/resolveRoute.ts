import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { invalidInput } from '../../../core/model/errors';
import { SSH_PORT } from '../../../core/model/network';
import { HOST_PATTERN, MAX_JUMPS, USER_PATTERN, type SshHop } from '../../../core/model/machines/serverLogin';
import { parseServerName, readPort, type NamedServer } from '../../../core/model/machines/serverNames';
import { HostSettings, isUsedKeyword } from './hostSettings';
import type { HostKeyPlace } from './knownHosts';
import type { ConfigLine } from './readConfig';
import { expandPath, expandTokens, type SshUser } from './sshUser';

export const DEFAULT_KEYS = ['id_ed25519', 'id_ecdsa', 'id_rsa'];
export const DEFAULT_AGENT = '$SSH_AUTH_SOCK';

/** A login as the configuration describes it. Its host key is not verified yet. */
export interface PlannedHop {
  readonly hop: SshHop;
  readonly known: HostKeyPlace;
}

export interface Route extends PlannedHop {
  readonly jumps: readonly PlannedHop[];
}

type Tokens = Readonly<Record<string, string>>;

/** What `ssh -G` tells, for the server and each jump host. @throws ClusterError invalidInput */
export function resolveRoute(config: readonly ConfigLine[], server: NamedServer, user: SshUser, depth = 0): Route {
  const name = { ...parseServerName(server.host), ...server, host: parseServerName(server.host).host };
  if (depth > MAX_JUMPS) {
    throw invalidInput(
      `The jump hosts form a loop at ${name.host}, or there are more than ${MAX_JUMPS} of them. Check ProxyJump: a jump host needs "ProxyJump none" above "Host *".`,
    );
  }
  const settings = new HostSettings(config, name, user.name);
  const place = { host: readHost(settings), port: name.port ?? readConfiguredPort(settings), user: settings.user };
  if (!USER_PATTERN.test(place.user)) {
    const origin = name.user === undefined ? settings.line('user')?.where : undefined;
    throw invalidInput(
      `${origin ?? name.host}: ${JSON.stringify(place.user)} is not a user name. Specify the user, as in root@${name.host}.`,
    );
  }
  const alias = settings.word('hostkeyalias')?.toLowerCase();
  const tokens = {
    h: place.host,
    p: String(place.port),
    r: place.user,
    n: name.host,
    k: alias ?? name.host,
    l: os.hostname(),
    L: os.hostname().replace(/\..*/, ''),
    i: String(process.getuid?.() ?? 0),
  };
  const pathsOf = ({ words, where }: ConfigLine): string[] =>
    words
      .filter((word) => word !== 'none')
      .map((word) => path.resolve(user.home, expandPath(word, user, tokens, where)));
  const paths = (line: ConfigLine | undefined, folder: string, usual: string): string[] =>
    line === undefined ? [path.join(folder, usual), path.join(folder, `${usual}2`)] : pathsOf(line);

  const folder = path.join(user.home, '.ssh');
  const { identityFiles } = settings;
  const given = server.keyFile === undefined ? [] : [path.resolve(user.home, server.keyFile.replace(/^~[/\\]/, ''))];
  // In a ProxyCommand, `-i` only adds a key.
  const isOnlyKey = given.length > 0 && depth === 0;
  const configured =
    identityFiles.length > 0 ? identityFiles.flatMap(pathsOf) : DEFAULT_KEYS.map((file) => path.join(folder, file));
  const keyFiles = isOnlyKey ? given : [...new Set([...given, ...configured])];
  const agent = readAgent(settings.line('identityagent'), user, tokens);
  const identitiesOnly = settings.isOn('identitiesonly') || isOnlyKey;
  const files = [
    ...paths(settings.line('userknownhostsfile'), folder, 'known_hosts'),
    ...paths(settings.line('globalknownhostsfile'), user.systemFolder, 'ssh_known_hosts'),
  ];
  const jump = server.jump === undefined ? readJump(settings, { ...tokens, d: user.home }) : lastOfChain(server.jump);
  const before = jump === undefined ? undefined : resolveRoute(config, jump, user, depth + 1);
  return {
    hop: { ...place, keyFiles, ...(agent !== undefined && { agent }), identitiesOnly, hostKeys: [] },
    known: { host: alias ?? place.host, port: alias === undefined ? place.port : SSH_PORT, files },
    jumps: before === undefined ? [] : [...before.jumps, before].map((one) => withKeys(one, isOnlyKey ? given : [])),
  };
}

/** Unlike with ssh, a given key is tried for the jump hosts too: they may have no configuration. */
const withKeys = ({ hop, known }: PlannedHop, keyFiles: readonly string[]): PlannedHop => ({
  hop: { ...hop, keyFiles: [...new Set([...hop.keyFiles, ...keyFiles])] },
  known,
});

function readHost(settings: HostSettings): string {
  const host = settings.host.replace(/^\[(.*)\]$/, '$1');
  if (!HOST_PATTERN.test(host) || (host.includes(':') && !net.isIPv6(host))) {
    const where = settings.line('hostname')?.where;
    throw invalidInput(
      `${where === undefined ? '' : `${where}: `}${JSON.stringify(host)} is not a host name or address.`,
    );
  }
  const domains = settings.line('canonicaldomains');
  const revoked = settings.line('revokedhostkeys');
  if (domains !== undefined && settings.isOn('canonicalizehostname') && !/[.:]/.test(host)) {
    throw invalidInput(`${domains.where}: CanonicalDomains is not supported. Use the full name of ${host}.`);
  }
  if (revoked !== undefined && revoked.words[0] !== 'none') {
    throw invalidInput(`${revoked.where}: RevokedHostKeys is not supported. Mark the keys as @revoked in known_hosts.`);
  }
  return host;
}

function readConfiguredPort(settings: HostSettings): number {
  const line = settings.line('port');
  if (line === undefined || line.words[0] === 'ssh') return SSH_PORT;
  const port = readPort(line.words[0] ?? '');
  if (port === undefined) throw invalidInput(`${line.where}: the port must be a number from 1 to 65535.`);
  return port;
}

/** A variable is stored unexpanded, because its value changes with each desktop session. */
export function readAgent(line: ConfigLine | undefined, user: SshUser, tokens: Tokens): string | undefined {
  const [word = ''] = line?.words ?? [];
  if (line === undefined || word === 'SSH_AUTH_SOCK') return DEFAULT_AGENT;
  if (word === 'none') return undefined;
  return /^\$(?:\w+|\{\w+\})$/.test(word) ? word.replaceAll(/[{}]/g, '') : expandPath(word, user, tokens, line.where);
}

function readJump(settings: HostSettings, tokens: Tokens): NamedServer | undefined {
  const line = settings.line('proxyjump');
  const [word = ''] = line?.words ?? [];
  if (line === undefined || word.toLowerCase() === 'none') return undefined;
  const expand = (text: string): string => expandTokens(text, tokens, line.where);
  if (line.keyword === 'proxyjump') return lastOfChain(expand(word));
  const jump = jumpOfCommand(line.words);
  if (jump === undefined) {
    throw invalidInput(
      `${line.where}: this ProxyCommand is not supported, because the extension does not run commands from the SSH configuration. Use ProxyJump, or "ssh -W %h:%p JUMP".`,
    );
  }
  const { host, user, keyFile } = jump;
  return {
    ...jump,
    host: expand(host),
    ...(user !== undefined && { user: expand(user) }),
    ...(keyFile !== undefined && { keyFile: expand(keyFile) }),
  };
}

/** For the chain `a,b,c`, returns the host c with the jump hosts `a,b`. Only the first host may have a jump host of its own. */
function lastOfChain(chain: string): NamedServer | undefined {
  if (chain === 'none') return undefined;
  const comma = chain.lastIndexOf(',');
  return { host: chain.slice(comma + 1), ...(comma !== -1 && { jump: chain.slice(0, comma) }) };
}

/** Options without a value that don't change where ssh goes. */
const HARMLESS = /^-[46AaCqTtvXxYN]+$/;

/** The jump host of `ProxyCommand ssh -W %h:%p JUMP` or `ssh JUMP nc %h %p`. Undefined for any other command. */
export function jumpOfCommand(command: readonly string[]): NamedServer | undefined {
  const [program = '', ...words] = command[0] === 'exec' ? command.slice(1) : command;
  if (!/(?:^|[/\\])ssh$/i.test(program.replace(/\.exe$/i, ''))) return undefined;
  const options = new Map<string, string>();
  const rest: string[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [, letter, attached = ''] = /^-[46AaCqTtvXxYN]*([WlpiJoe])(.*)$/.exec(word) ?? [];
    const value = letter === undefined || attached !== '' ? attached : (words.shift() ?? '');
    if (letter === 'o' && isUsedKeyword(value.toLowerCase().split(/[\s=]/)[0] ?? '')) return undefined;
    if (letter !== undefined) options.set(letter, value);
    else if (!HARMLESS.test(word) && word !== '2>/dev/null') rest.push(word);
  }
  const [host, ...remote] = rest;
  const isForwarding = options.has('W')
    ? /^(?:%h|\[%h\]):%p$/.test(options.get('W') ?? '') && remote.length === 0
    : /^(?:nc|netcat|ncat) %h %p$/.test(remote.join(' '));
  const user = options.get('l');
  const keyFile = options.get('i');
  const jump = options.get('J');
  const port = readPort(options.get('p') ?? '');
  if (host === undefined || !isForwarding || (options.has('p') && port === undefined)) return undefined;
  return {
    host,
    ...(user !== undefined && { user }),
    ...(port !== undefined && { port }),
    ...(keyFile !== undefined && { keyFile }),
    ...(jump !== undefined && { jump }),
  };
}
