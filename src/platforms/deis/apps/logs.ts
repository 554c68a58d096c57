import type { LogFollower } from '../../../core/ports/apps';
import type { Run } from '../../../core/ports/step';
import { parseLog } from '../clients/controller';
import { withController } from './withController';

export const readLogs = async (run: Run, app: string, lines: number): Promise<string> =>
  parseLog(await withController(run, (controller) => controller.readLogs(app, lines)));

/** The controller can't follow a log, so its last lines are read at each call. */
export function followLogs(app: string, lines: number): LogFollower {
  let shown: readonly string[] = [];
  return async (run, write) => {
    const now = (await readLogs(run, app, lines)).split('\n').filter((line) => line !== '');
    write(newLines(shown, now));
    shown = now;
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
