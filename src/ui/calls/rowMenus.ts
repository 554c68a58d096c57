/** Reads from package.json which rows offer a command. */

interface MenuItem {
  readonly command?: string | undefined;
  readonly submenu?: string | undefined;
  readonly when?: string | undefined;
}

export interface Contributions {
  readonly commands: readonly { readonly command: string; readonly title: string }[];
  readonly menus: Readonly<Record<string, readonly MenuItem[]>>;
}

export const isInTitle = ({ menus }: Contributions, id: string): boolean =>
  menus['view/title']?.some(({ command }) => command === id) === true;

/** Whether a row with this context has the command as a button, in its menu or in a submenu. */
export function isOnRow({ menus }: Contributions, id: string, context: string): boolean {
  const isIn = (menu: string): boolean =>
    (menus[menu] ?? []).some(
      ({ command, submenu, when }) =>
        (command === id || (submenu !== undefined && isIn(submenu))) && holds(when, context),
    );
  return isIn('view/item/context');
}

/** The menus of rows join only these tests of `viewItem`, and only by `&&`. A test compares this with a full evaluation. */
const TEST = /(!\()?viewItem (?:== ([\w.-]+)|=~ \/((?:\\.|[^/])+)\/)/g;

const holds = (when: string | undefined, context: string): boolean =>
  [...(when ?? '').matchAll(TEST)].every(
    ([, not, word, pattern]) =>
      (pattern === undefined ? context === word : new RegExp(pattern).test(context)) === (not === undefined),
  );
