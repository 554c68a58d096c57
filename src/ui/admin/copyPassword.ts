import * as vscode from 'vscode';
import type { Command } from '../calls/services';
import { showInfo } from '../dialogs';
import { resolveTarget } from '../target';
import { withPlatform } from './withPlatform';

/** Never shows the password. A program gets the login instead, and the clipboard stays as it is. */
export const copyPassword: Command = async ({ operator }, call) => {
  if (call.by === 'program') call.args.allow('cluster');
  const question = "Which platform's administrator password do you want to copy?";
  const found = await resolveTarget(operator, call, withPlatform(question));
  if (found === undefined) return undefined;
  const { id, name } = found.cluster;
  const login = await (await operator.get()).admin.readAccount(id);
  if (call.by === 'program') return login;
  await vscode.env.clipboard.writeText(login.password);
  void showInfo(`Copied the password of "${login.username}", the administrator of ${name}.`);
  return undefined;
};
