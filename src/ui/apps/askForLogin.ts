import * as vscode from 'vscode';
import type { RegistryLogin } from '../../core/ports/deployer';

/** Undefined: the user cancelled. */
export async function askForLogin(registry: string, image: string): Promise<RegistryLogin | undefined> {
  const box = { title: `Log In to ${registry}`, ignoreFocusOut: true };
  const username = await vscode.window.showInputBox({
    ...box,
    prompt: `${registry} refused ${image}. If the image is private, enter your user name there.`,
    validateInput: (text) => (text.trim() === '' ? 'Enter a user name.' : undefined),
  });
  if (username === undefined) return undefined;
  const password = await vscode.window.showInputBox({
    ...box,
    prompt: "Password or access token. It stays in VS Code's secret storage until the cluster is destroyed.",
    password: true,
    validateInput: (text) => (text === '' ? 'Enter a password or a token.' : undefined),
  });
  return password === undefined ? undefined : { username: username.trim(), password };
}
