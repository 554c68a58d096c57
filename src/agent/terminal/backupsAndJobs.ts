/** What `info` shows of the work that the cluster does for an app by itself. */
import { describeResult, stateOfJob } from '../../core/model/apps/jobs';
import { describeRestoreTest, findBackupTrouble, type DatabaseBackups } from '../../core/model/data/backups';
import { databaseIdOf } from '../../core/model/data/databaseNames';
import type { App } from '../../protocol';
import type { AppRecord } from '../cluster/appRecord';
import { urlsOf } from '../cluster/databaseLinks';
import type { State } from '../cluster/state';

export const timeOf = (at: number): string => new Date(at).toISOString().replace(/\.\d+/, '');
const timeOrNull = (at: number | undefined): string | null => (at === undefined ? null : timeOf(at));

/** `json` has an entry for each database, and is null if the cluster takes no backups. */
export function showBackups({ backups }: State, app: AppRecord) {
  if (backups === undefined) return { json: null, lines: [] };
  const databases = [...urlsOf(app).keys()].map((name) => {
    const id = databaseIdOf(app.name, name);
    return { ...backups.databases?.find((each) => each.app === id), id };
  });
  const describeLast = (what: string, { lastAt, problem }: Pick<DatabaseBackups, 'lastAt' | 'problem'>): string => {
    const isOverdue = lastAt !== undefined && findBackupTrouble({ lastAt }, Date.now()) !== undefined;
    const last = lastAt === undefined ? 'none yet' : `${timeOf(lastAt)}${isOverdue ? ', overdue' : ''}`;
    return `${what}: ${last}${problem === undefined ? '' : `. ${problem}`}`;
  };
  return {
    json: {
      appAt: timeOrNull(backups.apps?.lastAt),
      databases: databases.map(({ id, lastAt, problem, restoreTest: test }) => ({
        name: id,
        lastAt: timeOrNull(lastAt),
        problem: problem ?? null,
        test: test === undefined ? null : { outcome: test.outcome, testedAt: timeOf(test.testedAt) },
      })),
    },
    lines: [
      ...(backups.apps === undefined ? [] : [describeLast('Apps', { lastAt: backups.apps.lastAt })]),
      ...databases.flatMap(({ id, restoreTest: test, ...last }) => [
        describeLast(`Database ${id}`, last),
        test === undefined
          ? '  Not tested yet.'
          : `  Tested ${timeOf(test.testedAt)}. ${describeRestoreTest({ ...test, app: id })}`,
      ]),
    ],
  };
}

export function showJobs({ jobs = [] }: App) {
  const json = jobs.map((job) => ({
    name: job.name,
    command: job.command,
    schedules: job.schedules,
    state: stateOfJob(job),
    lastAt: timeOrNull(job.last?.startedAt),
    nextAt: timeOrNull(job.nextAt),
  }));
  const lines = jobs.flatMap((job) => {
    const { name, command, schedules, last, nextAt } = job;
    const state = stateOfJob(job);
    const isOver = last !== undefined && ['succeeded', 'failed'].includes(state);
    const result = isOver ? `${describeResult(last)} at ${timeOf(last.endedAt)}` : state;
    const next = nextAt === undefined ? 'paused' : `${schedules.join('; ')}, next at ${timeOf(nextAt)}`;
    return [`${name}: ${command}`, `  ${next}, ${result}`];
  });
  return { json, lines };
}
