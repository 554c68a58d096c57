import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';

/**
 * Commands for clicks on rows. VS Code forgets the arguments of a row's command when a refresh begins, and a click before it ends
 * fails with "Actual command not found". So each click gets a command of its own, which needs no arguments.
 */
export class Clicks implements vscode.Disposable {
  readonly #known = new Map<string, { readonly id: string; readonly registration: vscode.Disposable }>();

  withoutArguments({ command, title, arguments: given = [] }: vscode.Command): vscode.Command {
    const values: unknown[] = given;
    if (values.length === 0) return { command, title };
    const key = JSON.stringify([command, values]);
    let click = this.#known.get(key);
    if (click === undefined) {
      const id = `_deis.click.${randomUUID()}`;
      click = {
        id,
        registration: vscode.commands.registerCommand(id, () => vscode.commands.executeCommand(command, ...values)),
      };
      this.#known.set(key, click);
    }
    return { command: click.id, title };
  }

  dispose(): void {
    for (const { registration } of this.#known.values()) registration.dispose();
  }
}
