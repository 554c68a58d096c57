import { Readable } from 'node:stream';
import { UNDO_HOURS } from '../../core/defaults/restore';
import { databaseIdOf } from '../../core/model/data/databaseNames';
import { refuseAhead } from '../apps/changes/gate';
import { GATE_NEED } from '../../protocol/gate';
import { AgentError } from '../errors';
import type { PipedRestore } from '../restore/database/fromPipe';
import { askPrimary, requireDatabase } from './database';
import { keptInLog } from './keepInLog';
import type { Operation } from './operation';
import type { RequestOf, TerminalResult } from './request';

const refusal = (message: string): AgentError => new AgentError('invalidInput', message);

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

export async function restoreAppDatabase(
  operation: Operation,
  request: RequestOf<'pg:restore'>,
): Promise<TerminalResult> {
  const { agent, app, stream } = operation;
  const { name = '', allowMissing } = request;
  const { consent } = stream;
  const id = databaseIdOf(app.name, name);
  const database = name === '' ? `the database of ${app.name}` : `the database ${name} of ${app.name}`;
  requireDatabase(operation, 'pg:restore', name);
  if (consent?.isForced !== true)
    throw refusal(
      `pg:restore replaces all data in ${database}. Nothing was changed. If that is intended, repeat the command with --force.`,
    );
  // The program that makes the dump need not begin.
  await refuseAhead(agent, stream, [{ what: 'restore', old: app, app, restore: { database: id, isUndo: false } }]);
  return await keptInLog(operation, `pg:restore ${name}`.trim(), async () => {
    stream.send({ event: 'step', step: 'upload', text: 'Reading the dump from standard input' });
    await askPrimary(operation, {
      command: 'pg:restore',
      version: GATE_NEED.version,
      path: '/restore',
      query: { app: id, allowMissing, consent } satisfies PipedRestore,
      body: await awaitDump(stream.body),
      afterSilence: 'so the app has either all of the old data or all of the new. Check which, then try again.',
    });
    return {
      lines: [`Restored ${database}. For ${UNDO_HOURS} hours, Restore Database in VS Code can undo this.`],
    };
  });
}
