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
        const matches = list.items.filter((item) => textOf(item).startsWith(list.value));
        [chosen] = matches.sort((a, b) => textOf(a).length - textOf(b).length);
      }
      list.selectedItems = chosen === undefined ? [] : [chosen];
      listeners.get(chosen === undefined ? 'hide' : 'accept')?.('');
    },
  };
  return list;
}
