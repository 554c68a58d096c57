import type * as vscode from 'vscode';

type Item = vscode.QuickPickItem;

/** A fake for `createQuickPick`. `answer` gives the item that the user clicks, or a text that she types before Enter. */
export function answeredList(answer: (items: readonly Item[], title: string) => Item | string | undefined) {
  const listeners = new Map<string, (value: string) => void>();
  const on = (event: string) => (listener: (value: string) => void) => {
    listeners.set(event, listener);
    return { dispose: () => listeners.delete(event) };
  };
  const list = {
    title: '',
    value: '',
    items: [] as readonly Item[],
    selectedItems: [] as readonly Item[],
    onDidChangeValue: on('change'),
    onDidChangeActive: on('active'),
    onDidAccept: on('accept'),
    onDidHide: on('hide'),
    onDidTriggerButton: on('button'),
    dispose: () => undefined,
    show(): void {
      let chosen = answer(list.items, list.title);
      if (typeof chosen === 'string') {
        list.value = chosen;
        listeners.get('change')?.(chosen);
        // VS Code puts the shortest label that begins with the text first, and ignores icons.
        const textOf = ({ label }: Item): string => label.replace(/^\$\(\S+\) /, '');
        const matches = list.items.filter((item) => textOf(item).toLowerCase().startsWith(list.value.toLowerCase()));
        [chosen] = matches.sort((a, b) => textOf(a).length - textOf(b).length);
        chosen ??= list.items.find(({ alwaysShow }) => alwaysShow);
      }
      list.selectedItems = chosen === undefined ? [] : [chosen];
      listeners.get(chosen === undefined ? 'hide' : 'accept')?.('');
    },
  };
  return list;
}
