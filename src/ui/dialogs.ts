import { homedir } from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { breakLinks, linkAddresses } from './breakLinks';

type Show = typeof vscode.window.showInformationMessage;

/** A modal dialog can't show links: it would show their brackets. */
const isModal = (options: string | vscode.MessageOptions | undefined): boolean =>
  typeof options === 'object' && options.modal === true;

const showWith = (name: `show${'Information' | 'Warning' | 'Error'}Message`): Show =>
  // The other arguments are passed on unchanged, so all of VS Code's overloads work.
  ((message: string, ...rest: string[]) =>
    vscode.window[name](isModal(rest[0]) ? breakLinks(message) : linkAddresses(message), ...rest)) as Show;

/** All notifications and dialogs are shown through these three, so that only web addresses become links. */
export const showInfo = showWith('showInformationMessage');
export const showWarning = showWith('showWarningMessage');
export const showError = showWith('showErrorMessage');

interface InputOptions extends Omit<vscode.InputBoxOptions, 'validateInput'> {
  readonly validateInput?: (text: string) => string | undefined;
}

/** Asks for a text. VS Code renders links in the prompt and in the validation message too. */
export const showInputBox = ({ prompt, validateInput, ...options }: InputOptions): Thenable<string | undefined> =>
  vscode.window.showInputBox({
    ...options,
    ...(prompt !== undefined && { prompt: linkAddresses(prompt) }),
    ...(validateInput !== undefined && { validateInput: (text: string) => breakLinks(validateInput(text)) }),
  });

/** Asks in a modal dialog with one button. */
export const confirm = async (question: string, detail: string, button: string): Promise<boolean> =>
  (await showWarning(question, { modal: true, detail }, button)) === button;

/** Reports the result of a command to a user. An API caller gets no message. */
export function tell(call: { readonly by: 'user' | 'apiCaller' }, message: string): void {
  if (call.by === 'user') void showInfo(message);
}

type Options = Omit<vscode.QuickPickOptions, 'ignoreFocusOut' | 'canPickMany'>;

/** Lets the user choose one item. The list stays open when the focus moves, for example while the command palette closes. */
export function choose(items: readonly string[], options: Options): Thenable<string | undefined>;
export function choose<T extends vscode.QuickPickItem>(items: readonly T[], options: Options): Thenable<T | undefined>;
export function choose(
  items: readonly string[] | readonly vscode.QuickPickItem[],
  options: Options,
): Thenable<unknown> {
  // VS Code takes texts and items alike, but its types have an overload for each.
  return vscode.window.showQuickPick(items as readonly vscode.QuickPickItem[], { ...options, ignoreFocusOut: true });
}

/** The item of a list that adds to it. `typed` describes it once it shows the user's text, such as "new app". */
interface NewItem extends vscode.QuickPickItem {
  readonly typed: string;
  /** Hides the secret part of the text in the label. */
  readonly mask?: (text: string) => string;
}

/** After an Enter on outdated items, the window has had time to show the new ones when this has passed. */
const RELABEL_MS = 1_000;

/**
 * Like `choose`, but a text that is no item's label, in upper or lower case, takes the place of the `NewItem`. Choosing that item resolves with the text, which
 * may be empty. VS Code sorts it before the labels that only contain the text, so Enter takes no other item by mistake.
 */
export async function chooseOrAdd<T extends vscode.QuickPickItem>(
  items: readonly (T | NewItem)[],
  { title, placeHolder }: Pick<Options, 'title' | 'placeHolder'>,
): Promise<T | string | undefined> {
  const isNew = (item: T | NewItem): item is NewItem => 'typed' in item;
  const box = vscode.window.createQuickPick<T | NewItem>();
  Object.assign(box, { title, placeholder: placeHolder, ignoreFocusOut: true, items });
  // The window confirms a new label by moving the focus to it. Until then, Enter takes an item that only contains the text.
  let isOutdated = false;
  try {
    return await new Promise((resolve) => {
      box.onDidChangeValue((value) => {
        const text = value.trim();
        const isListed = text === '' || items.some(({ label }) => label.toLowerCase() === text.toLowerCase());
        isOutdated = !isListed;
        // The items keep their places, because VS Code reports a choice by its index.
        box.items = items.map((item) =>
          isListed || !isNew(item)
            ? item
            : { ...item, label: `$(add) ${item.mask?.(text) ?? text}`, description: item.typed, alwaysShow: true },
        );
      });
      box.onDidChangeActive((active) => (isOutdated &&= !active.some(isNew)));
      box.onDidAccept(() => {
        const [chosen] = box.selectedItems;
        if (chosen === undefined) return;
        if (isNew(chosen)) resolve(box.value.trim());
        else if (isOutdated) setTimeout(() => (isOutdated = false), RELABEL_MS);
        else resolve(chosen);
      });
      box.onDidHide(() => resolve(undefined));
      box.show();
    });
  } finally {
    box.dispose();
  }
}

/** Like `choose`, with a check box for each item. */
export const chooseSeveral = <T extends vscode.QuickPickItem>(
  items: readonly T[],
  options: Options,
): Thenable<T[] | undefined> =>
  vscode.window.showQuickPick(items, { ...options, ignoreFocusOut: true, canPickMany: true });

/** Starts in the default folder of ssh-keygen, which most file dialogs hide. */
export async function chooseKeyFile(title: string, openLabel: string): Promise<string | undefined> {
  const defaultUri = vscode.Uri.file(path.join(homedir(), '.ssh'));
  return (await vscode.window.showOpenDialog({ title, openLabel, defaultUri }))?.[0]?.fsPath;
}
