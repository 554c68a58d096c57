import * as vscode from 'vscode';
import { ClusterError } from '../../core/model/errors';
import type { ServerLogin } from '../../core/model/machines/serverLogin';
import { formatServerList, parseServerList, type NamedServer } from '../../core/model/machines/serverNames';
import type { Operator } from '../../core/operator';
import type { ConfiguredHost } from '../../core/ports/servers';
import type { Purpose } from '../../core/servers/serverOperations';
import { confirm } from '../dialogs';
import { ask, pick, pickMany, type Choice, type Outcome, type StepInfo } from '../wizard';
import { logInForUser } from './logInForUser';

export interface ServersQuestion {
  readonly operator: Operator;
  readonly min: number;
  readonly max: number;
  readonly purpose: Purpose;
  /** The current answer. */
  readonly before?: readonly ServerLogin[] | undefined;
}

/** What was typed and confirmed for an answer, to change it later. */
const origins = new WeakMap<readonly ServerLogin[], { servers: readonly NamedServer[]; confirmed: string[] }>();

/** Lets the user pick servers from `~/.ssh/config` or type them, and logs in to each. */
export async function askForServers(
  question: ServersQuestion,
  info: StepInfo,
): Promise<Outcome<readonly ServerLogin[]>> {
  const origin = question.before && origins.get(question.before);
  const confirmed = origin?.confirmed ?? [];
  let servers = origin?.servers ?? [];
  for (;;) {
    // Read each time, because the user may have corrected the file.
    const hosts = await readHosts(question.operator);
    if (hosts === undefined) return undefined;
    const named = await askForNames(question, hosts, servers, info);
    if (typeof named !== 'object') return named;
    const tried = await logInForUser({ ...question, confirmed }, named.value);
    servers = tried.servers;
    if (tried.logins !== undefined) {
      origins.set(tried.logins, { servers, confirmed });
      return { value: tried.logins };
    }
  }
}

/** Undefined: the configuration can't be read, and the user has given up. Typed servers need it too. */
async function readHosts(operator: Operator): Promise<ConfiguredHost[] | undefined> {
  try {
    return await operator.servers.listHosts();
  } catch (error) {
    if (!ClusterError.is(error, 'invalidInput')) throw error;
    return (await confirm("Can't read your SSH configuration", error.message, 'Try Again'))
      ? readHosts(operator)
      : undefined;
  }
}

async function askForNames(
  question: ServersQuestion,
  hosts: readonly ConfiguredHost[],
  before: readonly NamedServer[],
  info: StepInfo,
): Promise<Outcome<readonly NamedServer[]>> {
  if (hosts.length === 0) return await typeNames(question, before, info);
  const isListed = (server: NamedServer): boolean =>
    Object.keys(server).length === 1 && hosts.some(({ name }) => name === server.host);
  // What was typed is corrected where it was typed.
  let toEdit = before.every(isListed) ? undefined : before;
  let begun = '';
  // A text in the filter that finds no host is the beginning of a typed server.
  const onFilter = (text: string): void => void (begun = hosts.some(({ name }) => name.includes(text)) ? '' : text);
  for (;;) {
    const typed = toEdit && (await typeNames(question, toEdit, { ...info, isFollowUp: true }, begun));
    if (toEdit !== undefined && typed !== 'back') return typed;
    const picked = await pickHosts(question, hosts, (toEdit ?? before).filter(isListed), { ...info, onFilter });
    if (typeof picked !== 'object') return picked;
    toEdit = picked.value.flatMap((host) => (host === undefined ? [] : [{ host }]));
    if (!picked.value.includes(undefined) && countProblem(question, toEdit) === undefined) return { value: toEdit };
  }
}

/** Undefined among the names: the user wants to type. */
async function pickHosts(
  { min, max }: ServersQuestion,
  hosts: readonly ConfiguredHost[],
  before: readonly NamedServer[],
  info: StepInfo & { readonly onFilter: (text: string) => void },
): Promise<Outcome<readonly (string | undefined)[]>> {
  const items: (Choice<string | undefined> | vscode.QuickPickItem)[] = [
    { label: max === 1 ? '$(edit) Type a server…' : '$(edit) Type servers…', alwaysShow: true, value: undefined },
    { label: '~/.ssh/config', kind: vscode.QuickPickItemKind.Separator },
    ...hosts.map((host) => ({
      label: host.name,
      ...('place' in host ? { description: host.place } : { detail: `$(warning) ${host.problem}` }),
      value: host.name,
    })),
  ];
  const active = (name: string | undefined): boolean => before.some(({ host }) => host === name);
  if (max > 1) {
    return await pickMany({
      ...info,
      items,
      active,
      placeholder: `Which servers do you want to use? Choose ${min} to ${max}.`,
    });
  }
  const one = await pick({ ...info, items, active, placeholder: 'Which server do you want to use?' });
  return typeof one === 'object' ? { value: [one.value] } : one;
}

function typeNames(
  question: ServersQuestion,
  before: readonly NamedServer[],
  info: StepInfo,
  begun = '',
): Promise<Outcome<readonly NamedServer[]>> {
  const { min, max } = question;
  const problem = before.length === 0 || begun !== '' ? undefined : countProblem(question, before);
  return ask<readonly NamedServer[]>({
    ...info,
    value: [formatServerList(before), begun].filter((text) => text !== '').join(', '),
    ...(problem !== undefined && { problem }),
    prompt: `${max === 1 ? 'A server' : `${min} to ${max} servers`} with Debian 13, as user@host:port. Add -i KEY or -J JUMP_HOST as with ssh.${max === 1 ? '' : ' A key at the end applies to all servers.'}`,
    placeholder: max === 1 ? 'root@203.0.113.7' : 'root@203.0.113.7, root@203.0.113.8, ada@example.com:2200',
    read(text) {
      try {
        const servers = parseServerList(text);
        const wrong = countProblem(question, servers);
        return wrong === undefined ? { value: servers } : { problem: wrong };
      } catch (error) {
        if (!ClusterError.is(error)) throw error;
        return { problem: error.message };
      }
    },
  });
}

function countProblem({ min, max }: ServersQuestion, { length }: readonly NamedServer[]): string | undefined {
  if (length >= min && length <= max) return undefined;
  return max === 1
    ? 'Enter exactly one server.'
    : `A cluster needs ${min} to ${max} servers, not ${length}. Separate them with commas.`;
}
