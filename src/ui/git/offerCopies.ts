import * as vscode from 'vscode';
import { showInfo } from '../dialogs';

/** `copies` has the text that each button copies. A click closes the message, so it returns while another text is left. */
export async function offerCopies(message: string, copies: Readonly<Record<string, string>>): Promise<void> {
  const button = await showInfo(message, ...Object.keys(copies));
  if (button === undefined) return;
  await vscode.env.clipboard.writeText(copies[button] ?? '');
  const others = Object.entries(copies).filter(([other]) => other !== button);
  if (others.length > 0) await offerCopies(message, Object.fromEntries(others));
}
