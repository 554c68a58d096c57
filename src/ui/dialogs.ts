import { homedir } from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { breakLinks, linkAddresses } from './breakLinks';

type Show = typeof vscode.window.showInformationMessage;

/** A modal dialog can't show links: it would show their brackets. */
const isModal = (options: string | vscode.MessageOptions | undefined): boolean =>
  typeof options === 'object' && options.modal === true;

const showWith = (name: `show${'Information' | 'Warning' | 'Error'}Message`): Show =>
  // The other arguments are passed on unchanged, so all of VS Code's overloads work.
  ((message: string, ...rest: string[]) =>
    vscode.window[name](isModal(rest[0]) ? breakLinks(message) : linkAddresses(message), ...rest)) as Show;

/** All notifications and dialogs are shown through these three, so that only web addresses become links. */
export const showInfo = showWith('showInformationMessage');
export const showWarning = showWith('showWarningMessage');
export const showError = showWith('showErrorMessage');

interface InputOptions extends Omit<vscode.InputBoxOptions, 'validateInput'> {
  readonly validateInput?: (text: string) => string | undefined;
}

/** Asks for a text. VS Code renders links in the prompt and in the validation message too. */
export const showInputBox = ({ prompt, validateInput, ...options }: InputOptions): Thenable<string | undefined> =>
  vscode.window.showInputBox({
    ...options,
    ...(prompt !== undefined && { prompt: linkAddresses(prompt) }),
    ...(validateInput !== undefined && { validateInput: (text: string) => breakLinks(validateInput(text)) }),
  });

/** Asks in a modal dialog with one button. */
export const confirm = async (question: string, detail: string, button: string): Promise<boolean> =>
  (await showWarning(question, { modal: true, detail }, button)) === button;

/** Reports the result of a command to a user. A program gets no message. */
export function tell(call: { readonly by: 'user' | 'program' }, message: string): void {
  if (call.by === 'user') void showInfo(message);
}

type Options = Omit<vscode.QuickPickOptions, 'ignoreFocusOut' | 'canPickMany'>;

/** Lets the user choose one item. The list stays open when the focus moves, for example while the command palette closes. */
export function choose(items: readonly string[], options: Options): Thenable<string | undefined>;
export function choose<T extends vscode.QuickPickItem>(items: readonly T[], options: Options): Thenable<T | undefined>;
export function choose(
  items: readonly string[] | readonly vscode.QuickPickItem[],
  options: Options,
): Thenable<unknown> {
  // VS Code takes texts and items alike, but its types have an overload for each.
  return vscode.window.showQuickPick(items as readonly vscode.QuickPickItem[], { ...options, ignoreFocusOut: true });
}

/** Like `choose`, with a check box for each item. */
export const chooseSeveral = <T extends vscode.QuickPickItem>(
  items: readonly T[],
  options: Options,
): Thenable<T[] | undefined> =>
  vscode.window.showQuickPick(items, { ...options, ignoreFocusOut: true, canPickMany: true });

/** Starts in the default folder of ssh-keygen, which most file dialogs hide. */
export async function chooseKeyFile(title: string, openLabel: string): Promise<string | undefined> {
  const defaultUri = vscode.Uri.file(path.join(homedir(), '.ssh'));
  return (await vscode.window.showOpenDialog({ title, openLabel, defaultUri }))?.[0]?.fsPath;
}
