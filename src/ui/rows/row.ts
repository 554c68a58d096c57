import * as vscode from 'vscode';
import type { Target, Targeted } from '../target';

export interface RowFacts {
  /** Must not change with the label, so that VS Code keeps expansion and selection. */
  readonly id: string;
  readonly label: string;
  readonly description?: string | undefined;
  readonly icon?: vscode.ThemeIcon | undefined;
  /** The `contextValue`, which menus check as `viewItem`. */
  readonly context?: string;
  readonly tooltip?: vscode.MarkdownString | string | undefined;
  /** Additional text for screen readers, after label and description. */
  readonly screenReaderText?: string | undefined;
  readonly target?: Target | undefined;
  /** The id of a simulated failure. */
  readonly faultId?: string;
  readonly command?: vscode.Command | undefined;
  readonly isExpanded?: boolean;
  readonly children?: () => Row[];
}

/** A row of the tree. VS Code keeps the object until the row above is refreshed. */
export class Row implements Targeted {
  readonly isRow = true;
  #facts: RowFacts;
  /** What VS Code shows. Absent: it has not asked. */
  #shownText: string | undefined;
  /** Absent: VS Code has not asked since it got the text. */
  #shownTooltip: string | undefined;
  /** Facts with another text, until VS Code asks for it. */
  #nextFacts: RowFacts | undefined;
  #shownChildren: readonly Row[] | undefined;

  constructor(facts: RowFacts) {
    this.#facts = facts;
  }

  get facts(): RowFacts {
    return this.#facts;
  }

  get target(): Target | undefined {
    return this.facts.target;
  }

  get faultId(): string | undefined {
    return this.facts.faultId;
  }

  /** VS Code shows an error instead of two rows with one id, such as a stopping process and its successor. So the second is numbered. */
  children(): Row[] {
    const counts = new Map<string, number>();
    return (this.facts.children?.() ?? []).map((row) => {
      const number = (counts.get(row.facts.id) ?? 0) + 1;
      counts.set(row.facts.id, number);
      return number === 1 ? row : numbered(row, number);
    });
  }

  /** For VS Code, which keeps these rows. */
  showChildren(): Row[] {
    const children = this.children();
    this.#shownChildren = children;
    return children;
  }

  /** For VS Code, which asks when the pointer rests on the row, and keeps the answer until the row is refreshed. */
  showTooltip(): vscode.MarkdownString | string {
    this.#shownTooltip = this.#tooltipText();
    return this.facts.tooltip ?? '';
  }

  /** After a collapse. An app's details are read only while its row is open, and the refresh makes VS Code ask again when it opens. */
  hideChildren(): void {
    this.#shownChildren = undefined;
    this.#shownText = '';
  }

  /**
   * Takes over the content of `row` and returns the rows to refresh. While VS Code refreshes a row, it forgets the rows below: a
   * command from their menu would be called without its row. So only rows that look different are refreshed. Tooltips have figures
   * that change at each check, so one counts only if VS Code has asked for it.
   */
  update(row: Row): Row[] {
    const hasOldTooltip = this.#shownTooltip !== undefined && this.#shownTooltip !== row.#tooltipText();
    if (hasOldTooltip || (this.#shownText !== undefined && this.#shownText !== row.#text())) {
      // VS Code may be about to ask for the rows below the old text. They must be as old, or "healthy" stands above dead nodes.
      this.#nextFacts = row.#facts;
      this.#shownChildren = undefined;
      return [this];
    }
    this.#facts = row.#facts;
    this.#nextFacts = undefined;
    const shown = this.#shownChildren;
    const children = shown === undefined ? [] : this.children();
    const idsOf = (rows: readonly Row[] = []): string => rows.map(({ facts }) => facts.id).join('\n');
    if (idsOf(children) !== idsOf(shown)) {
      this.#shownChildren = undefined;
      return [this];
    }
    return children.flatMap((child, index) => shown?.[index]?.update(child) ?? []);
  }

  /** Everything that VS Code shows or uses, except for the tooltip and the rows below. */
  #text(): string {
    const { children, icon, ...texts } = this.facts;
    return JSON.stringify([{ ...texts, tooltip: undefined }, icon?.id, icon?.color?.id, children !== undefined]);
  }

  #tooltipText(): string {
    const { tooltip = '' } = this.facts;
    return typeof tooltip === 'string' ? tooltip : tooltip.value;
  }

  toTreeItem(): vscode.TreeItem {
    this.#facts = this.#nextFacts ?? this.#facts;
    this.#nextFacts = undefined;
    // VS Code has just forgotten both.
    this.#shownChildren = undefined;
    this.#shownTooltip = undefined;
    const { facts } = this;
    this.#shownText = this.#text();
    const item = new vscode.TreeItem(facts.label, this.#collapsible());
    item.id = facts.id;
    item.description = facts.description ?? '';
    if (facts.icon !== undefined) item.iconPath = facts.icon;
    if (facts.context !== undefined) item.contextValue = facts.context;
    if (facts.command !== undefined) item.command = facts.command;
    item.accessibilityInformation = { label: this.#screenReaderLabel() };
    return item;
  }

  /** Starts with the visible text, so that speech input can select the row by it (WCAG 2.5.3). */
  #screenReaderLabel(): string {
    const { label, description, screenReaderText } = this.facts;
    const visible = [label, ...(description ?? '').split(' · ')].filter((part) => part !== '').join(', ');
    return screenReaderText === undefined ? visible : `${visible}. ${screenReaderText}`;
  }

  #collapsible(): vscode.TreeItemCollapsibleState {
    if (this.facts.children === undefined) {
      return vscode.TreeItemCollapsibleState.None;
    }
    return this.facts.isExpanded === true
      ? vscode.TreeItemCollapsibleState.Expanded
      : vscode.TreeItemCollapsibleState.Collapsed;
  }
}

function numbered({ facts }: Row, number: number): Row {
  const { id, children } = facts;
  return new Row({
    ...facts,
    id: `${id}#${number}`,
    ...(children && { children: () => children().map((row) => numbered(row, number)) }),
  });
}

/**
 * Joins as many leading parts as fit into `room` characters, and always the first. VS Code would cut a longer description in the
 * middle of a word in a sidebar of the default width. The row's tooltip must have what is left out.
 */
export function fitParts(parts: readonly (string | undefined)[], room: number): string {
  const shown = parts.filter((part) => part !== undefined);
  while (shown.length > 1 && shown.join(' · ').length > room) shown.pop();
  return shown.join(' · ');
}
