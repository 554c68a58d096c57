/** Decides whether a key may run a command, and for how long. */
import { joinNames } from '../../core/model/format';
import type { App } from '../../protocol';
import type { Agent } from '../apps/agent';
import type { GitRecord } from '../cluster/gitRecord';
import type { State } from '../cluster/state';
import { requireFloor } from '../cluster/versions';
import { AgentError } from '../errors';
import { nameOfKey, readCurrentState } from '../git/currentKey';
import { withAdvice } from '../git/pushAdvice';
import { TERMINAL_LIMITS } from '../git/sshd';
import { TerminalAdvice } from '../git/terminalAdvice';
import type { Stream } from '../stream';
import { MINUTE, now, SECOND, sleep } from '../system/timing';
import { addAppDomain, removeAppDomain, restartApp, rollBackApp, scaleApp, setValues, unsetValues } from './changes';
import { dumpAppDatabase } from './dump';
import { exportValues } from './exportValues';
import { printLogs } from './logs';
import { changeModes } from './modes';
import { suggest } from './parse';
import type { Operation } from './operation';
import { openConsole, openPsql } from './prompts';
import type { TerminalRequest, TerminalResult } from './request';
import { restoreAppDatabase } from './restore';
import { runInApp } from './run';
import { listApps, listReleases, showInfo } from './views';

/** As in the window, logs and data can be read while a node has an old agent. */
const READING: readonly TerminalRequest['command'][] = ['info', 'releases', 'logs', 'pg:dump', 'config:export'];
/** These may stay open for long, and so may `logs --follow`. */
const LONG: readonly TerminalRequest['command'][] = ['run', 'console', 'pg:psql', 'pg:dump', 'pg:restore'];

/** @throws AgentError */
function findOperatorKey(git: GitRecord | undefined, fingerprint: string): GitRecord['keys'][number] {
  const key = git?.keys.find((each) => each.fingerprint === fingerprint);
  if (key?.mayOperate === true) return key;
  throw new AgentError(
    'invalidInput',
    key === undefined
      ? 'Your key was removed from the cluster. Run Add Git Key in VS Code to add it again.'
      : `This key can only push, and may not operate apps. To allow that, right-click it under the cluster's Security row in VS Code, and choose Change Git Key Permission.`,
  );
}

function findApp<T extends { readonly name: string }>(apps: readonly T[], given: string | undefined): T {
  const names = apps.map(({ name }) => name);
  const found = apps.find(({ name }) => name === given || (given === undefined && apps.length === 1));
  if (found !== undefined) return found;
  if (apps.length === 0)
    throw new AgentError('notFound', 'The cluster has no apps. Run Deploy This Folder in VS Code.');
  throw new AgentError(
    'notFound',
    given === undefined
      ? `The cluster has several apps, so put -a APP right after the command's name. Its apps: ${joinNames(names)}.`
      : `There is no app named ${given}.${suggest(given, names)} Run "deis apps" to list them all.`,
  );
}

function operate(
  operation: Operation,
  live: App,
  request: Exclude<TerminalRequest, { command: 'apps' }>,
): Promise<TerminalResult> {
  switch (request.command) {
    case 'info':
      return showInfo(operation, live, request);
    case 'releases':
      return Promise.resolve(listReleases(live, request));
    case 'logs':
      return printLogs(operation, request);
    case 'rollback':
      return rollBackApp(operation, request);
    case 'ps:scale':
      return scaleApp(operation, request);
    case 'ps:restart':
      return restartApp(operation, request);
    case 'config:set':
      return setValues(operation, request);
    case 'config:unset':
      return unsetValues(operation, request);
    case 'config:export':
      return exportValues(operation);
    case 'domains:add':
      return addAppDomain(operation, request);
    case 'domains:remove':
      return removeAppDomain(operation, request);
    case 'password:on':
    case 'password:off':
    case 'jobs:on':
    case 'jobs:off':
    case 'maintenance:on':
    case 'maintenance:off':
      return changeModes(operation, request);
    case 'run':
      return runInApp(operation, request);
    case 'pg:dump':
      return dumpAppDatabase(operation, request);
    case 'pg:restore':
      return restoreAppDatabase(operation, request);
    case 'pg:psql':
      return openPsql(operation, request);
    case 'console':
      return openConsole(operation, request);
  }
}

/** A connection outlives its key. Rejects when the key has lost its right, or when the time is up. */
async function watchSession({ view }: Agent, checked: State, fingerprint: string, signal: AbortSignal): Promise<never> {
  const end = now() + TERMINAL_LIMITS.minutes * MINUTE;
  while (now() < end) {
    signal.throwIfAborted();
    await sleep(SECOND / 2);
    const { git } = view.known.state;
    // What this node knows may be older than the records that were just read.
    if ((git?.revision ?? 0) > (checked.git?.revision ?? 0)) findOperatorKey(git, fingerprint);
  }
  throw new AgentError(
    'interrupted',
    `The command was ended after ${TERMINAL_LIMITS.minutes} minutes, which is the limit. Start it again, or give long work to a worker.`,
  );
}

/** It does not wait for work that can't be cancelled, such as a release command. */
async function untilEnded(operation: Operation, work: (stream: Stream) => Promise<TerminalResult>) {
  const { agent, stream, state, fingerprint } = operation;
  const ended = new AbortController();
  const end = (): void => ended.abort();
  stream.signal.throwIfAborted();
  stream.signal.addEventListener('abort', end);
  try {
    const { signal } = ended;
    return await Promise.race([watchSession(agent, state, fingerprint, signal), work({ ...stream, signal })]);
  } finally {
    stream.signal.removeEventListener('abort', end);
    end();
  }
}

/** Returns the handler of this node's commands. `git/session.sh` limits their number, before each takes the memory of a process. */
export function createTerminal(
  agent: Agent,
  describeApps: (agent: Agent, state: State) => App[],
): (stream: Stream, request: TerminalRequest) => Promise<TerminalResult> {
  let longCommands = 0;
  return async (client, request) => {
    const state = await readCurrentState(agent, client);
    const key = findOperatorKey(state.git, request.fingerprint);
    const apps = describeApps(agent, state);
    if (request.command === 'apps') return listApps(state, apps, request);
    const app = findApp(state.apps, request.app);
    const live = findApp(apps, app.name);
    const isLong = LONG.includes(request.command) || (request.command === 'logs' && request.follow);
    // One session stays free, so that these can't keep out a rollback.
    if (isLong && longCommands >= TERMINAL_LIMITS.sessions - 1)
      throw new AgentError(
        'busy',
        `This node already serves ${longCommands} commands that stay open, such as "run", "console" and "logs --follow", which is its limit. End one of them, or use another node.`,
      );
    const advice = new TerminalAdvice(app.name);
    const stream = { ...advice.addToWarnings(client), by: nameOfKey(key) };
    const operation = { agent, stream, state, app, fingerprint: key.fingerprint };
    longCommands += Number(isLong);
    try {
      if (!READING.includes(request.command)) requireFloor(agent, request.command);
      return await untilEnded(operation, (limited) => operate({ ...operation, stream: limited }, live, request));
    } catch (error) {
      throw advice.addToError(withAdvice(error, state, app));
    } finally {
      longCommands -= Number(isLong);
    }
  };
}
