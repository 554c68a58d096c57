import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import type { NodeAccess } from '../../core/nodes/nodeOperations';
import { notFound } from '../../core/model/errors';
import type { NodeSnapshot } from '../../core/model/cluster/snapshot';
import { descriptorOf, hasControlPanel } from '../../core/model/machines/providers';
import { nodeCommand } from '../calls/frames';
import type { Command } from '../calls/services';
import { showInfo } from '../dialogs';
import { serverSshCommand } from '../servers/serverSshCommand';
import { isKeySaved, saveHostKeys, saveKey, sshCommand } from '../terminals/sshCommand';
import { resolveTarget } from '../target';

/** Copies one property of a node to the clipboard. An API caller gets it as the result instead. */
const copyProperty =
  (name: string, read: (node: NodeSnapshot) => string | undefined): Command =>
  async ({ operator }, call) => {
    if (call.by === 'apiCaller') call.args.allow('cluster', 'node');
    const found = await resolveTarget(operator, call, {
      question: `Which node's ${name} do you want to copy?`,
      node: () => true,
      anyMachine: true,
    });
    if (found?.node === undefined) return undefined;
    const value = read(found.node);
    if (value === undefined) throw notFound(`${found.node.name} has no ${name} yet.`, 'refresh');
    return await copyOrReturn(value, call.by === 'apiCaller');
  };

async function copyOrReturn(text: string, isApiCaller: boolean): Promise<string | undefined> {
  if (isApiCaller) return text;
  await vscode.env.clipboard.writeText(text);
  vscode.window.setStatusBarMessage(`Copied: ${text}`, 5_000);
  return undefined;
}

export const copyAddress = copyProperty('address', ({ publicAddress }) => publicAddress);
export const copyInstanceId = copyProperty('ID', ({ instanceId }) =>
  instanceId === 0 ? undefined : String(instanceId),
);

export const copySshCommand: Command = async ({ operator }, call) => {
  const isApiCaller = call.by === 'apiCaller';
  if (isApiCaller) call.args.allow('cluster', 'node', 'keyFile');
  const given = isApiCaller && call.args.has('keyFile') ? call.args.absolutePath('keyFile') : undefined;
  const found = await resolveTarget(operator, call, {
    question: 'Which node do you want to log in to?',
    node: () => true,
  });
  if (found?.node === undefined) return undefined;
  const { cluster, node } = found;
  const access = await (await operator.get()).nodes.readAccess(cluster.id, node.name);
  const defaultFile = path.join(os.homedir(), '.ssh', `deis-${cluster.id}`);
  if (access.login !== undefined) {
    return await copyOrReturn(await serverSshCommand(access.login, node.name, given ?? defaultFile), isApiCaller);
  }
  const keyFile = given ?? (isApiCaller ? defaultFile : await askForKeyFile(defaultFile, access, cluster.name));
  if (keyFile === undefined) return undefined;
  if (!(await isKeySaved(keyFile, access))) await saveKey(keyFile, access);
  await saveHostKeys(keyFile, access);
  return await copyOrReturn(sshCommand(access, keyFile), isApiCaller);
};

/** ssh needs the key in a file, but it is only in secret storage. Asks before writing it to disk. */
async function askForKeyFile(defaultFile: string, access: NodeAccess, cluster: string): Promise<string | undefined> {
  const state = await isKeySaved(defaultFile, access).then(
    (isSaved) => (isSaved ? 'saved' : 'free'),
    () => 'taken',
  );
  if (state === 'saved') return defaultFile;
  const save = 'Save Key';
  const choose = 'Choose File…';
  const chosen = await showInfo(
    `Save the SSH key of ${cluster} to a file?`,
    {
      modal: true,
      detail: `ssh needs the key in a file, but it is only in VS Code's secret storage. ${state === 'free' ? defaultFile : 'The file'} will be readable only by you.`,
    },
    ...(state === 'free' ? [save, choose] : [choose]),
  );
  if (chosen === save) return defaultFile;
  if (chosen !== choose) return undefined;
  const options = { defaultUri: vscode.Uri.file(defaultFile), saveLabel: save, title: 'File for the SSH key' };
  return (await vscode.window.showSaveDialog(options))?.fsPath;
}

const NO_PAGE = 'Only the nodes of a real cloud account have a page in a control panel.';

export const openInControlPanel = nodeCommand(
  {
    question: 'Which node do you want to open?',
    cluster: hasControlPanel,
    node: ({ instanceId }) => instanceId !== 0,
    anyMachine: true,
    none: NO_PAGE,
  },
  async ({ cluster, node }) => {
    const { controlPanel } = descriptorOf(cluster);
    if (controlPanel === undefined) throw notFound(NO_PAGE, 'refresh');
    await vscode.env.openExternal(vscode.Uri.parse(controlPanel.machine(node.instanceId)));
  },
);
