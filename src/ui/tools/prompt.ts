/** The prompt of Ask Coding Agent. Only our own words and checked names stand outside the marks for data. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { APP_FILE } from '../../core/model/apps/appFile';
import { invalidInput, isCancelled, messageOf } from '../../core/model/errors';
import type { OperationContext } from '../../core/model/cluster/requests';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { FoundApp } from '../calls/findApp';
import type { Services } from '../calls/services';
import type { Stuck } from '../calls/stuck';
import { appsOf, describeFolderPlan, GET_KEYS, readFolderPlan } from './folderPlan';
import { LOG_LINES, readEnd } from './logTool';
import { asData, hidingOf, readApps } from './toolCall';

export interface Task extends Omit<Stuck, 'clusterId'> {
  readonly app: string;
  /** Absent: there is none yet. */
  readonly cluster: ClusterSnapshot | undefined;
}

const WITHHELD = `The plan and all output are withheld, because the values to hide in them could not be read. Ask the user what has failed. If the app runs and the folder has no ${APP_FILE}, ${GET_KEYS}`;

/** The skill without its front matter. */
async function readPage({ context }: Services): Promise<string> {
  const skill = await readFile(context.asAbsolutePath(path.join('media', 'skills', 'deis-deploy', 'SKILL.md')), 'utf8');
  return skill.slice(skill.indexOf('# ')).trim();
}

/** A chat takes the prompt for the user's own words, and would attach the file or the tool that follows an @ or a #. */
const quote = (text: string): string => asData(text).replaceAll(/(?<!\S)(?:@(?=\S)|#(?=[^\s\d#]))/g, '\\$&');

function describeTask({ folder, app, cluster, failure }: Task): string {
  const where =
    cluster === undefined ? 'a Deis cluster, which does not exist yet' : `the Deis cluster \`${cluster.id}\``;
  const task = failure === undefined ? 'Make it work' : 'It does not work yet. Find the cause, and make it work';
  return `I want to deploy a folder as the app \`${app}\` on ${where}. ${task}, by the instructions at the end of this message. The folder's path follows.${asData(folder)}`;
}

/** The log is read first, so that it has no value that is newer than those of the apps. */
async function readSite(
  found: FoundApp,
  apps: readonly string[],
  logOf: string | undefined,
  context: OperationContext,
) {
  const { signal } = context;
  const log = logOf === undefined ? undefined : await readEnd({ ...found, app: logOf }, LOG_LINES.fallback, signal);
  const rest = await found.core.plans.findRestOfSite(found.cluster.id, found.app, context);
  return { log, known: await readApps(found, [...apps, ...rest, logOf ?? found.app], signal) };
}

/** Rejects if the values to hide can't be read. */
async function describeFindings(services: Services, task: Task, context: OperationContext): Promise<string[]> {
  const { folder, app, cluster, subfolders, failure, logOf, apps = [], given = [] } = task;
  const core = await services.operator.get();
  const found = await readFolderPlan(services, { folder, app, cluster: cluster?.id, subfolders }).catch(
    (error: unknown) => {
      if (isCancelled(error)) throw error;
      return messageOf(error);
    },
  );
  const { values, isComplete } = await core.deploys.readEnvValues(folder);
  if (!isComplete)
    throw invalidInput(`A .env file in ${folder} can't be read, or there are too many folders to search.`);
  const planned = typeof found === 'string' ? [] : appsOf(found.plan);
  const { known = [], log } = cluster
    ? await readSite({ core, cluster, app }, [...apps, ...planned], logOf, context)
    : {};
  const hiding = hidingOf([...known, ...((await task.atFailure) ?? [])], [...given, ...values]);
  const section = (title: string, text = ''): string[] => (text === '' ? [] : [title + quote(hiding.hide(text))]);
  return [
    ...section('## What has failed\n', failure),
    ...section(`## The end of the log of ${logOf ?? app}\n`, log?.output?.(hiding.versions, hiding.hide)),
    ...(typeof found === 'string'
      ? section(
          `## The plan\n\nNo plan can be made. If the app runs and the folder has no ${APP_FILE}, ${GET_KEYS}`,
          found,
        )
      : [`## The plan\n\n${describeFolderPlan(found, hiding, quote)}`]),
  ];
}

export async function writePrompt(services: Services, task: Task, context: OperationContext): Promise<string> {
  const findings = await describeFindings(services, task, context).catch((error: unknown) => {
    if (isCancelled(error)) throw error;
    services.log.error('Could not read the values to hide in a prompt', error);
    return [WITHHELD];
  });
  return [describeTask(task), ...findings, await readPage(services)].join('\n\n');
}
