import * as vscode from 'vscode';
import { vendorTokenSecrets } from '../../core/model/cluster/secretKeys';
import type { SecretStore } from '../../core/ports/host';
import type { Services } from '../calls/services';

export async function hasToken(secrets: SecretStore): Promise<boolean> {
  const tokens = await Promise.all(vendorTokenSecrets().map((key) => secrets.get(key)));
  return tokens.some((token) => token !== undefined);
}

/** Keeps `deis.hasToken` up to date for menus, welcome views and the walkthrough. Another window may change the token. */
export function registerContextKeys({ context, secrets, log, tree, operator }: Services): vscode.Disposable {
  const update = async (): Promise<void> => {
    await vscode.commands.executeCommand('setContext', 'deis.hasToken', await hasToken(secrets));
  };
  const run = (): void =>
    void update().catch((error: unknown) => log.error('Could not check for a stored token', error));
  run();
  return context.secrets.onDidChange(({ key }) => {
    if (!vendorTokenSecrets().includes(key)) return;
    run();
    // Another account may have other clusters.
    tree.refreshIfVisible();
    void operator.askAccount().catch((error: unknown) => log.error('Could not read the account', error));
  });
}
