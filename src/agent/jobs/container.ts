/** The container of one run. It does not depend on the agent's process, and it stays after its end, because it holds the log. */
import { constants, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import * as v from 'valibot';
import { JOB_HOURS, JOB_STOP_SECONDS, KEPT_RUNS } from '../../core/defaults/jobs';
import { withDatabase } from '../apps/variables/databaseVariables';
import { withFolder } from '../apps/containers/folderMount';
import { createContainer } from '../apps/containers/oneOff';
import { procfileCommand } from '../apps/containers/serviceSpec';
import type { ClusterView } from '../cluster/clusterView';
import { settingsOf, type AppRecord } from '../cluster/appRecord';
import { readRelease } from '../cluster/releaseRecord';
import { isUnderstood } from '../cluster/state';
import { ignoreMissing, readDocker, callDocker } from '../docker/api';
import { BUSYBOX, LABEL, listContainers, removeContainer, SIGNAL_GROUP } from '../docker/containers';
import { readIfPresent, RUN_FOLDER } from '../system/files';
import { MINUTE, SECOND } from '../system/timing';
import { LEASE_MS, type Run } from './decisions';
import type { AppJob } from './definitions/describeJobs';
import { fallBackTo } from '../system/unexpected';

/** A file for each run, with the uptime at which its lease ends. The folder is in memory, so a reboot empties it. */
const LEASES = `${RUN_FOLDER}/leases`;
const UPTIME = '/proc/uptime';
const KEPT_SECONDS = 35 * 86_400;
/** The exit code of a run that was stopped from outside. Its command may well exit with 0 before its work is done. */
const STOPPED = 213;

/** The container watches its own lease, so it also ends in time if the agent or Docker hangs. The end of this shell ends the container. */
const WRAPPER = `leased() ( read -r up _ < /.deis/uptime && read -r end < /.deis/lease && [ "\${up%.*}" -lt "$end" ] )
leased || exit ${STOPPED}
(
  trap '' TERM; trap 'kill -9 $$' EXIT
  while leased; do ${BUSYBOX} sleep 2; done
  ${BUSYBOX} timeout -s KILL 2 ${BUSYBOX} echo '[deis] The job is stopped, because its node has lost contact with the cluster.'
) &
trap 'echo "[deis] The job was stopped."; exit ${STOPPED}' INT QUIT TERM
echo '[deis] The job has started.'
"$@"
code=$?
echo "[deis] The job exited with code $code."
exit $code`;

const nameOf = (runId: string): string => `deis-cron-${runId}`;

export const readUptime = async (): Promise<number> => Number.parseInt(await readFile(UPTIME, 'utf8'), 10);
export const timeLimitFrom = (uptime: number): number => uptime + JOB_HOURS * 3_600;

/** `uptime` must be from before the write to Swarm. The file is never truncated, because the container may read it at any time. */
export async function extendLease(runId: string, uptime: number): Promise<void> {
  await mkdir(LEASES, { recursive: true, mode: 0o700 });
  const flag = constants.O_WRONLY | constants.O_CREAT;
  await writeFile(`${LEASES}/${runId}`, `${uptime + LEASE_MS / SECOND}\n`, { flag, mode: 0o644 });
}

export const readLeaseLeftMs = async (runId: string): Promise<number> =>
  (Number((await readIfPresent(`${LEASES}/${runId}`)) ?? 0) - (await readUptime())) * SECOND;

export async function createRun(runId: string, app: AppRecord, job: AppJob, dueAt: number | undefined): Promise<void> {
  const [release] = app.releases;
  const data = withDatabase(app, await readRelease(release));
  const procfile = new Map(Object.entries({ ...data.build?.commands, release: data.build?.releaseCommand }));
  await extendLease(runId, 0);
  await createContainer(withFolder(app, data), {
    name: nameOf(runId),
    entrypoint: [
      BUSYBOX,
      'sh',
      '-c',
      WRAPPER,
      'job',
      ...procfileCommand(procfile.get(job.command) ?? job.command, 'exit'),
    ],
    env: [SIGNAL_GROUP, ...(dueAt === undefined ? [] : [`DEIS_DUE_AT=${new Date(dueAt).toISOString()}`])],
    labels: {
      [LABEL.version]: `${release?.version ?? 0}`,
      [LABEL.job]: job.id,
      [LABEL.jobName]: job.name,
      [LABEL.run]: runId,
    },
    hostConfig: {
      Binds: [`${LEASES}/${runId}:/.deis/lease:ro`, `${UPTIME}:/.deis/uptime`],
      Memory: (settingsOf(app).memoryMb ?? 0) * 2 ** 20,
      LogConfig: { Type: 'local', Config: { 'max-size': '1m', 'max-file': '2' } },
    },
  });
}

export const startRun = (runId: string): Promise<void> =>
  callDocker(`/containers/${nameOf(runId)}/start`, { idleMs: MINUTE });

export const removeRun = (runId: string): Promise<void> => removeContainer(nameOf(runId));

const Inspected = v.object({ State: v.object({ Status: v.string(), Running: v.boolean(), ExitCode: v.number() }) });

/** Undefined while the run goes on. A run that has reached its time limit is stopped. */
export async function checkRun({ id, stopAtUptime }: Run): Promise<{ outcome: string; exitCode?: number } | undefined> {
  const path = `/containers/${nameOf(id)}`;
  const state = (await readDocker(Inspected, `${path}/json`).catch(ignoreMissing))?.State;
  // The disk guard removes a container that fills the disk.
  if (state === undefined) return { outcome: 'failed' };
  if (state.Running) {
    if ((await readUptime()) < stopAtUptime) return undefined;
    await callDocker(`${path}/stop`, { query: { signal: 'SIGTERM', t: JOB_STOP_SECONDS }, idleMs: MINUTE });
    return { outcome: 'timedOut' };
  }
  const exitCode = state.ExitCode;
  if (state.Status === 'created' && exitCode === 0) {
    // A request to start it may still be waiting in Docker.
    await removeRun(id);
    return { outcome: 'interrupted' };
  }
  if (exitCode === STOPPED || (exitCode > 128 && (await readLeaseLeftMs(id)) <= 0)) return { outcome: 'interrupted' };
  return { outcome: exitCode === 0 ? 'succeeded' : 'failed', exitCode };
}

/** Removes old runs, and all runs of jobs that no longer exist. `starting` has the ids of the runs that this agent is preparing. */
export async function removeOldRuns(view: ClusterView, starting: ReadonlySet<string>): Promise<void> {
  const leases = (await readdir(LEASES).catch(fallBackTo([]))).filter((id) => !starting.has(id));
  const runs = (await listContainers([LABEL.job], { all: true })).sort((a, b) => b.Created - a.Created);
  const { state } = view.known;
  if (!isUnderstood(state)) return;
  for (const run of runs) {
    const { [LABEL.job]: jobId, [LABEL.run]: runId = '' } = run.Labels;
    const record = state.cron?.find(({ id }) => id === jobId);
    if (starting.has(runId) || record?.run?.id === runId) continue;
    // Containers that never started are counted separately, so that they don't push out the logs of real runs.
    const newer = runs.filter(({ Labels, State }) => Labels[LABEL.job] === jobId && State === run.State).indexOf(run);
    const isOld = newer >= KEPT_RUNS || Date.now() / SECOND - run.Created > KEPT_SECONDS;
    if (record === undefined || (isOld && run.State !== 'running')) await removeContainer(run.Id);
  }
  for (const id of leases) if (!runs.some(({ Labels }) => Labels[LABEL.run] === id)) await rm(`${LEASES}/${id}`);
}
