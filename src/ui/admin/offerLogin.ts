import * as vscode from 'vscode';
import type { Invitation } from '../../core/ports/users';

/** Offers to copy the login of a new user. A notification could close unseen, and nothing else knows the password. */
export async function offerLogin(cluster: string, invitation: Invitation): Promise<void> {
  const copy = 'Copy Login';
  const message = `Added "${invitation.username}" to ${cluster}.`;
  const detail = 'Copy the login now and send it to your colleague: its password is not shown again.';
  if ((await vscode.window.showInformationMessage(message, { modal: true, detail }, copy)) === copy) {
    await vscode.env.clipboard.writeText(describeInvitation(invitation));
  }
}

/** The text for the colleague. The password is not in the command, so that the shell does not store it. */
const describeInvitation = ({ username, password, address, command }: Invitation): string =>
  [
    ...(address === undefined ? [] : [`Deis controller: ${address}`]),
    `Username: ${username}`,
    `Password: ${password}`,
    ...(command === undefined ? [] : [`Log in: ${command}`]),
  ].join('\n');
