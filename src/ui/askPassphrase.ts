import * as vscode from 'vscode';
import { breakLinks } from './breakLinks';

interface Question {
  readonly title: string;
  readonly prompt: string;
  /** Returns the problem with the passphrase, if any; the box then stays open. `signal` aborts when the user closes the box. */
  readonly check: (passphrase: string, signal: AbortSignal) => Promise<string | undefined> | string | undefined;
}

/** Undefined: the user cancelled. The passphrase is not trimmed, because it may start or end with a space. */
export async function askPassphrase({ title, prompt, check }: Question): Promise<string | undefined> {
  const closed = new AbortController();
  const box = vscode.window.createInputBox();
  Object.assign(box, { title, prompt, password: true, ignoreFocusOut: true });
  try {
    return await new Promise<string | undefined>((resolve, reject) => {
      const accept = async (): Promise<void> => {
        if (box.busy) return; // Ignore Enter while the passphrase is being checked.
        const { value } = box;
        box.busy = true;
        box.enabled = false;
        const problem = value === '' ? 'Enter the passphrase.' : await check(value, closed.signal);
        box.busy = false;
        box.enabled = true;
        if (problem === undefined) resolve(value);
        else box.validationMessage = breakLinks(problem);
      };
      box.onDidAccept(() => void accept().catch(reject));
      box.onDidChangeValue(() => (box.validationMessage = undefined));
      box.onDidHide(() => resolve(undefined));
      box.show();
    });
  } finally {
    closed.abort();
    box.dispose();
  }
}
