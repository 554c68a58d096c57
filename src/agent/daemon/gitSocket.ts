import { once } from 'node:events';
import { chmod, rm } from 'node:fs/promises';
import * as v from 'valibot';
import { GIT_USER } from '../../protocol';
import type { Agent } from '../apps/agent';
import { serveGitKeys } from '../git/keys';
import { handlePush } from '../git/pushes';
import { beingUpdated, PushRequest } from '../git/requests';
import { GIT_SOCKET, SILENT_MINUTES } from '../git/sshd';
import type { Stream } from '../stream';
import { mustRun } from '../system/program';
import { MINUTE, SECOND, repeat, type Changes } from '../system/timing';
import { TerminalRequest } from '../terminal/request';
import { createTerminal } from '../terminal/serve';
import { parseInput } from './requests';
import { createLineServer } from './socketServer';
import { describeLiveApps } from './status';

/** Serves the git user, who may only push and run the terminal's commands. */
export function createGitHandler(agent: Agent): (stream: Stream, line: string) => Promise<unknown> {
  const handleCommand = createTerminal(agent, describeLiveApps);
  return async (stream, line) => {
    const request = parseInput(v.pipe(v.string(), v.parseJson()), line);
    if (v.is(v.object({ command: v.string() }), request))
      return await handleCommand(stream, parseInput(TerminalRequest, request));
    // A hook of 0.10.0 or earlier names no operation. It may still be packing its commit when the new agent starts.
    if (v.is(v.object({ fingerprint: v.string(), operation: v.optional(v.never()) }), request)) throw beingUpdated();
    return await handlePush(agent, stream, parseInput(PushRequest, request));
  };
}

async function openSocket(agent: Agent): Promise<void> {
  // sshd runs its command by the user's shell. The user has no password and no key for the node's own sshd.
  await mustRun(['systemd-sysusers', '--inline', `u ${GIT_USER} - "git push" / /bin/sh`]);
  const server = createLineServer(createGitHandler(agent));
  // A command may end before its input does. If the socket closed then, a session that still sends would lose the output that it has not read.
  server.keepAliveTimeout = SILENT_MINUTES * MINUTE;
  await rm(GIT_SOCKET, { force: true });
  await once(server.listen(GIT_SOCKET), 'listening');
  await chmod(GIT_SOCKET, 0o600);
  await mustRun(['chown', `${GIT_USER}:`, GIT_SOCKET]);
}

/** The git user's own socket, and its sshd. A failure here leaves the rest of the agent running. */
export function serveGit(agent: Agent, hints: Changes): void {
  const serveKeys = serveGitKeys(agent);
  let isOpen = false;
  const work = async (): Promise<void> => {
    if (!isOpen) await openSocket(agent);
    isOpen = true;
    await serveKeys();
  };
  repeat('git', 2 * SECOND, work, hints);
}
