import { readFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import * as v from 'valibot';

const text = v.optional(v.string());
const item = v.object({ command: text, submenu: text, when: text, group: text });
const manifest = v.object({
  contributes: v.object({
    commands: v.array(v.object({ command: v.string(), title: v.string() })),
    submenus: v.array(v.object({ id: v.string(), label: v.string() })),
    menus: v.record(v.string(), v.array(item)),
  }),
});
export const { commands, submenus, menus } = v.parse(
  manifest,
  JSON.parse(readFileSync('package.json', 'utf8')),
).contributes;

type Keys = Readonly<Record<string, string | boolean | number>>;

const TERM = /([\w.]+)(?: =~ \/((?:\\.|[^/])+)\/| (==|!=|>) ([\w.-]+))?/g;

/** Evaluates a `when` clause: each term first, then the operators, which are those of JavaScript. */
export function holds(when: string | undefined, keys: Keys): boolean {
  const terms = (when ?? '').replace(TERM, (_, key: string, pattern?: string, operator?: string, value?: string) => {
    if (pattern !== undefined) return String(new RegExp(pattern).test(String(keys[key] ?? '')));
    if (operator === '>') return String(Number(keys[key] ?? 0) > Number(value));
    return String(operator === undefined ? Boolean(keys[key]) : (keys[key] === value) === (operator === '=='));
  });
  if (!results.has(terms)) results.set(terms, runInNewContext(terms) === true);
  return results.get(terms) === true;
}

const results = new Map([['', true]]);

/** The titles in the context menu of a row, or in one of its submenus, in VS Code's order. */
export const menuOf = (viewItem: string, menu = 'view/item/context'): string[] =>
  (menus[menu] ?? [])
    .filter(({ group = '', when }) => !group.startsWith('inline') && holds(when, { view: 'deis.clusters', viewItem }))
    .sort((a, b) => (a.group ?? '').localeCompare(b.group ?? '', 'en', { numeric: true }))
    .map(
      ({ command, submenu }) =>
        commands.find((each) => each.command === command)?.title ??
        submenus.find(({ id }) => id === submenu)?.label ??
        '',
    );

/** The `when` clause under which the palette has the command. */
export const paletteRuleOf = (id: string): string | undefined =>
  menus['commandPalette']?.find(({ command }) => command === id)?.when;

export const paletteOf = (keys: Keys): string[] =>
  commands.filter(({ command }) => holds(paletteRuleOf(command), keys)).map(({ title }) => title);
