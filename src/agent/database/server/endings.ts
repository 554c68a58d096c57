import type { Agent } from '../../apps/agent';
import { log, MINUTE } from '../../system/timing';

const SHOWN_MS = 15 * MINUTE;
let timer: NodeJS.Timeout | undefined;

/** PostgreSQL tells the client only of an "administrator command", so the Clusters view gives the reason for a while. */
export function reportEnding({ database }: Pick<Agent, 'database'>, name: string, reason: string): void {
  database.ending = `A session of the database ${name} was ended, because ${reason}`;
  log(database.ending);
  clearTimeout(timer);
  timer = setTimeout(() => delete database.ending, SHOWN_MS).unref();
}
