/** Runs the commands that `admit.ts` allows, for as long as it allows them. */
import type { App } from '../../protocol';
import type { Agent } from '../apps/agent';
import type { State } from '../cluster/state';
import { requireFloor } from '../cluster/versions';
import { AgentError, wordedFor } from '../errors';
import { nameOfKey, readCurrentState } from '../git/currentKey';
import { withAdvice } from '../git/pushAdvice';
import { TERMINAL_LIMITS } from '../git/sshd';
import { TerminalAdvice } from '../git/terminalAdvice';
import type { Stream } from '../stream';
import { MINUTE, now, SECOND, sleep } from '../system/timing';
import { admit, findApp, findOperatorKey, seenBy } from './admit';
import { restartApp, rollBackApp, scaleApp, setVariables, unsetVariables } from './changes';
import { addAppCertificate, addAppDomain, removeAppCertificate, removeAppDomain } from './domains';
import { dumpAppDatabase } from './dump';
import { exportVariables } from './exportVariables';
import { printLogs } from './logs';
import { changeModes } from './modes';
import type { Operation } from './operation';
import { openConsole, openPsql } from './prompts';
import type { TerminalRequest, TerminalResult } from './request';
import { restoreAppDatabase } from './restore';
import { runInApp } from './run';
import { listApps, listReleases, showInfo } from './views';

/** As in the editor, logs and data can be read while a node has an old agent. */
const READING: readonly TerminalRequest['command'][] = ['info', 'releases', 'logs', 'pg:dump', 'config:export'];
/** These may stay open for long, and so may `logs --follow`. */
const LONG: readonly TerminalRequest['command'][] = ['run', 'console', 'pg:psql', 'pg:dump', 'pg:restore'];

type AppRequest = Exclude<TerminalRequest, { command: 'apps' }>;

/** It must reject and never throw. Otherwise `watchSession` would lose its race unobserved, and that ends the agent. */
async function operate(operation: Operation, live: App, request: AppRequest): Promise<TerminalResult> {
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
      return setVariables(operation, request);
    case 'config:unset':
      return unsetVariables(operation, request);
    case 'config:export':
      return exportVariables(operation);
    case 'domains:add':
      return addAppDomain(operation, request);
    case 'domains:remove':
      return removeAppDomain(operation, request);
    case 'certs:add':
      return addAppCertificate(operation);
    case 'certs:remove':
      return removeAppCertificate(operation, request);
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
async function watchSession({ view }: Agent, checked: State, request: AppRequest, signal: AbortSignal): Promise<never> {
  const end = now() + TERMINAL_LIMITS.minutes * MINUTE;
  while (now() < end) {
    signal.throwIfAborted();
    await sleep(SECOND / 2);
    const { git } = view.known.state;
    // What this node knows may be older than the records that were just read.
    if ((git?.revision ?? 0) > (checked.git?.revision ?? 0)) admit({ ...checked, git }, request);
  }
  throw new AgentError(
    'interrupted',
    `The command was ended after ${TERMINAL_LIMITS.minutes} minutes, which is the limit. Start it again, or give long work to a worker.`,
  );
}

/** It does not wait for work that can't be cancelled, such as a release command. */
async function untilEnded(operation: Operation, whole: State, live: App, request: AppRequest) {
  const { agent, stream, app } = operation;
  const ended = new AbortController();
  const end = (): void => ended.abort();
  stream.signal.throwIfAborted();
  stream.signal.addEventListener('abort', end);
  try {
    const { signal } = ended;
    return await Promise.race([
      watchSession(agent, whole, { ...request, app: app.name }, signal),
      operate({ ...operation, stream: { ...stream, signal } }, live, request),
    ]);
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
    const whole = await readCurrentState(agent, client);
    const key = findOperatorKey(whole, request.fingerprint);
    const state = seenBy(key, whole);
    const apps = describeApps(agent, state);
    if (request.command === 'apps') return listApps(state, apps, request);
    const app = admit(whole, request);
    const live = findApp(apps, app.name);
    const isLong = LONG.includes(request.command) || (request.command === 'logs' && request.follow);
    // One session stays free, so that these can't keep out a rollback.
    if (isLong && longCommands >= TERMINAL_LIMITS.sessions - 1)
      throw new AgentError(
        'busy',
        `This node already serves ${longCommands} commands that stay open, such as "run", "console" and "logs --follow", which is its limit. End one of them, or use another node.`,
      );
    const advice = new TerminalAdvice(app.name);
    const consent = 'consent' in request ? request.consent : undefined;
    const stream = { ...advice.addToWarnings(client), by: nameOfKey(key), consent };
    const operation = { agent, stream, state, app, fingerprint: key.fingerprint };
    longCommands += Number(isLong);
    try {
      if (!READING.includes(request.command)) requireFloor(agent, request.command);
      return await untilEnded(operation, whole, live, request);
    } catch (error) {
      throw advice.addToError(withAdvice(wordedFor('terminal', error), state, app));
    } finally {
      longCommands -= Number(isLong);
    }
  };
}
