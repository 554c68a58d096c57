import * as vscode from 'vscode';
import { hasAbility, missingAbility } from '../../core/model/cluster/abilities';
import { describeResult, type ScheduledJob } from '../../core/model/apps/jobs';
import { appCommand } from '../calls/frames';
import { choose, showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { appTarget } from '../target';
import type { FoundApp } from '../calls/findApp';

async function readJobs({ core, cluster, app }: FoundApp): Promise<readonly ScheduledJob[]> {
  if (!hasAbility(cluster, 'scheduledJobs')) throw missingAbility(cluster.software, 'scheduledJobs');
  const apps = await withProgress(`Reading the jobs of ${app}`, ({ signal }) => core.apps.list(cluster.id, signal));
  return apps.find(({ id }) => id === app)?.jobs ?? [];
}

async function askForJob(found: FoundApp): Promise<string | undefined> {
  const items = (await readJobs(found)).map(({ name, command }) => ({ label: name, description: command }));
  if (items.length > 0)
    return (
      await choose(items, { title: `Which job of ${found.app} do you want to run now?`, matchOnDescription: true })
    )?.label;
  void showInfo(`${found.app} has no scheduled jobs. Add a "cron" list to its app.json, then deploy.`);
  return undefined;
}

/** Runs a scheduled job once, and resolves with its result. */
export const runJob = appCommand({ verb: 'run a job of', allow: ['job'] }, async (found, call) => {
  const { core, cluster, app } = found;
  const name = call.by === 'apiCaller' ? call.args.string('job') : (call.target?.app?.job ?? (await askForJob(found)));
  if (name === undefined) return undefined;
  const result = await withProgress(`Running ${name} of ${app}`, (context) =>
    core.apps.runJob(cluster.id, app, name, context),
  );
  if (call.by === 'user') {
    const show = result.outcome === 'succeeded' ? showInfo : showWarning;
    void show(`The job ${name} of ${app} ${describeResult(result)}.`, 'Show App Logs').then((button) => {
      if (button !== undefined)
        void vscode.commands.executeCommand('deis.app.showLogs', appTarget(cluster, { name: app }));
    });
  }
  return result;
});
