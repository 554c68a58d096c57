import { homedir } from 'node:os';
import * as vscode from 'vscode';
import type { CopyRequest } from '../../core/folders/copyFiles';
import { refuse } from '../../core/model/apps/appRules';
import { invalidInput } from '../../core/model/errors';
import { formatSize, joinNames } from '../../core/model/format';
import { fileNameProblem } from '../../core/model/data/folders';
import { commandAmong } from '../calls/frames';
import { readApp } from './appFolder';
import { findApp, type FoundApp } from '../calls/findApp';
import { pathOf } from '../localFiles';
import type { Command } from '../calls/services';
import { choose, confirm, showInfo, showWarning, tell } from '../dialogs';
import { withProgress } from '../progress';
import { Target, type Call } from '../target';
import { count } from '../words';
import { addFolder } from './addFolder';
import { fileOf, FOLDER_SCHEME, uriOf } from './fileSystem';
import { withConsent } from '../calls/consent';

/** `name` is the file or folder that the user has chosen in the Explorer. */
const folderCommand = commandAmong(async (services, call, verb) => {
  const uri = call.by === 'user' && call.resource?.scheme === FOLDER_SCHEME ? call.resource : undefined;
  if (call.by === 'user' && uri !== undefined)
    call.target = new Target(uri.authority, undefined, undefined, { name: fileOf(uri).app });
  const found = await findApp(services, call, verb);
  if (found === undefined) return undefined;
  const folder = (await readApp(found))?.folder;
  if (folder === undefined) throw invalidInput(`${found.app} has no shared folder. Run Add Shared Folder first.`);
  return { ...found, folder, name: uri === undefined ? '' : fileOf(uri).name };
});

const removeFolder = folderCommand(
  { verb: 'remove the shared folder of', allow: ['confirmed', 'deleteFiles'], confirms: 'Removing a shared folder' },
  async ({ core, cluster, app, folder }, call) => {
    const { path, location } = folder;
    const kept = `The files stay ${location === undefined ? 'on this computer' : `in ${location}`}.`;
    let deleteFiles: boolean;
    if (call.by === 'apiCaller') {
      deleteFiles = call.args.boolean('deleteFiles', false);
      if (deleteFiles && location !== undefined)
        throw invalidInput(`Files in a bucket are never deleted. Leave out "deleteFiles".`);
    } else {
      const keep = location === undefined ? 'Remove and Keep Files' : 'Remove';
      const remove = location === undefined ? 'Remove and Delete Files' : undefined;
      const files =
        remove === undefined ? kept : 'The files are on this computer. If you delete them, they are gone for good.';
      const detail = `Its processes are replaced, and then each has its own ${path} again. ${files}`;
      const question = `Remove the shared folder of ${app} on ${cluster.name}?`;
      const chosen = await showWarning(
        question,
        { modal: true, detail },
        keep,
        ...(remove === undefined ? [] : [remove]),
      );
      if (chosen === undefined) return undefined;
      deleteFiles = chosen === remove;
    }
    const erased = await withConsent(call, { core, cluster }, `Removing the shared folder of ${app}`, (context) =>
      core.apps.folders.remove(cluster.id, app, deleteFiles, context),
    );
    tell(call, `${app} no longer has a shared folder. ${deleteFiles ? 'Its files are deleted.' : kept}`);
    return erased;
  },
);

/** An API caller gets the address for `vscode.workspace.fs`. */
const browse = folderCommand({ verb: 'browse the shared folder of' }, async (found, call) => {
  const uri = uriOf(found.cluster.id, found.app);
  if (call.by === 'apiCaller') return uri.toString();
  // A second folder in this window would restart its extensions, and end the work that is under way.
  await vscode.commands.executeCommand('vscode.openFolder', uri, { forceNewWindow: true, noRecentEntry: true });
  return undefined;
});

async function copy(
  { core, cluster, app }: FoundApp,
  call: Call,
  way: 'in' | 'out',
  places: Pick<CopyRequest, 'sources' | 'into'>,
) {
  const mayReplace = async (names: readonly string[]): Promise<boolean> => {
    if (call.by === 'user')
      return await confirm(`Replace ${count(names.length, 'existing file')}?`, joinNames(names), 'Replace');
    if (call.args.boolean('replace', false)) return true;
    throw invalidInput(`These files exist already: ${joinNames(names, 3)}. To replace them, pass "replace": true.`);
  };
  const copied = await withProgress(`Copying ${way === 'in' ? 'to' : 'from'} the shared folder of ${app}`, (context) =>
    core.apps.folders.copy(cluster.id, way, { app, ...places, mayReplace }, context),
  );
  if (copied === undefined || call.by === 'apiCaller') return copied;
  const done = `Copied ${count(copied.files, 'file')} with ${formatSize(copied.bytes)}.`;
  if (copied.skipped.length === 0) void showInfo(done);
  else
    void showWarning(
      `${done} Links, special files and names that this disk can't store or tell apart were left out: ${joinNames(copied.skipped, 3)}.`,
      'OK',
    );
  if (way === 'in' && call.resource !== undefined)
    await vscode.commands.executeCommand('workbench.files.action.refreshFilesExplorer');
  return undefined;
}

/** Without a place on the disk to start from, the dialog would show the shared folder in its window. */
const pickOnDisk = async (options: vscode.OpenDialogOptions): Promise<string[] | undefined> => {
  const isOnDisk = vscode.workspace.workspaceFolders?.[0]?.uri.scheme === 'file';
  const start = isOnDisk ? {} : { defaultUri: vscode.Uri.file(homedir()) };
  return (await vscode.window.showOpenDialog({ ...start, ...options }))?.map(pathOf);
};

const copyIn = folderCommand({ verb: 'copy files to', allow: ['from', 'into', 'replace'] }, async (found, call) => {
  if (call.by === 'apiCaller') {
    const into = call.args.has('into') ? call.args.string('into') : '';
    refuse(fileNameProblem(into));
    return await copy(found, call, 'in', { sources: [call.args.absolutePath('from')], into });
  }
  // On Windows and Linux, one dialog can't offer both.
  const title = `Copy to ${[found.folder.path, found.name].filter(Boolean).join('/')} of ${found.app}`;
  const kind = await choose(['Files', 'Folders'], { title });
  const canSelectFolders = kind === 'Folders';
  const options = {
    title,
    openLabel: 'Copy',
    canSelectMany: true,
    canSelectFolders,
    canSelectFiles: !canSelectFolders,
  };
  const sources = kind === undefined ? undefined : await pickOnDisk(options);
  return sources && (await copy(found, call, 'in', { sources, into: found.name }));
});

const copyOut = folderCommand({ verb: 'copy files from', allow: ['from', 'into', 'replace'] }, async (found, call) => {
  const name = call.by === 'apiCaller' && call.args.has('from') ? call.args.string('from') : found.name;
  refuse(fileNameProblem(name));
  const options = {
    title: `Copy from the Shared Folder of ${found.app}`,
    openLabel: 'Copy Here',
    canSelectFolders: true,
    canSelectFiles: false,
  };
  const into = call.by === 'apiCaller' ? call.args.absolutePath('into') : (await pickOnDisk(options))?.[0];
  return into === undefined ? undefined : await copy(found, call, 'out', { sources: [name], into });
});

export const folderCommands: Readonly<Record<string, Command>> = {
  'deis.folder.add': addFolder,
  'deis.folder.remove': removeFolder,
  'deis.folder.browse': browse,
  'deis.folder.copyIn': copyIn,
  'deis.folder.copyOut': copyOut,
};
