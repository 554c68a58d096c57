import * as vscode from 'vscode';
import { tokenSecret } from '../../core/model/secretKeys';
import type { Services } from '../calls/services';

/** Keeps `deis.hasToken` up to date for menus, welcome views and the walkthrough. Another window may change the token. */
export function registerContextKeys({ context, secrets, log, tree, operator }: Services): vscode.Disposable {
  const update = async (): Promise<void> => {
    const hasToken = (await secrets.get(tokenSecret('digitalocean'))) !== undefined;
    await vscode.commands.executeCommand('setContext', 'deis.hasToken', hasToken);
  };
  const run = (): void =>
    void update().catch((error: unknown) => log.error('Could not check for a stored token', error));
  run();
  return context.secrets.onDidChange(({ key }) => {
    if (key !== tokenSecret('digitalocean')) return;
    run();
    // Another account may have other clusters.
    tree.refreshIfVisible();
    void operator.askAccount().catch((error: unknown) => log.error('Could not read the account', error));
  });
}
