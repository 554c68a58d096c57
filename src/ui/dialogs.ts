import * as vscode from 'vscode';

/** Asks in a modal dialog with one button. */
export const confirm = async (question: string, detail: string, button: string): Promise<boolean> =>
  (await vscode.window.showWarningMessage(question, { modal: true, detail }, button)) === button;

/** Reports the result of a command to a user. A program gets no message. */
export function tell(call: { readonly by: 'user' | 'program' }, message: string): void {
  if (call.by === 'user') void vscode.window.showInformationMessage(message);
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
