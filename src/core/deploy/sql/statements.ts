/** The statements of a SQL file, and what they do to a database that is in use. */
import type { SqlEffect, SqlOffer, SqlText } from '../../model/deploys/tables';
import { replaceEnclosed, splitFile, withoutComments } from './lexer';

export interface Statement {
  /** As it is written, on one line and without comments. */
  readonly text: string;
  /** In lower case, without strings and the bodies of functions. A DO block keeps all, because it runs at once, and a call also has what its function removes. */
  readonly bare: string;
}

const ROUTINE = /^create (?:or replace )?(?:function|procedure) (?:[^ (.]+\.)?([^ (]+)/;

/** Each call repeats that much. */
const MAX_OF_BODY = 2_000;

const onOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();
const simplify = (text: string): string => onOneLine(text.toLowerCase().replaceAll('"', ''));
const decode = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();

/** Rewrites the code between dollar quotes. Any other string is left to `other`. */
function inBody(string: string, rewrite: (code: string) => string, other = string): string {
  const quote = /^\$[^$]*\$/.exec(string)?.[0];
  return quote === undefined ? other : `${quote} ${rewrite(string.slice(quote.length, -quote.length))} ${quote}`;
}

/** Also without the comments in the body of a function. */
const uncommented = (code: string): string =>
  replaceEnclosed(code, (kind, text) =>
    kind === 'comment' ? ' ' : kind === 'string' ? inBody(text, withoutComments) : text,
  );

const withBody = (text: string): string => simplify(uncommented(text));

const blankOut = (statement: string): string =>
  replaceEnclosed(statement, (kind, text) => {
    if (kind === 'name') return text.replaceAll(/[^\p{L}\w"]/gu, '_');
    return kind === 'comment' ? ' ' : text === "''" ? " '' " : " '_' ";
  });

/** Without their comments and semicolons. */
const splitStatements = (sql: string): string[] =>
  splitFile(sql)
    .pieces.flatMap(({ kind, text }) => (kind === 'statement' ? withoutComments(decode(text)).slice(0, -1) : []))
    .filter((text) => text.trim() !== '');

/** A file without its comments and its layout. */
export const codeOf = (sql: string): string =>
  splitFile(sql)
    .pieces.flatMap(({ kind, text }) => (kind === 'gap' ? [] : kind === 'statement' ? uncommented(text) : text))
    .join('')
    .replaceAll(/[ \t\r\n]+|;+$/g, '');

/** All that a file does at once, on one line and in lower case. It has no comments, strings, rows or bodies of functions. */
export function outlineOf(sql: string): string {
  const outline = (code: string, runsBodies = false): string =>
    replaceEnclosed(code, (kind, text) => {
      if (kind === 'name') return text;
      return kind === 'string' && runsBodies ? inBody(text, outline, ' ') : ' ';
    });
  const { pieces, unclosed } = splitFile(sql);
  const parts = pieces.map(({ kind, text }) => {
    if (kind !== 'statement') return kind === 'command' ? text : ' ';
    return outline(text, /^do\b/i.test(text)).replace(/\bbegin\s+atomic\b.*/is, ';');
  });
  return simplify(decode(parts.join('') + outline(unclosed)));
}

/** The name of the function or procedure that it creates. */
export const routineOf = ({ bare }: Statement): string | undefined => ROUTINE.exec(bare)?.[1];

/** `routines` has what each function removes, by its name. It gains the functions that `sql` creates. */
export function listStatements(sql: string, routines = new Map<string, string>()): Statement[] {
  return splitStatements(sql).map((text) => {
    const given = simplify(blankOut(text));
    const name = ROUTINE.exec(given)?.[1];
    const removing =
      name === undefined
        ? []
        : withBody(text)
            .split(';')
            .filter((part) => REMOVES.test(`do ${part}`));
    if (name !== undefined && removing.length > 0) routines.set(name, removing.join(';').slice(-MAX_OF_BODY));
    const bare = /^do\b/.test(given) ? withBody(text) : given;
    const called = /^(?:select|call|do|with)\b/.test(bare)
      ? (bare.match(/(?<![\p{L}\w])[\p{L}\w]+(?= ?\()/gu) ?? [])
      : [];
    const bodies = [...new Set(called)].flatMap((each) => routines.get(each) ?? []);
    return { text: onOneLine(text), bare: bodies.length === 0 ? bare : ['do', bare, ...bodies].join(' ') };
  });
}

const EMPTIES_COLUMN = String.raw`update [^;]{0,200}?\bset (?:(?! where )[^;]){0,2000}?= ?(?:null|'')(?= ?(?:[,;]|::|$|where |from ))`;
const REMOVES = new RegExp(
  [
    String.raw`^(?:drop|truncate|delete) |^${EMPTIES_COLUMN}`,
    String.raw`^(?:alter|do|with|merge|explain)\b.*\b(?:(?<!commit )(?:drop|truncate) |delete from |then delete\b|using null\b|${EMPTIES_COLUMN})`,
  ].join('|'),
);
/** Of the statements that remove something, these leave all rows and columns. */
const KEEPS_DATA =
  /\bdrop (?:constraint|default|not null|identity|expression|index|trigger|policy|rule|(?:materialized )?view|(?:function|procedure|type|domain|sequence|extension)(?!.* cascade\b))\b/g;
const BUILDS = /\b(?:create (?!schema |extension )|add |insert into )/;
/** What a script that clears a database has around its work. */
const ACCOMPANIES =
  /^(?:begin|start|commit|end|set|reset|grant|revoke|comment|select|vacuum|analyze|create (?:schema|extension|database)|alter (?:schema|sequence|default))\b/;

const removes = ({ bare }: Statement): boolean => REMOVES.test(bare);

const RENAMES_OR_OVERWRITES =
  /^(?:alter|do)\b.*\b(?:rename|set schema) |^(?:(?:do|with|merge)\b.*\b)?update [^;]{0,200}?\bset /;

/** The running code may miss what it takes away. */
export const isRisky = (statement: Statement): boolean =>
  removes(statement) || RENAMES_OR_OVERWRITES.test(statement.bare);

export const losesData = ({ bare }: Statement): boolean =>
  REMOVES.test(bare) && REMOVES.test(bare.replaceAll(KEEPS_DATA, ''));

export const onlyRemove = (statements: readonly Statement[]): boolean =>
  statements.some(removes) &&
  statements.every((each) => (removes(each) ? !BUILDS.test(each.bare) : ACCOMPANIES.test(each.bare)));

function withoutParentheses(text: string): string {
  let depth = 0;
  return text.replaceAll(/[()]|[^()]+/g, (part) => {
    depth += Number(part === '(') - Number(part === ')');
    return part === '(' && depth === 1 ? '()' : depth === 0 && part !== ')' ? part : '';
  });
}

/** A SELECT that only calls a function, such as `setval`, is run for its effect. */
export const onlyReads = ({ bare }: Statement): boolean =>
  /^(?:\(|(?:select|with|explain|show|table|values|set|begin|commit)\b)/.test(bare) &&
  !/(?<!\bfor |\bkey )\b(?:into|update|delete)\b/.test(bare) &&
  !/^select (?:[^ ]+ ?\(\)$|(?:\w+\.)?setval\b)/.test(withoutParentheses(bare));

const TABLE = String.raw`(?:if (?:not )?exists )?(?:only )?(?:public\.)?([^ (;]+)`;
const CREATED = new RegExp(`^create (?:\\w+ )?(?:table|view) ${TABLE}`);
const INDEXED = new RegExp(
  String.raw`\bcreate (?:unique )?index (?:[^ ]+ ){0,5}?on ${TABLE}|\balter table ${TABLE} [^;]*\b(?:unique|primary key|exclude)\b(?! using index)|^reindex\b`,
);

const MAX_SHOWN = 160;
/** Such a statement lists what it removes. */
const MAX_SHOWN_OF_DROP = 1_000;

/** A long statement is shown by its start, and by the places at which it removes something. */
function shorten(text: string): string {
  if (text.length <= MAX_SHOWN) return text;
  if (/^(?:drop|truncate)\b/i.test(text))
    return text.length <= MAX_SHOWN_OF_DROP ? text : `${text.slice(0, MAX_SHOWN_OF_DROP)} …`;
  const places = text.match(/(?<!^|\bon )\b(?:drop|truncate|delete|rename)\b[^,;]{0,80}/gi) ?? [];
  return `${[text.slice(0, MAX_SHOWN / 2), ...places.slice(0, 20)].join(' … ')} …`;
}

/** What the user should know before the texts run. An index on a table that they create blocks no writes. */
export function listEffects(texts: readonly SqlText[]): Pick<SqlOffer, 'risky' | 'blocking'> {
  const created = new Set<string>();
  const routines = new Map<string, string>();
  const effects = { risky: [] as SqlEffect[], blocking: [] as SqlEffect[] };
  for (const { file, text } of texts)
    for (const each of listStatements(text, routines)) {
      const effect = { file, statement: shorten(each.text) };
      const table = each.bare.includes(' if not exists ') ? undefined : CREATED.exec(each.bare)?.[1];
      if (table !== undefined) created.add(table);
      if (isRisky(each)) effects.risky.push(effect);
      const indexed = INDEXED.exec(each.bare);
      if (indexed !== null && !created.has(indexed[1] ?? indexed[2] ?? '')) effects.blocking.push(effect);
    }
  return effects;
}
