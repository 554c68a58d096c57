import * as vscode from 'vscode';
import { showInfo } from '../dialogs';

const COPY = { title: 'Copy Password' };
/** In place of Cancel, because the password is already set. */
const CLOSE = { title: 'Close', isCloseAffordance: true };

/** The dialog is modal, because the password is shown only once, and a notification would soon hide itself. */
export async function showPassword(site: string, password: string, warnings: readonly string[] = []): Promise<void> {
  const advice =
    'Visitors enter it once for each address, with any user name. It is shown only now, but App Settings can generate a new one.';
  const detail = [password, advice, ...warnings].join('\n\n');
  if ((await showInfo(`This is the new password of ${site}.`, { modal: true, detail }, COPY, CLOSE)) === COPY)
    await vscode.env.clipboard.writeText(password);
}
