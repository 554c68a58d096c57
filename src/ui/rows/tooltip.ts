import * as vscode from 'vscode';
import { escapeMarkdown } from '../words';

/** A title, a table of facts and explanations. Facts without a value are omitted. */
export function tooltip(
  title: string,
  facts: readonly (readonly [name: string, value: string | undefined])[],
  ...sentences: readonly (string | undefined)[]
): vscode.MarkdownString {
  const text = new vscode.MarkdownString();
  text.appendMarkdown(`**${escapeMarkdown(title)}**\n\n`);
  const rows = facts.filter((fact): fact is readonly [string, string] => fact[1] !== undefined);
  if (rows.length > 0) {
    const lines = rows.map(([name, value]) => `| ${escapeMarkdown(name)} | ${escapeMarkdown(value)} |`);
    text.appendMarkdown(['| | |', '|:--|:--|', ...lines, ''].join('\n'));
    text.appendMarkdown('\n');
  }
  for (const sentence of sentences) {
    if (sentence !== undefined && sentence !== '') text.appendMarkdown(`${escapeMarkdown(sentence)}\n\n`);
  }
  return text;
}
