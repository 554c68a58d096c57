/** While VS Code redraws a row, it forgets the rows below it. A command from their menus is then called without its row. */
import * as vscode from 'vscode';
import { showInfo } from '../dialogs';
import type { Targeted } from '../target';
import { isInTitle, isOnRow, type Contributions } from './rowMenus';
import type { Services } from './services';

const contributionsOf = ({ context }: Services): Contributions =>
  (context.extension.packageJSON as { contributes: Contributions }).contributes;

/**
 * A row's menu passes the row and the selection, while the palette and keys pass nothing. The buttons of the view's title pass the
 * same two, but need no row.
 */
export const hasLostRow = (services: Services, id: string, args: readonly unknown[]): boolean =>
  args.length === 2 && (args[0] ?? undefined) === undefined && !isInTitle(contributionsOf(services), id);

/** Asks even if there is one choice, because the clicked row may be gone. Undefined: cancelled. */
export async function askForLostRow(services: Services, id: string): Promise<Targeted | undefined> {
  const contributions = contributionsOf(services);
  const title = contributions.commands.find(({ command }) => command === id)?.title ?? id;
  const items = services.tree
    .shownRows()
    .filter(({ row }) => isOnRow(contributions, id, row.facts.context ?? ''))
    .map(({ row, above }) => ({
      label: row.facts.label,
      description: [above.join(' › '), row.facts.description].filter(Boolean).join(' · '),
      row,
    }));
  if (items.length === 0) {
    void showInfo(`The row has changed since you clicked it, so "${title}" did not run.`);
    return undefined;
  }
  const list = vscode.window.createQuickPick<(typeof items)[number]>();
  list.title = `Which row did you click for "${title}"?`;
  list.placeholder = 'VS Code was redrawing the tree, and did not pass the row on';
  list.ignoreFocusOut = true;
  list.matchOnDescription = true;
  list.items = items;
  list.activeItems = []; // Enter must not go on with the first row.
  try {
    return await new Promise((resolve) => {
      list.onDidChangeSelection(([chosen]) => chosen && resolve(chosen.row));
      list.onDidHide(() => resolve(undefined));
      list.show();
    });
  } finally {
    list.dispose();
  }
}
