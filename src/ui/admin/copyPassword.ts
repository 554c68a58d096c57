import * as vscode from 'vscode';
import { clusterCommand } from '../calls/frames';
import { showInfo } from '../dialogs';
import { withPlatform } from './withPlatform';

/** Never shows the password. An API caller gets the login instead, and the clipboard stays as it is. */
export const copyPassword = clusterCommand(
  withPlatform("Which platform's administrator password do you want to copy?"),
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const login = await core.admin.readAccount(id);
    if (call.by === 'apiCaller') return login;
    await vscode.env.clipboard.writeText(login.password);
    void showInfo(`Copied the password of "${login.username}", the administrator of ${name}.`);
    return undefined;
  },
);
