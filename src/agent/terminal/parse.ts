/** Reads the line that ssh has sent. ssh joins its arguments with spaces, and no shell reads the line here. */
import type * as v from 'valibot';
import { DEFAULT_LINES } from '../../core/defaults/terminal';
import { cleanDomain, processCountProblem } from '../../core/model/apps/appRules';
import { DAY, HOUR, MINUTE, SECOND } from '../../core/model/measures';
import { lengthProblem, quoted } from '../../core/model/nameRules';
import { parseLogTime } from '../../core/parse/logTime';
import { LIMITS } from '../../protocol/rules';
import { AgentError } from '../errors';
import { nearest } from '../../core/model/nearest';
import { adviseOn } from './otherWays';
import type { CommandName, TerminalRequest } from './request';
import { explainCommand, flagOf, listCommands, usageOf, USAGES, type FlagName } from './usage';
import { consentOf } from '../../core/model/gate';

/** The command of `run`, and the words before it. */
const MAX_LINE = LIMITS.command + 1_000;
const UNITS: Readonly<Record<string, number>> = { s: SECOND, m: MINUTE, h: HOUR, d: DAY };

type Name = keyof typeof USAGES;
type Flags = ReadonlyMap<FlagName, string>;

const refusal = (message: string): AgentError => new AgentError('invalidInput', message);
const misuse = (name: Name, cause: string): AgentError => refusal(`${cause} Write: ${usageOf(name)}`);
/** What follows an equals sign may be a secret. */
const shown = (word: string): string => quoted(word.replace(/=.*/s, '=…'));

/** A sentence with a space before it, or nothing if no name is near. */
export function suggest(given: string, names: readonly string[]): string {
  const meant = nearest(given, names);
  return meant === undefined ? '' : ` The nearest is ${meant}.`;
}

function findCommand(word: string): Name {
  if (Object.hasOwn(USAGES, word)) return word as Name;
  throw refusal(`There is no command ${shown(word)}. ${adviseOn(word, Object.keys(USAGES))}`);
}

function findFlag(name: Name, word: string): FlagName {
  const { flags } = USAGES[name];
  const found = flags.find((flag) => flag === word || flagOf(flag).short === word);
  if (found !== undefined) return found;
  throw misuse(name, `${name} has no flag ${shown(word)}.${suggest(word, flags)}`);
}

/** For `run` and `console`, the flags end at the first other word, and the only operand is the rest of the line as it was sent. */
function split(name: Name, text: string): { flags: Flags; operands: string[] } | 'help' {
  const flags = new Map<FlagName, string>();
  const operands: string[] = [];
  const words = text.matchAll(/\S+/g);
  for (const { 0: word, index } of words) {
    if (word === '--help' || word === '-h') return 'help';
    if ((name === 'run' || name === 'console') && (word === '--' || !word.startsWith('-'))) {
      const rest = text.slice(index + (word === '--' ? word.length : 0)).trimStart();
      return { flags, operands: rest === '' ? [] : [rest] };
    }
    if (!word.startsWith('-')) {
      operands.push(word);
      continue;
    }
    const [given = '', attached] = word.split(/=(.*)/s);
    const flag = findFlag(name, given);
    const takesValue = flagOf(flag).value !== undefined;
    if (!takesValue && attached !== undefined) throw misuse(name, `${given} takes no value.`);
    const value = takesValue ? (attached ?? words.next().value?.[0]) : '';
    if (value === undefined || value.startsWith('-')) throw misuse(name, `${given} needs a value.`);
    const earlier = takesValue ? flags.get(flag) : undefined;
    if (earlier !== undefined && flag !== '--open') throw misuse(name, `${given} is given twice.`);
    flags.set(flag, earlier === undefined ? value : `${earlier},${value}`);
  }
  return { flags, operands };
}

function readSince(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const [, amount, unit = ''] = /^(\d{1,6})([smhd])$/.exec(text) ?? [];
  const since = amount === undefined ? parseLogTime(text) : Date.now() - Number(amount) * (UNITS[unit] ?? 0);
  if (since === undefined) throw misuse('logs', '--since must be a time such as 30m, 1h, 2d or 2026-03-14T02:10:00Z.');
  return since;
}

function readLines(text = `${DEFAULT_LINES}`): number {
  if (/^\d+$/.test(text) && Number(text) <= LIMITS.logLines) return Number(text);
  throw misuse('logs', `The number of lines must be a whole number from 0 to ${LIMITS.logLines}.`);
}

function readCounts(operands: readonly string[]): Record<string, number> {
  const entries = operands.map((operand) => {
    const [type = '', count] = operand.split(/=(.*)/s);
    const problem = count === undefined ? 'Each type needs its number.' : processCountProblem(count);
    if (problem !== undefined) throw misuse('ps:scale', problem);
    return [type, Number(count)] as const;
  });
  return Object.fromEntries(entries);
}

