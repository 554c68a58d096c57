import { readPort, type NamedServer } from '../../../core/model/serverNames';
import { isUsedKeyword } from './hostSettings';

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
  const [user, keyFile, jump] = [options.get('l'), options.get('i'), options.get('J')];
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
