import * as vscode from 'vscode';
import { freePrefix } from '../../core/model/names';
import { checkPrefix } from '../../core/preflight/specRules';
import { ask, type Outcome, type StepInfo } from './wizard';

/** The button that changes the name. It is in the title of each question, because most users keep the default name. */
export const renameButton = (prefix: string): vscode.QuickInputButton => ({
  iconPath: new vscode.ThemeIcon('edit'),
  tooltip: `Change the Name "${prefix}"`,
});

/** Asks for the name of the cluster. `taken`: names of existing droplets. */
export async function askForPrefix(prefix: string, taken: readonly string[], info: StepInfo): Promise<Outcome<string>> {
  return await ask({
    title: info.title,
    step: info.step,
    totalSteps: info.totalSteps,
    value: prefix,
    prompt: 'Droplets are named after the cluster: deis-1 to deis-5, for example.',
    placeholder: 'deis',
    read: (text) => {
      const value = text.trim();
      const [invalid] = checkPrefix({ prefix: value });
      if (invalid !== undefined) return { problem: invalid.message };
      const free = freePrefix(value, taken);
      return free === value
        ? { value }
        : { problem: `Droplets named ${value}-… already exist. "${free}" is available.` };
    },
  });
}
