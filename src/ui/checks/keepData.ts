/** Lets the user keep the databases and uploads that a release would erase. */
import { homedir } from 'node:os';
import * as vscode from 'vscode';
import { isAboutData, nameData, type AppWarning } from '../../core/model/checks';
import type { FoundApp } from '../calls/findApp';
import { showInfo, showWarning } from '../dialogs';
import { pathOf } from '../localFiles';
import { withProgress } from '../progress';
import { count } from '../words';

/** False if the user has cancelled, or if the copy may lack something. */
export async function copyData({ core, cluster, app }: FoundApp): Promise<boolean> {
  const [into] =
    (await vscode.window.showOpenDialog({
      title: `Copy the Data of ${app}`,
      openLabel: 'Copy Here',
      canSelectFiles: false,
      canSelectFolders: true,
      // In the open folder, the next deploy would upload the copy.
      defaultUri: vscode.Uri.file(homedir()),
    })) ?? [];
  if (into === undefined) return false;
  const { folder, files, warnings } = await withProgress(`Copying the data of ${app}`, (context) =>
    core.apps.saveData(cluster.id, app, pathOf(into), context),
  );
  const done = `Copied ${count(files, 'file')} of ${app} to ${folder}, with a folder for each process.`;
  const isWhole = files > 0 && warnings.length === 0;
  void (isWhole ? showInfo : showWarning)(`${done} ${warnings.slice(0, 3).join(' ')}`.trim(), 'OK');
  return isWhole;
}

/** Asks before a release, which `verb` names. False: the user wants to keep the running processes. */
async function mayErase(found: FoundApp, data: readonly AppWarning[], verb: string): Promise<boolean> {
  const copy = `Copy and ${verb}…`;
  const erase = `Erase and ${verb}`;
  const question = `Erase the data that ${found.app} has written on ${found.cluster.name}?`;
  const detail = `A release replaces the processes, which erases ${nameData(data)}. You can copy these files to this computer first.`;
  for (;;) {
    const chosen = await showWarning(question, { modal: true, detail }, copy, erase);
    if (chosen !== copy) return chosen === erase;
    if (await copyData(found)) return true;
  }
}

/** For the commands that the warnings recommend, each of which makes a release. It asks only if the tree shows data at risk. */
export async function mayRelease(found: FoundApp): Promise<boolean> {
  const data = found.cluster.appWarnings?.filter((each) => each.app === found.app && isAboutData(each)) ?? [];
  return data.length === 0 || (await mayErase(found, data, 'Continue'));
}

/** By cluster and app: the data that the user has given up, until a release has erased it. */
const givenUp = new Map<string, string>();

const keyOf = ({ cluster, app }: FoundApp): string => `${cluster.id}/${app}`;

/** For a deploy. One that has failed and is repeated does not ask about the same files again. */
export async function mayEraseOnce(found: FoundApp, data: readonly AppWarning[]): Promise<boolean> {
  const isAllowed = givenUp.get(keyOf(found)) === nameData(data) || (await mayErase(found, data, 'Deploy'));
  if (isAllowed) givenUp.set(keyOf(found), nameData(data));
  return isAllowed;
}

export const noteErased = (found: FoundApp): void => void givenUp.delete(keyOf(found));
