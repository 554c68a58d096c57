import * as vscode from 'vscode';
import { answeredList } from '../answeredList';

type Asking = 'showWarningMessage' | 'showInformationMessage' | 'showErrorMessage' | 'showInputBox';
type Kind = Asking | 'createInputBox';

/** A dialog or input box that was shown, with all its texts. */
export interface Shown {
  readonly kind: Kind;
  readonly text: string;
  readonly buttons: readonly string[];
  /** The validation messages for rejected answers. */
  readonly complaints?: string[];
}

/**
 * Answers dialogs and input boxes, because VS Code rejects modal dialogs in tests. `restore` restores the original functions.
 * Each dialog gets the next answer and is cancelled when there is none left. An input box that stays open gets another answer.
 */
export function answerBoxes(...answers: (string | undefined)[]): { shown: Shown[]; restore(): void } {
  const shown: Shown[] = [];
  const kinds: Asking[] = ['showWarningMessage', 'showInformationMessage', 'showErrorMessage', 'showInputBox'];
  const originals = kinds.map((kind) => [kind, vscode.window[kind]] as const);
  for (const kind of kinds) {
    const answer = (...args: unknown[]): Promise<string | undefined> => {
      const buttons = args
        .slice(1)
        .flatMap((arg) =>
          typeof arg === 'string' ? arg : ((arg as Partial<vscode.MessageItem> | undefined)?.title ?? []),
        );
      shown.push({
        kind,
        text: args
          .filter((arg) => !buttons.includes(String(arg)))
          .map(textOf)
          .join('\n'),
        buttons,
      });
      return Promise.resolve(answers.shift());
    };
    Object.assign(vscode.window, { [kind]: answer });
  }
  const { createInputBox } = vscode.window;
  Object.assign(vscode.window, { createInputBox: () => answeredBox(shown, answers) });
  return {
    shown,
    restore: () => {
      Object.assign(vscode.window, { createInputBox });
      for (const [kind, original] of originals) Object.assign(vscode.window, { [kind]: original });
    },
  };
}

/** A fake input box that types the answers, each followed by Enter. */
function answeredBox(shown: Shown[], answers: (string | undefined)[]): Partial<vscode.InputBox> {
  const changed = new vscode.EventEmitter<string>();
  const accepted = new vscode.EventEmitter<void>();
  const hidden = new vscode.EventEmitter<void>();
  const complaints: string[] = [];
  let isOpen = true;
  const type = async (): Promise<void> => {
    const answer = answers.shift();
    if (answer === undefined) {
      hidden.fire();
      return;
    }
    fake.value = answer;
    changed.fire(answer);
    accepted.fire();
    await new Promise(setImmediate);
    if (!isOpen) return;
    complaints.push(textOf(fake.validationMessage));
    await type();
  };
  const fake: Partial<vscode.InputBox> & { value: string } = {
    value: '',
    onDidChangeValue: changed.event,
    onDidAccept: accepted.event,
    onDidHide: hidden.event,
    onDidTriggerButton: new vscode.EventEmitter<vscode.QuickInputButton>().event,
    show: () => {
      const text = [fake.title, fake.prompt, fake.placeholder].join('\n');
      shown.push({ kind: 'createInputBox', text, buttons: [], complaints });
      void type();
    },
    dispose: () => {
      isOpen = false;
    },
  };
  return fake;
}

const textOf = (value: unknown): string =>
  typeof value === 'object' && value !== null
    ? Object.values(value)
        .filter((each) => typeof each === 'string')
        .join('\n')
    : String(value);

/** Resolves when a tab with this title is open. It may appear after its command has ended. */
export async function tabOpened(title: RegExp): Promise<void> {
  const { tabGroups } = vscode.window;
  const isOpen = (): boolean => tabGroups.all.some(({ tabs }) => tabs.some(({ label }) => title.test(label)));
  await new Promise<void>((resolve) => {
    const check = (): void => {
      if (!isOpen()) return;
      subscription.dispose();
      resolve();
    };
    const subscription = tabGroups.onDidChangeTabs(check);
    check();
  });
}

/** Chooses the item whose label contains the next text. Returns the labels of each list. */
export function choosing(...texts: string[]): { lists: string[][]; restore(): void } {
  const { showQuickPick, createQuickPick } = vscode.window;
  const lists: string[][] = [];
  const choose = (items: readonly vscode.QuickPickItem[]): vscode.QuickPickItem | undefined => {
    lists.push(items.map(({ label }) => label));
    const text = texts.shift() ?? '';
    return items.find(({ label }) => text !== '' && label.includes(text));
  };
  Object.assign(vscode.window, {
    showQuickPick: (items: readonly vscode.QuickPickItem[]) => Promise.resolve(choose(items)),
    createQuickPick: () => answeredList(choose),
  });
  return { lists, restore: () => Object.assign(vscode.window, { showQuickPick, createQuickPick }) };
}
