import * as vscode from 'vscode';
import type { PowerOffForecast } from '../core/model/cluster/requests';
import { breakLinks } from './breakLinks';
import { confirm } from './dialogs';

interface Question {
  readonly node: string;
  /** Also the button: "Power Off", "Reboot". */
  readonly verb: string;
  readonly detail: string;
  readonly forecast: PowerOffForecast;
}

/** Asks before a node goes down. If that breaks quorum, the user must also type the node's name. */
export async function confirmLoss({ node, verb, detail, forecast }: Question): Promise<boolean> {
  const warning =
    forecast.breaksQuorum && forecast.endangersData !== true
      ? '\n\nWithout quorum, nothing can be deployed, scaled or moved. Apps on the other nodes keep running.'
      : '';
  const button = forecast.breaksQuorum ? `${verb} Anyway…` : verb;
  if (!(await confirm(`${verb} ${node}?`, `${detail}${warning}`, button))) return false;
  return !forecast.breaksQuorum || (await confirmByTyping(node, `${verb} ${node} Anyway`));
}

/** Asks before a network split that leaves no side with quorum. */
export async function confirmSplit(cluster: string, sentence: string): Promise<boolean> {
  const detail = `${sentence} Until you end the split, nothing can be deployed, scaled or moved. Apps keep running.`;
  return await confirm(`Split the network of ${cluster}?`, detail, 'Split Anyway');
}

/** True if the user types `name` exactly. After a typo the box stays open. */
export async function confirmByTyping(
  name: string,
  title: string,
  prompt = `Type ${name} to continue.`,
): Promise<boolean> {
  const box = vscode.window.createInputBox();
  box.title = title;
  box.prompt = breakLinks(prompt);
  box.placeholder = name;
  box.ignoreFocusOut = true;
  const showProblem = (isWrong: boolean): void => {
    box.validationMessage = breakLinks(isWrong ? `Type ${name} exactly, or press Escape to cancel.` : undefined);
  };
  try {
    return await new Promise<boolean>((resolve) => {
      box.onDidChangeValue((value) => showProblem(!name.startsWith(value.trim())));
      box.onDidAccept(() => (box.value.trim() === name ? resolve(true) : showProblem(true)));
      box.onDidHide(() => resolve(false));
      box.show();
    });
  } finally {
    box.dispose();
  }
}
