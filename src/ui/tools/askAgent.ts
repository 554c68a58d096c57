/** The command Ask Coding Agent. It prepares a prompt, and never sends it. */
import path from 'node:path';
import * as vscode from 'vscode';
import { suggestAppName } from '../../core/model/apps/appRules';
import { cancelled, invalidInput, isCancelled } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { findLastDeploy, lastDeploys } from '../apps/lastDeploys';
import type { Command, Services } from '../calls/services';
import { ASK_AGENT, stuckFolders, type Stuck } from '../calls/stuck';
import { askForApp } from '../deploy/askForSource';
import { readPlanRequest } from '../deploy/forApiCaller';
import { choose, showInfo } from '../dialogs';
import { pathOf, saveEditors } from '../localFiles';
import { withProgress } from '../progress';
import { clusterItem, type AppTarget } from '../target';
import { writePrompt, type Task } from './prompt';
import { clustersOf } from './toolCall';

/** `isSure`: a single folder needs no question. */
async function chooseFolder(title: string, isSure: boolean): Promise<string> {
  const open = (vscode.workspace.workspaceFolders ?? []).filter(({ uri }) => uri.scheme === 'file');
  const [only, ...others] = new Set([...open.map(({ uri }) => uri.fsPath), ...stuckFolders.keys()]);
  if (only === undefined) throw invalidInput(`Open the folder of the app, then run ${ASK_AGENT} again.`);
  if (isSure && others.length === 0) return only;
  const items = [only, ...others].map((folder) => ({ label: path.basename(folder), description: folder }));
  return answered(await choose(items, { title })).description;
}

function answered<T>(answer: T | undefined): T {
  if (answer === undefined) throw cancelled();
  return answer;
}

/** The folder of an app, with the warning about it. A site is deployed under the name of its first app. */
async function findStuckApp(services: Services, clusterId: string, { name, warning }: AppTarget): Promise<Stuck> {
  const { plans } = await services.operator.get();
  const site = await withProgress(`Reading the plan of ${name}`, (context) => plans.recall(clusterId, name, context));
  const app = site?.app ?? name;
  const last = lastDeploys(services).find((each) => each.clusterId === clusterId && each.app === app);
  const folder = last?.folder ?? (await chooseFolder(`Which folder has the code of ${app}?`, false));
  return { folder, clusterId, app, logOf: name, ...(warning && { failure: `${name}: ${warning.text}` }) };
}

async function chooseCluster(all: readonly ClusterSnapshot[]): Promise<ClusterSnapshot | undefined> {
  if (all.length <= 1) return all[0];
  const items = all.map((cluster) => ({ ...clusterItem(cluster), cluster }));
  return answered(await choose(items, { title: 'Where do you want to deploy the app?' })).cluster;
}

/** As in a deploy, the folder's name is taken without a question unless it could mean an app that exists. */
async function nameApp(services: Services, cluster: ClusterSnapshot | undefined, folder: string): Promise<string> {
  const core = await services.operator.get();
  const { rules } = core.plans;
  const suggested = suggestAppName(rules, path.basename(folder)) ?? 'app';
  if (cluster === undefined) return suggested;
  const all = await withProgress(`Reading the apps of ${cluster.name}`, ({ signal }) =>
    core.apps.list(cluster.id, signal),
  );
  const apps = all.map(({ id }) => id);
  return apps.includes(suggested)
    ? answered(await askForApp({ rules, cluster, apps, suggested, gone: undefined }))
    : suggested;
}

/** Adds the cluster and the app to which the folder was last deployed, or would be. */
async function completeTask(services: Services, { clusterId, ...stuck }: Stuck): Promise<Task> {
  const clusters = clustersOf(await services.operator.get());
  const last = findLastDeploy(services, { kind: 'docker', folder: stuck.folder });
  const cluster = clusters.find(({ id }) => id === (clusterId ?? last?.clusterId)) ?? (await chooseCluster(clusters));
  const usual = last?.clusterId === cluster?.id ? last?.app : undefined;
  const app = stuck.app ?? usual ?? (await nameApp(services, cluster, stuck.folder));
  // Only the cluster of a failure knows which values to hide in it.
  const isGone = clusterId !== undefined && clusterId !== cluster?.id;
  return { ...(isGone ? { folder: stuck.folder } : stuck), cluster, app };
}

/** VS Code does not tell whether a chat has opened, and other editors may lack these commands. */
async function fillChat({ log }: Services, query: string): Promise<void> {
  const run = (name: string, ...args: object[]) =>
    vscode.commands.executeCommand(`workbench.action.chat.${name}`, ...args).then(undefined, (error: unknown) => {
      if (!isCancelled(error)) log.error('Could not open a chat', error);
    });
  await run('newChat');
  // Without isPartialQuery, the prompt would be sent.
  await run('open', { query, isPartialQuery: true, mode: 'agent' });
}

export const askCodingAgent: Command = async (services, call) => {
  const write = (task: Task) => withProgress('Preparing the prompt', (context) => writePrompt(services, task, context));
  if (call.by === 'apiCaller') {
    call.args.allow('folder', 'cluster', 'app');
    const { cluster, app, source } = await readPlanRequest(services, call);
    return { prompt: await write({ folder: source.folder, cluster, app }) };
  }

  const { resource, target } = call;
  const ofFolder = (folder: string): Stuck => stuckFolders.get(folder) ?? { folder };
  const stuck =
    target?.app === undefined
      ? ofFolder(resource ? pathOf(resource) : await chooseFolder('Which folder do you want to deploy?', true))
      : await findStuckApp(services, target.clusterId, target.app);
  await saveEditors(stuck.folder);
  const prompt = await write(await completeTask(services, stuck));
  await vscode.env.clipboard.writeText(prompt);
  const hasChat = vscode.workspace.getConfiguration('chat').get('disableAIFeatures') !== true;
  if (hasChat) await fillChat(services, prompt);
  void showInfo(
    hasChat
      ? 'The prompt is copied, and nothing was sent. Read and send it in the chat, or paste it into another coding agent.'
      : 'The prompt is copied, and nothing was sent. Paste it into your coding agent.',
    'OK',
  );
  return undefined;
};
