/** The statements of a SQL file, and what they do to a database that is in use. */
import type { SqlEffect, SqlOffer, SqlText } from '../../model/tables';

export interface Statement {
  /** As it is written, on one line and without comments. */
  readonly text: string;
  /** In lower case, without strings and the bodies of functions. A DO block keeps all, because it runs at once. */
  readonly bare: string;
}

const COMMENT = String.raw`--.*|/\*[^]*?(?:\*/|$)`;
const TOKEN = new RegExp(
  [
    COMMENT,
    // A command of psql.
    String.raw`\\.*`,
    String.raw`(?<![\w$])e'(?:\\[^]|[^'\\])*(?:'|$)|'[^']*(?:'|$)|"[^"]*(?:"|$)`,
    String.raw`(?<![\w$])(\$\w{0,63}\$)[^]*?(?:\1|$)`,
    // The end of a statement, with the rows of a COPY.
    String.raw`;(?:(?<=\bfrom\s+stdin\b[^;]{0,200};)[^]*?(?:\n\\\.|$))?`,
  ].join('|'),
  'gi',
);
const COMMENTS = new RegExp(COMMENT, 'g');

const onOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

export function listStatements(sql: string): Statement[] {
  const statements: Statement[] = [];
  const script = `${sql}\n;`;
  let text = '';
  let bare = '';
  let from = 0;
  for (const { 0: token, index } of script.matchAll(TOKEN)) {
    const before = script.slice(from, index);
    const isCode = !/^[-/\\;]/.test(token);
    from = index + token.length;
    text += before + (isCode ? token : ' ');
    bare += before + (token.startsWith('"') ? token.replaceAll(/[^\p{L}\w"]/gu, '_') : isCode ? " '' " : ' ');
    if (!token.startsWith(';')) continue;
    if (/^\s*do\b/i.test(bare)) bare = text.replaceAll(COMMENTS, ' ');
    if (text.trim() !== '')
      statements.push({ text: onOneLine(text), bare: onOneLine(bare.toLowerCase().replaceAll('"', '')) });
    text = '';
    bare = '';
  }
  return statements;
}

const REMOVES =
  /^(?:drop|truncate|delete) |^(?:alter|do|with|merge)\b.*(?:(?<!commit )\b(?:drop|truncate) |\bdelete from |\bthen delete\b)|^update (?!.* where ).*= ?null\b/;
/** Of the statements that remove something, these leave all rows and columns. */
const KEEPS_DATA =
  /\bdrop (?:constraint|default|not null|identity|expression|index|trigger|policy|rule|(?:materialized )?view|(?:function|procedure|type|domain|sequence|extension)(?!.* cascade\b))\b/g;
const BUILDS = /\b(?:create (?!schema |extension )|add |insert into )/;
/** What a script that clears a database has around its work. */
const ACCOMPANIES =
  /^(?:begin|start|commit|end|set|reset|grant|revoke|comment|select|vacuum|analyze|create (?:schema|extension|database)|alter (?:schema|sequence|default))\b/;

const removes = ({ bare }: Statement): boolean => REMOVES.test(bare);

export const losesData = ({ bare }: Statement): boolean =>
  REMOVES.test(bare) && REMOVES.test(bare.replaceAll(KEEPS_DATA, ''));

export const onlyRemove = (statements: readonly Statement[]): boolean =>
  statements.some(removes) &&
  statements.every((each) => (removes(each) ? !BUILDS.test(each.bare) : ACCOMPANIES.test(each.bare)));

const TABLE = String.raw`(?:if (?:not )?exists )?(?:only )?(?:[^ (.]+\.)?([^ (;]+)`;
const CREATED = new RegExp(`^create (?:\\w+ )?(?:table|view) ${TABLE}`);
const INDEXED = new RegExp(
  String.raw`\bcreate (?:unique )?index (?:[^ ]+ ){0,5}?on ${TABLE}|\balter table ${TABLE} [^;]*\b(?:unique|primary key|exclude)\b(?! using index)|^reindex\b`,
);

const MAX_SHOWN = 160;

/** A long statement is shown by its start, and by the places at which it removes something. */
function shorten(text: string): string {
  if (text.length <= MAX_SHOWN) return text;
  const places = text.match(/(?<!^|\bon )\b(?:drop|truncate|delete)\b[^,;]{0,80}/gi) ?? [];
  return `${[text.slice(0, MAX_SHOWN / 2), ...places.slice(0, 20)].join(' … ')} …`;
}

/** What the user should know before the texts run. An index on a table that they create keeps nobody waiting. */
export function listEffects(texts: readonly SqlText[]): Pick<SqlOffer, 'removing' | 'blocking'> {
  const created = new Set<string>();
  const effects = { removing: [] as SqlEffect[], blocking: [] as SqlEffect[] };
  for (const { file, text } of texts)
    for (const each of listStatements(text)) {
      const effect = { file, statement: shorten(each.text) };
      const table = each.bare.includes(' if not exists ') ? undefined : CREATED.exec(each.bare)?.[1];
      if (table !== undefined) created.add(table);
      if (removes(each)) effects.removing.push(effect);
      const indexed = INDEXED.exec(each.bare);
      if (indexed !== null && !created.has(indexed[1] ?? indexed[2] ?? '')) effects.blocking.push(effect);
    }
  return effects;
}
