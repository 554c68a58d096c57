/** The commands for a password, paused work and maintenance. */
import { MODE_LIMITS } from '../../core/defaults/modes';
import {
  describeMaintenance,
  describePassword,
  describeWork,
  exceptBelow,
  PAGE_TOO_LARGE,
  pageProblem,
  type ModeChanges,
} from '../../core/model/apps/modes';
import { joinNames } from '../../core/model/format';
import type { App } from '../../protocol';
import { setModes } from '../modes/setModes';
import { AgentError } from '../errors';
import { keptInLog } from './keepInLog';
import type { Operation } from './operation';
import { readInput } from './readInput';
import type { RequestOf, TerminalResult } from './request';

type ModeRequest = RequestOf<`${'password' | 'jobs' | 'maintenance'}:${'on' | 'off'}`>;

async function readPage({ stream }: Operation): Promise<string> {
  stream.send({ event: 'step', step: 'upload', text: 'Reading the page from standard input' });
  // A file from PowerShell has two bytes for each character.
  const page = await readInput(stream, {
    bytes: 2 * MODE_LIMITS.pageBytes + 2,
    tooLarge: PAGE_TOO_LARGE,
    usage: 'deis maintenance:on -a APP --page < closed.html',
  });
  const problem = pageProblem(page);
  if (problem !== undefined) throw new AgentError('invalidInput', `${problem} Nothing was changed.`);
  return page;
}

async function changesOf(operation: Operation, request: ModeRequest): Promise<ModeChanges> {
  switch (request.command) {
    case 'password:on':
      return { password: 'new', openPaths: request.open };
    case 'password:off':
      return { password: 'off' };
    case 'jobs:on':
      return { areJobsOff: false };
    case 'jobs:off':
      return { areJobsOff: true };
    case 'maintenance:on':
      return { isClosed: true, page: request.hasPage ? await readPage(operation) : undefined };
    case 'maintenance:off':
      return { isClosed: false };
  }
}

/** Only the password or the links go to stdout, so that a script can keep them. */
export async function changeModes(operation: Operation, request: ModeRequest): Promise<TerminalResult> {
  const { agent, stream, app } = operation;
  const changes = await changesOf(operation, request);
  const note = (text: string): void => stream.send({ event: 'output', text });
  return await keptInLog(operation, request.command, async () => {
    const { apps, password = '', links, warnings } = await setModes(agent, stream, { app: app.name, ...changes });
    for (const text of warnings) stream.send({ event: 'warning', text });
    const site = joinNames(apps, Infinity);
    switch (request.command) {
      case 'password:on':
        if (app.modes?.password !== undefined) note('The earlier password and its open paths no longer apply.');
        note(
          `Visitors of ${site} need this password, with any user name${exceptBelow(request.open)}. It is shown only now:`,
        );
        return { lines: [password] };
      case 'password:off':
        return { lines: [`Removed the password of ${site}.`] };
      case 'jobs:on':
        return { lines: [`Turned the scheduled jobs and workers of ${site} on.`] };
      case 'jobs:off':
        return { lines: [`Paused the scheduled jobs and workers of ${site}.`] };
      case 'maintenance:on':
        note(
          `Closed ${site}, and paused the jobs and workers.${links.length > 0 ? ' To get in, open the link of each address that you use:' : ''}`,
        );
        return { lines: links.map(({ url }) => url) };
      case 'maintenance:off':
        return { lines: [`Ended the maintenance of ${site}.`] };
    }
  });
}

/** The lines of info. */
export const describeModes = ({ modes = {} }: App): string[] => [
  `Password: ${describePassword(modes)}`,
  `Jobs and workers: ${describeWork(modes)}`,
  `Maintenance: ${describeMaintenance(modes)}`,
];
