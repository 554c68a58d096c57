/** The prompt of Ask Coding Agent. Only our own words and checked names stand outside the marks for data. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { hideBesideOwnWords, type OwnWords } from '../../core/deploy/diagnosis/ownWords';
import { APP_FILE } from '../../core/model/apps/appFile';
import { invalidInput, isCancelled, messageOf } from '../../core/model/errors';
import type { OperationContext } from '../../core/model/cluster/requests';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Services } from '../calls/services';
import type { Stuck } from '../calls/stuck';
import { appsOf, describeDraftWarnings, describeFolderPlan, GET_KEYS, readFolderPlan } from './folderPlan';
import { withoutWithheld } from './logTool';
import { hasNewerRelease, readSite } from './runningSite';
import { asData, hidingOf } from './toolCall';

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

function describeTask({ folder, app, cluster }: Task, hasFailed: boolean): string {
  const where =
    cluster === undefined ? 'a Deis cluster, which does not exist yet' : `the Deis cluster \`${cluster.id}\``;
  const task = hasFailed ? 'It does not work yet. Find the cause, and make it work' : 'Make it work';
  return `I want to deploy a folder as the app \`${app}\` on ${where}. ${task}, by the instructions at the end of this message. The folder's path follows.${asData(folder)}`;
}

/** Rejects if the values to hide can't be read. */
async function describeFindings(services: Services, task: Task, context: OperationContext): Promise<string[]> {
  const { folder, app, cluster, subfolders, logOf, apps = [], given = [] } = task;
  const core = await services.operator.get();
  const where = { folder, app, cluster: cluster?.id, subfolders };
  const found = await readFolderPlan(services, where).catch((error: unknown) => {
    if (isCancelled(error)) throw error;
    return messageOf(error);
  });
  const { values, isComplete } = await core.deploys.readEnvValues(folder);
  if (!isComplete)
    throw invalidInput(`A .env file in ${folder} can't be read, or there are too many folders to search.`);
  const plan = typeof found === 'string' ? undefined : found.plan;
  const names = [logOf ?? app, app, ...apps, ...(plan ? appsOf(plan) : [])];
  const site = cluster ? await readSite({ core, cluster, app }, names, context) : [];
  const atFailure = (await task.atFailure) ?? [];
  const hiding = hidingOf([...site, ...atFailure], [...given, ...values]);

  const isFixed =
    task.isRefusal === true
      ? plan?.refusals.length === 0
      : plan?.isReleased === true && hasNewerRelease(site, atFailure, logOf === undefined);
  const failure = isFixed ? undefined : task.failure;
  const warnings = site.flatMap((each) => each.warnings).filter((text) => text !== failure);
  const lacksWarnings = plan !== undefined && ('file' in plan || plan.isReleased);
  const section = (title: string, text = '', own: OwnWords = {}): string[] =>
    text === '' ? [] : [title + quote(hideBesideOwnWords(text, own, hiding.hide))];
  return [
    describeTask(task, failure !== undefined),
    ...section('## What has failed\n', failure, task.ownWords),
    ...section('## What the cluster has found in the running apps\n', warnings.join('\n')),
    ...site.flatMap((each) =>
      section(`## The end of the log of ${each.app}\n`, withoutWithheld(each.log?.(each.versions, hiding.hide) ?? '')),
    ),
    ...(typeof found === 'string'
      ? section(
          `## The plan\n\nNo plan can be made. If the app runs and the folder has no ${APP_FILE}, ${GET_KEYS}`,
          found,
        )
      : [`## The plan\n\n${describeFolderPlan(found, hiding, quote)}`]),
    ...section(
      `## What a first plan would warn of\n\nThese come from the project's own files, so ${APP_FILE} or the app's settings may have dealt with some.`,
      lacksWarnings ? await describeDraftWarnings(services, where) : '',
    ),
  ];
}

export async function writePrompt(services: Services, task: Task, context: OperationContext): Promise<string> {
  const findings = await describeFindings(services, task, context).catch((error: unknown) => {
    if (isCancelled(error)) throw error;
    services.log.error('Could not read the values to hide in a prompt', error);
    return [describeTask(task, task.failure !== undefined), WITHHELD];
  });
  return [...findings, await readPage(services)].join('\n\n');
}
