import { JOB_HOURS } from '../../core/defaults/jobs';
import type { App } from '../../core/model/cluster/apps';
import { formatAge, formatDuration } from '../../core/model/format';
import { describeResult, formatUtc, stateOfJob, type ScheduledJob } from '../../core/model/apps/jobs';
import { pausesWork } from '../../core/model/apps/modes';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { UnitHealth } from '../../core/model/cluster/units';
import { appTarget } from '../target';
import { count } from '../words';
import { groupIcon, PROBLEM_ICON, STEP_ICONS, UNIT_ICONS } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';

const ICONS = {
  'not run yet': STEP_ICONS.pending,
  running: STEP_ICONS.running,
  succeeded: STEP_ICONS.done,
  failed: STEP_ICONS.failed,
  missed: PROBLEM_ICON,
};

const troublesOf = ({ jobs = [] }: App): string[] =>
  ['failed', 'missed'].filter((state) => jobs.some((job) => stateOfJob(job) === state));

/** For the row of the app, which is usually collapsed. */
export const describeJobTrouble = (app: App): string[] =>
  troublesOf(app)
    .slice(0, 1)
    .map((state) => `job ${state}`);
export const healthsOfJobs = (app: App): UnitHealth[] => troublesOf(app).map(() => 'starting');

function describeNext({ nextAt }: ScheduledJob): string {
  if (nextAt === undefined) return 'paused';
  // Seconds would redraw the row at every check.
  const ms = nextAt - Date.now();
  return `next in ${ms < 90_000 ? '1 min' : formatAge(ms)}`;
}

function explainPause({ isPaused, modes }: App): string {
  if (isPaused === true) return 'paused after a restore';
  return pausesWork(modes) ? 'paused in App Settings' : 'paused by "maintenance" in app.json';
}

function jobRow(cluster: ClusterSnapshot, owner: App, job: ScheduledJob): Row {
  const app = owner.id;
  const { name, command, schedules, nextAt, runningSince, last, missed } = job;
  const state = stateOfJob(job);
  const states = new Set([...(runningSince === undefined ? [] : ['running']), state]);
  const isKnown = !['noQuorum', 'unreachable', 'unknown'].includes(cluster.state);
  return new Row({
    id: `${cluster.id}/app/${app}/job/${name}`,
    label: name,
    // A narrow sidebar cuts off the end. The next run comes first, because the icon shows the result too.
    description: [...(isKnown ? [describeNext(job), ...states] : ['unknown']), command].join(' · '),
    icon: isKnown ? ICONS[state] : UNIT_ICONS.stale,
    context: 'appJob',
    target: appTarget(cluster, { name: app, job: name }),
    tooltip: tooltip(
      command,
      [
        ['Schedule', schedules.join('; ') || explainPause(owner)],
        ['Next run', nextAt === undefined ? undefined : formatUtc(nextAt)],
        ['Running since', runningSince === undefined ? undefined : formatUtc(runningSince)],
        [
          'Last run',
          last && `${formatUtc(last.startedAt)}, for ${formatDuration(Math.max(0, last.endedAt - last.startedAt))}`,
        ],
        ['Missed', missed && `${count(missed.count, 'run')}, most recently ${formatUtc(missed.lastAt)}`],
        ['Time limit', `${JOB_HOURS} hours`],
      ],
      last && `The last run ${describeResult(last)}. Its output is in the app's log.`,
      missed && 'A run is missed if the previous run has not finished, or if no node can start it in time.',
    ),
    screenReaderText: 'Scheduled job',
  });
}

export function jobRows(cluster: ClusterSnapshot, app: App): Row[] {
  const { id, jobs = [] } = app;
  if (jobs.length === 0) return [];
  return [
    new Row({
      id: `${cluster.id}/app/${id}/jobs`,
      label: 'Scheduled jobs',
      description: `${jobs.length}`,
      icon: groupIcon('calendar', healthsOfJobs(app)[0]),
      tooltip: 'The "cron" list of app.json. The cluster runs these jobs even when VS Code is closed.',
      isExpanded: true,
      children: () => jobs.map((job) => jobRow(cluster, app, job)),
    }),
  ];
}
