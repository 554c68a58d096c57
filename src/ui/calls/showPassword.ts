import * as vscode from 'vscode';
import { showInfo } from '../dialogs';

const COPY = { title: 'Copy Password' };
/** In place of Cancel, because the password is already set. */
const CLOSE = { title: 'Close', isCloseAffordance: true };

/** The dialog is modal, because the password is shown only once, and a notification would soon hide itself. */
async function showOnce(title: string, password: string, notes: readonly string[]): Promise<void> {
  const detail = [password, ...notes].join('\n\n');
  if ((await showInfo(title, { modal: true, detail }, COPY, CLOSE)) === COPY)
    await vscode.env.clipboard.writeText(password);
}

export const showPassword = (site: string, password: string, warnings: readonly string[] = []): Promise<void> =>
  showOnce(`This is the new password of ${site}.`, password, [
    'Visitors enter it once for each address, with any user name. It is shown only now, but App Settings can generate a new one.',
    ...warnings,
  ]);

export const showGeneratedLogin = (app: string, name: string, password: string): Promise<void> =>
  showOnce(`This is the generated ${name} of ${app}.`, password, [
    'Save it, because you need it to log in to the app. To choose your own, use Set App Configuration.',
  ]);
