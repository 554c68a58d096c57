import { ClusterError } from '../../../core/model/errors';
import type { LogFollower } from '../../../core/ports/apps';
import type { Run } from '../../../core/ports/step';
import { parseLog } from '../clients/controller';
import { readJournals } from '../units/nodeCopies';
import { withController } from './withController';

const FROM_JOURNALS =
  "etcd has no quorum, so the following lines are from the journals of the app's processes on the nodes that answer.";

async function read(run: Run, app: string, lines: number): Promise<{ text: string; isFromJournals: boolean }> {
  try {
    const text = parseLog(await withController(run, (controller) => controller.readLogs(app, lines)));
    return { text, isFromJournals: false };
  } catch (error) {
    const text = ClusterError.is(error, 'quorumLost') ? await readJournals(run, app, lines) : undefined;
    if (text === undefined) throw error;
    return { text, isFromJournals: true };
  }
}

export const readLogs = async (run: Run, app: string, lines: number): Promise<string> =>
  (await read(run, app, lines)).text;

/** The controller can't follow a log, so its last lines are read at each call. */
export function followLogs(app: string, lines: number): LogFollower {
  const shown = new Map<boolean, readonly string[]>();
  let wasFromJournals = false;
  return async (run, write) => {
    const { text, isFromJournals } = await read(run, app, lines);
    const now = text.split('\n').filter((line) => line !== '');
    const note = isFromJournals && !wasFromJournals ? [FROM_JOURNALS] : [];
    write([...note, ...newLines(shown.get(isFromJournals) ?? [], now)]);
    shown.set(isFromJournals, now);
    wasFromJournals = isFromJournals;
  };
}

/** `before` and `now` are the last lines of a log, read one after the other. Returns the lines that `now` adds. */
export function newLines(before: readonly string[], now: readonly string[]): readonly string[] {
  for (let start = 0; start < before.length; start++) {
    const common = before.length - start;
    if (common <= now.length && before.slice(start).every((line, i) => line === now[i])) return now.slice(common);
  }
  return now;
}
