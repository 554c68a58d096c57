import * as vscode from 'vscode';
import { parseConfigLines, type ParsedConfig } from '../../core/deploy/env/configLines';
import type { AppRules } from '../../core/model/apps/appRules';
import { breakLinks } from '../breakLinks';
import { showInputBox } from '../dialogs';
import { list } from '../words';

const PROMPT = 'Type a name, or paste NAME=value or several lines of an .env file. NAME= sets an empty variable.';

/** An .env file may also have `NAME: value`. */
const hasValue = (text: string): boolean => /[=:]/.test(text);

/**
 * Asks for a name, or for names with values. As soon as the text has a value, it is masked. Undefined: the user cancelled.
 */
export async function askForConfigLines(
  rules: AppRules,
  title: string,
  typed = '',
): Promise<string | Readonly<Record<string, string>> | undefined> {
  const box = vscode.window.createInputBox();
  box.title = title;
  box.prompt = breakLinks(PROMPT);
  box.placeholder = 'DATABASE_URL';
  box.ignoreFocusOut = true;
  let shown = 0;
  const show = async (value: string): Promise<void> => {
    box.password = hasValue(value);
    const turn = ++shown;
    const answer = readAnswer(rules, await restoreLines(value));
    if (turn !== shown) return; // Another change came first.
    box.validationMessage = breakLinks(value === '' || !('problem' in answer) ? undefined : answer.problem);
    const names = 'values' in answer ? Object.keys(answer.values) : [];
    box.prompt = breakLinks(names.length === 0 ? PROMPT : `Press Enter to set ${list(names)}.`);
  };
  try {
    return await new Promise((resolve) => {
      box.onDidChangeValue((value) => void show(value));
      box.onDidAccept(async () => {
        const answer = readAnswer(rules, await restoreLines(box.value));
        if ('problem' in answer) box.validationMessage = breakLinks(answer.problem);
        else resolve('name' in answer ? answer.name : answer.values);
      });
      box.onDidHide(() => resolve(undefined));
      box.value = typed;
      if (typed !== '') void show(typed);
      box.show();
    });
  } finally {
    box.dispose();
  }
}

/** An input box joins pasted lines. The clipboard still has them. */
async function restoreLines(value: string): Promise<string> {
  if (!hasValue(value)) return value;
  const copied = await vscode.env.clipboard.readText();
  const isPasted = /[\r\n]/.test(copied.trim()) && copied.replace(/\s/g, '') === value.replace(/\s/g, '');
  return isPasted ? copied : value;
}

function readAnswer(rules: AppRules, text: string): ParsedConfig | { readonly name: string } {
  if (hasValue(text)) return parseConfigLines(rules, text);
  const name = text.trim();
  const problem = rules.configKeyProblem(name);
  return problem === undefined ? { name } : { problem };
}

/** Undefined: the user cancelled. The box hides the old value, so an empty answer would erase it unseen. */
export async function askForValue(rules: AppRules, title: string, name: string): Promise<string | undefined> {
  const value = await showInputBox({
    title,
    prompt: `Value of ${name}. All processes of the app restart with it.`,
    password: true,
    ignoreFocusOut: true,
    validateInput: (text) =>
      text === '' ? 'Enter a value, or press Escape to change nothing.' : rules.configValueProblem(text, name),
  });
  return value === '' ? undefined : value;
}
