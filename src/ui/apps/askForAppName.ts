import type { AppRules } from '../../core/model/apps/appRules';
import { showInputBox } from '../dialogs';

interface Options {
  readonly rules: AppRules;
  readonly title: string;
  /** The initial text. */
  readonly value: string;
  readonly taken?: readonly string[];
}

/** Asks for the name of a new app. Undefined: the user cancelled. */
export async function askForAppName({ rules, title, value, taken = [] }: Options): Promise<string | undefined> {
  const name = await showInputBox({
    title,
    prompt: 'Name of the app. It is the first part of its address.',
    placeHolder: 'my-app',
    value,
    ignoreFocusOut: true,
    validateInput: (text) =>
      taken.includes(text.trim()) ? `${text.trim()} already exists.` : rules.appNameProblem(text.trim()),
  });
  return name?.trim();
}
