import { Readable } from 'node:stream';
import { runningScale } from '../../core/model/apps/modes';
import { databaseIdOf } from '../../core/model/data/databaseNames';
import { UNDO_HOURS } from '../../core/model/data/restore';
import { readReported } from '../cluster/peers';
import { AgentError } from '../errors';
import { describeJobs } from '../jobs/definitions/describeJobs';
import type { PipedRestore } from '../restore/database/fromPipe';
import { askPrimary, requireDatabase } from './database';
import { keptInLog } from './keepInLog';
import type { Operation } from './operation';
import type { RequestOf, TerminalResult } from './request';

const refusal = (message: string): AgentError => new AgentError('invalidInput', message);

/** A staging copy would otherwise work through production's rows, and send its mail. */
function requirePaused({ agent, state, app }: Operation): void {
  const jobs = describeJobs(state, app, Date.now());
  const hasJobs = jobs.some(({ schedules }) => schedules.length > 0);
  const hasWorkers = Object.entries(runningScale(app.scale, app.modes)).some(
    ([type, count]) => type !== 'web' && count > 0,
  );
  const running = [...(hasJobs ? ['scheduled jobs'] : []), ...(hasWorkers ? ['workers'] : [])];
  if (running.length > 0)
    throw refusal(
      `${app.name} has ${running.join(' and ')} that would act on the restored rows, so nothing was changed. Pause them with "deis jobs:off -a ${app.name}", or add --keep-running.`,
    );
  const { containers } = readReported(agent.peers);
  const isWorking = containers.some((each) => each.app === app.name && each.type !== 'web');
  if (isWorking || jobs.some(({ runningSince }) => runningSince !== undefined))
    throw refusal(
      `A worker or a scheduled job of ${app.name} still runs, and would act on the restored rows, so nothing was changed. Wait until "deis info -a ${app.name}" shows that it has ended, or add --keep-running.`,
    );
}

/** The app is not locked before the dump begins, because the program that makes it may first wait for its turn, or fail. */
async function awaitDump(body: AsyncIterable<Buffer>): Promise<Readable> {
  const rest = body[Symbol.asyncIterator]();
  let first = await rest.next();
  while (first.done !== true && first.value.length === 0) first = await rest.next();
  if (first.done === true)
    throw refusal('The input is empty, so nothing was changed. Write: deis pg:restore -a APP --force < app.dump');
  async function* whole(start: Buffer): AsyncGenerator<Buffer> {
    yield start;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return Readable.from(whole(first.value), { objectMode: false });
}

export function restoreAppDatabase(operation: Operation, request: RequestOf<'pg:restore'>): Promise<TerminalResult> {
  const { app, stream } = operation;
  const { name = '', force, allowMissing, keepRunning } = request;
  const database = name === '' ? `the database of ${app.name}` : `the database ${name} of ${app.name}`;
  requireDatabase(operation, 'pg:restore', name);
  if (!force)
    throw refusal(
      `pg:restore replaces all data in ${database}. Nothing was changed. If that is intended, repeat the command with --force.`,
    );
  if (!keepRunning) requirePaused(operation);
  return keptInLog(operation, `pg:restore ${name}`.trim(), async () => {
    stream.send({ event: 'step', step: 'upload', text: 'Reading the dump from standard input' });
    await askPrimary(operation, {
      command: 'pg:restore',
      version: 10,
      path: '/restore',
      query: { app: databaseIdOf(app.name, name), allowMissing } satisfies PipedRestore,
      body: await awaitDump(stream.body),
      afterSilence: 'so the app has either all of the old data or all of the new. Check which, then try again.',
    });
    return {
      lines: [`Restored ${database}. For ${UNDO_HOURS} hours, Restore Database in VS Code can undo this.`],
    };
  });
}
