import type { AppRules } from '../../core/model/apps/appRules';
import { chooseOrAdd, showInputBox } from '../dialogs';

interface Options {
  readonly rules: AppRules;
  readonly title: string;
  /** The initial text. */
  readonly value: string;
  readonly taken?: readonly string[];
}

const problemOf = (rules: AppRules, name: string, taken: readonly string[]): string | undefined =>
  taken.includes(name) ? `${name} already exists.` : rules.appNameProblem(name);

interface AppList {
  readonly title: string;
  readonly placeHolder?: string;
  /** What choosing an existing app means. */
  readonly description?: string;
  /** The first item, or else "New app…" is. */
  readonly suggested: string;
}

/** Lets the user choose one of the `taken` apps, or name a new one. Undefined: the user cancelled. */
export async function chooseOrNameApp(
  { suggested, description = '', ...list }: AppList,
  options: Options,
): Promise<string | undefined> {
  const { rules, taken = [] } = options;
  const add = { label: '$(add) New app…', typed: 'new app' };
  const apps = taken
    .toSorted((a, b) => Number(b === suggested) - Number(a === suggested) || (a < b ? -1 : 1))
    .map((label) => ({ label, description }));
  const items = taken.includes(suggested) ? [...apps, add] : [add, ...apps];
  const chosen = apps.length === 0 ? '' : await chooseOrAdd<(typeof apps)[number]>(items, list);
  if (typeof chosen !== 'string') return chosen?.label;
  if (chosen === '') return await askForAppName(options);
  return problemOf(rules, chosen, taken) === undefined ? chosen : await askForAppName({ ...options, value: chosen });
}

/** Asks for the name of a new app. Undefined: the user cancelled. */
export async function askForAppName({ rules, title, value, taken = [] }: Options): Promise<string | undefined> {
  const name = await showInputBox({
    title,
    prompt: 'Name of the app. It is the first part of its address.',
    placeHolder: 'my-app',
    value,
    ignoreFocusOut: true,
    validateInput: (text) => problemOf(rules, text.trim(), taken),
  });
  return name?.trim();
}