/** What the command adds to its request, apart from the flags that several commands have. */
function readOperands(name: CommandName, flags: Flags, operands: readonly string[]): object {
  const atMost = (most: number): readonly string[] => {
    if (operands.length > most) throw misuse(name, `${name} does not take ${shown(operands[most] ?? '')}.`);
    return operands;
  };
  const needed = (what: string, most = 1): string => {
    const [first] = atMost(most);
    if (first === undefined) throw misuse(name, `${name} needs ${what}.`);
    return first;
  };
  switch (name) {
    case 'apps':
    case 'info':
    case 'releases':
    case 'config:export':
    case 'certs:add':
    case 'password:off':
    case 'jobs:on':
    case 'jobs:off':
    case 'maintenance:off':
      atMost(0);
      return {};
    case 'password:on':
      atMost(0);
      return { open: flags.get('--open')?.split(',') ?? [] };
    case 'maintenance:on':
      atMost(0);
      return { hasPage: flags.has('--page') };
    case 'logs':
      atMost(0);
      return { lines: readLines(flags.get('--lines')), since: readSince(flags.get('--since')) };
    case 'rollback': {
      const version = /^v?([1-9]\d{0,8})$/.exec(needed('a release, which "deis releases" lists'))?.[1];
      if (version === undefined) throw misuse(name, 'A release is a number with a v before it.');
      return { version: Number(version), restoreVariables: flags.has('--restore-variables') };
    }
    case 'ps:scale':
      needed('a process type and its number', Infinity);
      return { counts: readCounts(operands) };
    case 'ps:restart':
      return { type: atMost(1)[0] };
    case 'config:set':
      if (operands.length === 0) return {};
      throw refusal(
        "config:set reads the variables from standard input, because ssh would lose their quotes. Write: echo 'NAME=value' | deis config:set -a APP",
      );
    case 'config:unset':
      needed('the name of a variable', Infinity);
      if (operands.some((operand) => operand.includes('='))) throw misuse(name, 'config:unset takes only names.');
      return { names: operands };
    case 'domains:add':
    case 'domains:remove':
      return { domain: cleanDomain(needed('a domain')) };
    case 'certs:remove':
      return { domain: atMost(1).map(cleanDomain)[0] };
    case 'pg:dump':
    case 'pg:psql':
      return { name: atMost(1)[0] };
    case 'pg:restore':
      if (!flags.has('--app')) throw misuse(name, 'pg:restore replaces data, so it always needs -a.');
      return {
        name: atMost(1)[0],
        allowMissing: flags.has('--allow-missing'),
      };
    case 'console':
    case 'run':
      // Otherwise a task for another cluster's app would run in this cluster's only one.
      if (!flags.has('--app') && /\s(?:-a|--app)[ =]\S+\s*$/.test(operands[0] ?? ''))
        throw misuse(name, 'All words after the command belong to it, so -a must come before it.');
      return name === 'console' ? { line: operands[0] } : { line: needed('a command'), raw: flags.has('--raw') };
  }
}

const hasOption = (flags: Flags, name: FlagName): boolean =>
  flags.has(name) || (flags.has('--force') && (name === '--erase-data' || name === '--replace-address'));

export type ParsedRequest = v.InferInput<typeof TerminalRequest>;
export type Parsed = { readonly help: readonly string[] } | { readonly request: ParsedRequest };

/** The agent checks the request again. @throws AgentError invalidInput */
export function parseCommandLine(line: string, fingerprint: string): Parsed {
  const problem = lengthProblem('The command', line, MAX_LINE);
  if (problem !== undefined) throw refusal(`${problem} Put a long script into the app's image, and run that.`);
  const [, word = '', rest = ''] = /^\s*(\S*)(.*)$/s.exec(line) ?? [];
  const name = ['', '--help', '-h'].includes(word) ? 'help' : findCommand(word);
  const words = split(name, rest);
  if (words === 'help') return { help: explainCommand(name) };
  const { flags, operands } = words;
  if (name === 'help')
    return { help: operands[0] === undefined ? listCommands() : explainCommand(findCommand(operands[0])) };
  const request = {
    command: name,
    fingerprint,
    app: flags.get('--app'),
    json: flags.has('--json'),
    follow: flags.has('--follow'),
    consent: consentOf('terminal', (option) => hasOption(flags, `--${option}` as FlagName), [
      flags.get('--dismiss') ?? '',
    ]),
    skipReleaseCommand: flags.has('--skip-release-command'),
    ...readOperands(name, flags, operands),
  };
  return { request: request as ParsedRequest };
}
