/** `console` and `pg:psql`. Their output passes through as it is. */
import { createContainer, readRunData, withLogins, type Create } from '../apps/containers/oneOff';
import { runPrompt } from '../apps/containers/prompt';
import { shellCommand } from '../apps/containers/serviceSpec';
import type { TtySize } from '../apps/containers/ttyInput';
import { urlsOf } from '../cluster/databaseLinks';
import { PSQL_PROGRAM, psqlContainerFor } from '../database/apps/psqlContainer';
import { BUSYBOX } from '../docker/containers';
import { sendBytes } from '../stream';
import { requireDatabase } from './database';
import { keptInLog } from './keepInLog';
import type { Operation } from './operation';
import type { RequestOf, TerminalResult } from './request';
import { unlessStalled } from './stalledReader';

const SHELL = `command -v bash > /dev/null && exec bash; [ -x /bin/sh ] && exec /bin/sh; exec ${BUSYBOX} sh`;

async function relayPrompt(
  operation: Operation,
  create: Create,
  command: readonly string[],
  size: TtySize | undefined,
): Promise<TerminalResult> {
  const exitCode = await unlessStalled(operation, (stream) =>
    runPrompt(create, command, size, {
      signal: stream.signal,
      stdin: stream.body,
      async read(output, to) {
        for await (const bytes of output) await sendBytes(stream, to, bytes);
      },
    }),
  );
  return { lines: [], exitCode };
}

export const openConsole = (operation: Operation, { line, size }: RequestOf<'console'>): Promise<TerminalResult> =>
  keptInLog(operation, `console ${line ?? ''}`.trim(), async () => {
    const data = await readRunData(operation.app.name);
    // Ctrl+C also reaches the shell around the command. With the trap, that shell still exits with the command's code.
    const command = shellCommand(line === undefined ? SHELL : `trap exit INT; ${line}`);
    return await relayPrompt(operation, (options) => createContainer(data, options), command, size);
  });

export function openPsql(operation: Operation, { name = '', size }: RequestOf<'pg:psql'>): Promise<TerminalResult> {
  requireDatabase(operation, 'pg:psql', name);
  return keptInLog(operation, `pg:psql ${name}`.trim(), async () => {
    const url = urlsOf(await withLogins(operation.app)).get(name) ?? '';
    const options = size === undefined ? ['--set=ON_ERROR_STOP=1', '--file=-'] : ['--pset=pager=off'];
    const command = [PSQL_PROGRAM, '--no-psqlrc', '--no-password', ...options];
    return await relayPrompt(operation, psqlContainerFor(url), command, size);
  });
}
