import { randomUUID } from 'node:crypto';
import { JOB_HOURS } from '../../../core/defaults/jobs';
import { invalidInput, notFound, timedOut } from '../../../core/model/errors';
import { joinNames } from '../../../core/model/format';
import { SILENCE_MS, waitForValue } from '../../../core/steps/poll';
import type { ScheduledJobs } from '../../../core/ports/apps';
import { callCluster } from '../client';
import { readApp } from '../apps/agentApps';

export const swarmJobs: ScheduledJobs = {
  async runJob(run, app, name, onAccepted) {
    const { jobs = [] } = await readApp(run, app);
    const job = jobs.find((each) => each.name === name);
    if (job === undefined) {
      const names = joinNames(jobs.map((each) => each.name));
      const advice = names === '' ? 'Add it to app.json, then deploy.' : `Its jobs: ${names}.`;
      throw invalidInput(`${app} has no such scheduled job. ${advice}`);
    }
    const input = { app, name, requestId: randomUUID() };
    await callCluster(run, 'requestRun', input);
    onAccepted();

    const readResult = async () => {
      const { apps, isCurrent } = await callCluster(run, 'apps', {});
      if (!isCurrent) return undefined;
      const current = apps.find((each) => each.name === app)?.jobs?.find(({ command }) => command === job.command);
      if (current === undefined) throw notFound(`${name} of ${app} was removed before it finished.`);
      if (current.last?.startedAt !== job.last?.startedAt) return current.last;
      if (current.runningSince !== undefined) return undefined;
      throw timedOut(`No node could start ${name} of ${app}. Check the nodes' disks, or run Repair Cluster.`);
    };
    return await waitForValue(run, readResult, {
      timeoutMs: (JOB_HOURS + 1) * 3_600_000,
      maxSilenceMs: SILENCE_MS,
      message: `The result of ${name} is unknown. Run Show App Logs.`,
    });
  },
};
