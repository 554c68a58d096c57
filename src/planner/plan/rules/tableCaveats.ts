/** What only the owner may decide about the SQL and the scripts that create tables. */
import path from 'node:path';
import { hideInCommand } from '../../../core/hiding/hideInCommand';
import { hasSampleName } from '../../../core/deploy/sql/includes';
import { describeUnbound, findUnbound, haveOwnRole } from '../../../core/deploy/sql/rowSecurity';
import { isInIgnored, PASSWORD, type SqlFile } from '../../../core/deploy/sql/sqlFile';
import type { TableFiles } from '../../facts/tableFiles';
import { YES, type Sheet } from '../sheet';
import { describeCaveat, type Caveat } from './caveats';
import type { App } from './app';

const ASKED: readonly Caveat['kind'][] = [
  'mayReachOtherDatabase',
  'hasPasswords',
  'mayHaveAccounts',
  'isSeed',
  'isIgnored',
];

/** The others say why something would not work, so it is offered without a question. */
export const isAsked = (caveat: Caveat | undefined): caveat is Caveat =>
  caveat !== undefined && ASKED.includes(caveat.kind);

/** In quotes, and without what may be a password. */
export const showCommand = (command: string): string =>
  `"${hideInCommand(command.replaceAll(/export \w+=\S*; |\$ENTRYPOINT /g, '')).replace(
    '$CMD',
    "the image's command",
  )}"`;

/** Whether a command or a file runs: it has no caveat, or the owner has waved that aside. */
export function mayRun(
  sheet: Sheet,
  subject: string,
  { name, when, caveat }: { readonly name: string; readonly when: string; readonly caveat: Caveat | undefined },
): boolean {
  if (caveat === undefined) return true;
  const why = describeCaveat(caveat) ?? '';
  const question = {
    title: `Run ${name} ${when}?`,
    answers: [
      { label: "Don't Run It", detail: 'The database in the cluster stays empty' },
      { label: 'Run It', detail: `Check it first, because ${why}` },
    ],
    warning: `The deploy does not run ${name}, because ${why}. If the app needs it, check it, and then use Run Command in App or Open psql.`,
  };
  return isAsked(caveat) && sheet.ask(subject, question) === YES;
}

export const isIgnored = (file: string, { ignored = [] }: TableFiles): boolean => isInIgnored(file, ignored);

export function caveatOfIgnored(names: readonly string[], all: TableFiles): Caveat | undefined {
  const file = names.find((name) => isIgnored(name, all));
  return file === undefined ? undefined : { kind: 'isIgnored', file };
}

/** Django's mark for an account that can't log in, as a keyword or a key in code. */
const UNUSABLE_PASSWORD = /\bpassword['"]?\s*[=:]\s*(?:"!"|'!'|make_password\(None\))(?!\s*[+%.])/g;
/** The same in an INSERT of one row. */
const ONE_ROW = /\binsert\s+into\s[^(;]{1,200}\(([^()]*)\)\s*values\s*\(((?:'[^']*'|\(\)|[^'()])*)\)(?!\s*,)/gi;

export const withoutUnusablePasswords = (code: string): string =>
  code.replaceAll(UNUSABLE_PASSWORD, '').replaceAll(ONE_ROW, (insert, columns: string, row: string) => {
    const values = row.match(/(?:'[^']*'|[^',])+/g) ?? [];
    const passwords = columns.split(',').flatMap((name, index) => (PASSWORD.test(name) ? [values[index]] : []));
    return passwords.length > 0 && passwords.every((value) => value?.trim() === "'!'") ? '' : insert;
  });

/** An INSERT need not name its columns, so those of its table count. */
export function caveatOfPasswords(files: readonly SqlFile[]): Caveat | undefined {
  const columns = files.flatMap(({ defines }) => defines).map((name) => name.split('.'));
  const accounts = new Set(columns.flatMap(([table, column = '']) => (PASSWORD.test(column) ? table : [])));
  const found = files.find(({ hasPasswords, fills }) => hasPasswords || fills.some((table) => accounts.has(table)));
  return found && { kind: 'hasPasswords', file: found.name };
}

/** Rows that nothing shows to be harmless. What a function of the project inserts is not followed. */
export function caveatOfSqlRows(files: readonly SqlFile[]): Caveat | undefined {
  const inserting = new Set(files.flatMap(({ text, defines }) => (/\binsert\s+into\b/i.test(text) ? defines : [])));
  const found = files.find(
    ({ name, hasRows, mayHaveLogins, calls }) =>
      mayHaveLogins ||
      calls.some((each) => inserting.has(each)) ||
      (hasRows && hasSampleName(path.posix.basename(name))),
  );
  return caveatOfPasswords(files) ?? (found && { kind: 'mayHaveAccounts', file: found.name });
}

/** A role of the project's own stops the deploy. The gate asks about the SQL of `init`, but never sees what a command runs. */
export function judgeRowSecurity({ sheet }: App, { sql }: TableFiles): void {
  const found = findUnbound(sql);
  const [source] = found.values();
  if (source === undefined) return;
  const entries = [sheet.set.init?.sql ?? []].flat();
  const isInInit = [...found.values()].some((file) => entries.some((entry) => file.startsWith(entry)));
  const text = describeUnbound([...found.keys()]);
  if (haveOwnRole(sql) && !isInInit) sheet.refuse(source, text);
  else sheet.warn(source, text);
}
