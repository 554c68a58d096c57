import path from 'node:path';
import * as vscode from 'vscode';
import { TIME_LIMITS } from '../../core/git/alias';
import type { AddedRemote, RemotePlan, RemoteRequest } from '../../core/git/gitOperations';
import { DEFAULT_REMOTE, remoteNameProblem } from '../../core/git/gitAddress';
import { suggestAppName } from '../../core/model/apps/appRules';
import { invalidInput } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { chooseOrNameApp } from '../apps/askForAppName';
import { requireTrust } from '../deploy/deployArguments';
import type { Arguments } from '../arguments';
import type { Command } from '../calls/services';
import { choose, showInputBox, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { Target } from '../target';
import { ADDING_A_KEY, findGitCluster } from './gitKeys';
import { askForKey, readKeyArgument, type ChosenKey } from './askForKey';
import { copyOfAlias, findRight, type Right } from './keyRight';
import { offerCopies } from './offerCopies';

const ARGUMENTS = [
  'cluster',
  'app',
  'folder',
  'remote',
  'replace',
  'key',
  'keyFile',
  'mayOperate',
  'apps',
  'confirmed',
];

/** Prepares a repository and the cluster for `git push deis main`. */
export const addGitRemote: Command = async (services, call) => {
  if (call.by === 'apiCaller') call.args.allow(...ARGUMENTS).confirmed(ADDING_A_KEY);
  requireTrust();
  const cluster = await findGitCluster(services, call, 'To which cluster do you want to push?');
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  const plan = await (call.by === 'apiCaller'
    ? readPlan(core, cluster, call.args)
    : askForPlan(core, cluster, call.target?.app?.name));
  if (plan === undefined) return undefined;
  const key = await (call.by === 'apiCaller'
    ? readKeyArgument(core, call.args)
    : askForKey(core, core.git.keysOf(cluster.id) ?? []));
  if (key === undefined) return undefined;
  const right = await findRight(core, cluster, call, { ...key, app: plan.app });
  if (right === undefined) return undefined;
  const added = await withProgress(`Adding the remote ${plan.name}`, (context) =>
    core.git.addRemote(cluster.id, plan, { ...key, mayOperate: right.mayOperate, apps: right.apps }, context),
  );
  if (call.by === 'apiCaller') return { fingerprint: key.fingerprint, ...added };
  void showNextStep(cluster, plan, { ...key, ...right }, added, right.note);
  return undefined;
};

const planRemote = ({ git }: Operator, { id }: ClusterSnapshot, request: RemoteRequest): Promise<RemotePlan> =>
  withProgress('Reading the repository', ({ signal }) => git.planRemote(id, request, signal));

async function readPlan(core: Operator, cluster: ClusterSnapshot, args: Arguments): Promise<RemotePlan> {
  const app = args.string('app');
  const folder = args.absolutePath('folder');
  const name = args.string('remote', DEFAULT_REMOTE);
  const mayReplace = args.boolean('replace', false);
  const plan = await planRemote(core, cluster, { app, folder, name });
  if (plan.replaces === undefined || mayReplace) return plan;
  throw invalidInput(`The remote ${name} points to ${plan.replaces}. Pass another "remote", or "replace": true.`);
}

async function askForPlan(core: Operator, cluster: ClusterSnapshot, given?: string): Promise<RemotePlan | undefined> {
  const folder = await askForFolder();
  if (folder === undefined) return undefined;
  const app = given ?? (await askForApp(core, cluster, path.basename(folder)));
  if (app === undefined) return undefined;
  for (let name: string | undefined = DEFAULT_REMOTE; name !== undefined;) {
    const plan: RemotePlan = await planRemote(core, cluster, { app, folder, name });
    if (plan.replaces === undefined) return plan;
    const other = 'Use Another Name';
    const replace = 'Replace';
    const options = {
      modal: true,
      detail: `It points to ${plan.replaces}.\nThe new remote would point to ${plan.url}.`,
    };
    const answer = await showWarning(`The remote ${name} exists.`, options, other, replace);
    if (answer !== other) return answer === replace ? plan : undefined;
    name = await showInputBox({
      title: 'Name of the Remote',
      value: `${DEFAULT_REMOTE}-${app}`,
      ignoreFocusOut: true,
      validateInput: remoteNameProblem,
    });
  }
  return undefined;
}

async function askForFolder(): Promise<string | undefined> {
  const title = 'Which repository do you want to push from?';
  const open = (vscode.workspace.workspaceFolders ?? [])
    .filter(({ uri }) => uri.scheme === 'file')
    .map(({ name, uri }) => ({ label: `$(folder) ${name}`, description: uri.fsPath }));
  const other = { label: '$(folder-opened) Another folder…', description: '' };
  const chosen = open.length === 0 ? other : await choose([...open, other], { title });
  if (chosen !== other) return chosen?.description;
  const options = { title, canSelectFolders: true, canSelectFiles: false, openLabel: 'Add Remote' };
  return (await vscode.window.showOpenDialog(options))?.[0]?.fsPath;
}

async function askForApp(
  core: Operator,
  { id, name }: ClusterSnapshot,
  folderName: string,
): Promise<string | undefined> {
  const rules = core.apps.rulesOf(id);
  const suggested = suggestAppName(rules, folderName) ?? 'app';
  const apps = await withProgress(`Reading the apps of ${name}`, ({ signal }) => core.apps.list(id, signal));
  const taken = apps.map((app) => app.id);
  return await chooseOrNameApp(
    { title: 'Which app should a push deploy?', suggested },
    { rules, title: 'New App', value: taken.includes(suggested) ? '' : suggested, taken },
  );
}

async function showNextStep(
  cluster: ClusterSnapshot,
  { app }: RemotePlan,
  { file, isOffered, mayOperate }: ChosenKey & Right,
  { command, alias, isPortOpen, lacksTimeLimits }: AddedRemote,
  notes: string,
): Promise<void> {
  const unusual =
    isOffered === false && file !== undefined
      ? ` ssh does not try this key by itself: first run ssh-add ${file.replace(/\.pub$/, '')}, or name it in ~/.ssh/config.`
      : '';
  const limits =
    lacksTimeLimits === true
      ? ` Add "${TIME_LIMITS}" to your git setting core.sshCommand, so that a push does not hang if its node dies.`
      : '';
  const next = `To deploy the current branch as ${app} on ${cluster.name}, commit and run "${command}".${unusual}${limits}${notes}`;
  if (isPortOpen) {
    const copies = { 'Copy Command': command, ...(mayOperate === true && copyOfAlias(alias)) };
    await offerCopies(`The remote is set. ${next}`, copies);
    return;
  }
  const buttons = cluster.exposure === undefined ? [] : ['Open Router Ports'];
  const message = `The remote is set, but no node answers on the git port. Open that port in the firewall. ${next}`;
  if ((await showWarning(message, ...buttons)) !== undefined)
    await vscode.commands.executeCommand('deis.admin.openPorts', new Target(cluster.id));
}
