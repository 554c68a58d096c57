/** The statements of a SQL file, and what they do to a database that is in use. */
import type { SqlEffect, SqlOffer, SqlText } from '../../model/tables';

export interface Statement {
  /** As it is written, on one line and without comments. */
  readonly text: string;
  /** In lower case, without strings and the bodies of functions. A DO block keeps all, because it runs at once, and a call also has what its function removes. */
  readonly bare: string;
}

const TOKEN = new RegExp(
  [
    // A comment, a command of psql, and the end of a statement.
    String.raw`--.*|/\*|\\.*|;`,
    String.raw`(?<![\w$])e'(?:\\[^]|[^'\\])*(?:'|$)|'[^']*(?:'|$)|"[^"]*(?:"|$)`,
    String.raw`(?<![\w$])(\$\w{0,63}\$)[^]*?(?:\1|$)`,
  ].join('|'),
  'gi',
);
const STRING_OR_COMMENT = /('[^']*')|--.*|\/\*[^]*?(?:\*\/|$)/g;
const ROUTINE = /^create (?:or replace )?(?:function|procedure) (?:[^ (.]+\.)?([^ (]+)/;

/** Each call repeats that much. */
const MAX_OF_BODY = 2_000;

const onOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();
const simplify = (text: string): string => onOneLine(text.toLowerCase().replaceAll('"', ''));
const withBody = (text: string): string => simplify(text.replaceAll(STRING_OR_COMMENT, '$1 '));

/** A comment may have others in it. */
function findCommentEnd(script: string, from: number): number {
  const marks = Object.assign(/\/\*|\*\//g, { lastIndex: from });
  let depth = 1;
  for (const { 0: mark, index } of script.matchAll(marks))
    if ((depth += mark === '/*' ? 1 : -1) === 0) return index + mark.length;
  return script.length;
}

function findRowsEnd(script: string, from: number): number {
  const end = script.indexOf('\n\\.', from);
  return end < 0 ? script.length : end;
}

function blankOut(token: string): string {
  if (token.startsWith('"')) return token.replaceAll(/[^\p{L}\w"]/gu, '_');
  return token === "''" ? " '' " : " '_' ";
}

function* splitStatements(sql: string): Generator<Statement> {
  const script = `${sql}\n;`;
  const tokens = new RegExp(TOKEN);
  let text = '';
  let bare = '';
  let from = 0;
  for (let found = tokens.exec(script); found !== null; found = tokens.exec(script)) {
    const [token] = found;
    const before = script.slice(from, found.index);
    const isCode = !/^[-/\\;]/.test(token);
    text += before + (isCode ? token : ' ');
    bare += before + (isCode ? blankOut(token) : ' ');
    if (token === '/*') tokens.lastIndex = findCommentEnd(script, tokens.lastIndex);
    if (token === ';') {
      if (/^\s*copy\b.*\bfrom\s+stdin\b/is.test(bare)) tokens.lastIndex = findRowsEnd(script, tokens.lastIndex);
      if (text.trim() !== '') yield { text, bare: simplify(bare) };
      text = '';
      bare = '';
    }
    from = tokens.lastIndex;
  }
}

/** `routines` has what each function removes, by its name. It gains the functions that `sql` creates. */
export function listStatements(sql: string, routines = new Map<string, string>()): Statement[] {
  return [...splitStatements(sql)].map(({ text, bare: given }) => {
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

export const losesData = ({ bare }: Statement): boolean =>
  REMOVES.test(bare) && REMOVES.test(bare.replaceAll(KEEPS_DATA, ''));

export const onlyRemove = (statements: readonly Statement[]): boolean =>
  statements.some(removes) &&
  statements.every((each) => (removes(each) ? !BUILDS.test(each.bare) : ACCOMPANIES.test(each.bare)));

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
  const places = text.match(/(?<!^|\bon )\b(?:drop|truncate|delete)\b[^,;]{0,80}/gi) ?? [];
  return `${[text.slice(0, MAX_SHOWN / 2), ...places.slice(0, 20)].join(' … ')} …`;
}

/** What the user should know before the texts run. An index on a table that they create blocks no writes. */
export function listEffects(texts: readonly SqlText[]): Pick<SqlOffer, 'removing' | 'blocking'> {
  const created = new Set<string>();
  const routines = new Map<string, string>();
  const effects = { removing: [] as SqlEffect[], blocking: [] as SqlEffect[] };
  for (const { file, text } of texts)
    for (const each of listStatements(text, routines)) {
      const effect = { file, statement: shorten(each.text) };
      const table = each.bare.includes(' if not exists ') ? undefined : CREATED.exec(each.bare)?.[1];
      if (table !== undefined) created.add(table);
      if (removes(each)) effects.removing.push(effect);
      const indexed = INDEXED.exec(each.bare);
      if (indexed !== null && !created.has(indexed[1] ?? indexed[2] ?? '')) effects.blocking.push(effect);
    }
  return effects;
}
