/** The environment variables that code hands to a client of PostgreSQL or to a library for sessions, whatever their names. */
import { ASSIGNMENT, READ } from './indirectReads';

const TAKES_URL = [
  String.raw`\bpgx(?:pool)?\.(?:Connect|New)\([\w.()]{1,40},`,
  String.raw`\.(?:Open|Connect|MustConnect)\("(?:postgres|pgx)",`,
  String.raw`\b(?:postgres\.Open|pgx(?:pool)?\.ParseConfig|create_(?:async_)?engine|(?:psycopg2?|asyncpg)\.(?:connect|create_pool)|postgres|pgp)\(`,
  String.raw`\bnew Sequelize\((?=[^,)]{1,100}(?:\)|,\s{0,40}\{))`,
  String.raw`\bconnectionString:`,
];
/** A value that is compared with another, as in `NODE_ENV === 'production' ? a : b`, only chooses what the client gets. */
const NOT_COMPARED = String.raw`(?!(?:[\w.?]|\(\)){0,120}\s{0,40}[!=]==?\s{0,40}(?![\s=]|undefined|null|""|''))`;
/** The name of an environment variable that is read in place, or else a variable of the code. */
const ARGUMENT = String.raw`\s{0,40}${NOT_COMPARED}(?:${READ}|(?:\w{1,30}\.)?(\w{1,60}))`;
const AS_URL = new RegExp(`(?:${TAKES_URL.join('|')})${ARGUMENT}`, 'g');
const OPTIONS =
  /\bnew (?:pg\.)?(?:Pool|Client)\(\{[^{}]{1,800}|\b(?:psycopg2?|asyncpg)\.connect\((?:[^()]|\([^()]{0,100}\)){1,800}/g;
const OPTION = new RegExp(
  String.raw`\b(host|port|user|password|database|dbname) ?[:=] ?(?:Number\(|parseInt\(|int\()?${ARGUMENT}`,
  'g',
);
/** node-postgres reads these if it gets no options. */
const IMPLICIT = ['HOST', 'PORT', 'USER', 'PASSWORD', 'DATABASE'];

const TAKES_SESSION_KEY = [
  String.raw`\bapp\.(?:secret_key|config\[["']SECRET_KEY["']\]) ?=`,
  String.raw`\b(?:session|expressSession|cookieSession)\(\{(?:(?!\}\))[^;]){0,500}?\bsecret:`,
  String.raw`\bSessionMiddleware,\s{0,40}secret_key=`,
  String.raw`\bNewCookieStore\(\[\]byte\(`,
];
const AS_SESSION_KEY = new RegExp(`(?:${TAKES_SESSION_KEY.join('|')})${ARGUMENT}`, 'g');

const COPY_OF_VALUE = new RegExp(ASSIGNMENT.source + NOT_COMPARED, 'g');
const findAssigned = (text: string) =>
  new Map([...text.matchAll(COPY_OF_VALUE)].map(([, variable, name]) => [variable, name]));

export function findSessionKeys(text: string): string[] {
  const assigned = findAssigned(text);
  return [...text.matchAll(AS_SESSION_KEY)].flatMap(([, name, variable]) => name ?? assigned.get(variable) ?? []);
}

/** The usual name of each, such as `DB_URL` for `DSN`. */
export function findConnectionReads(text: string): Map<string, string> {
  const assigned = findAssigned(text);
  const found = new Map<string, string>();
  const add = (name: string | undefined, field: string): void => {
    // The app listens on PORT.
    if (name !== undefined && name !== 'PORT') found.set(name, `DB_${field.toUpperCase()}`);
  };
  for (const [, name, variable] of text.matchAll(AS_URL)) add(name ?? assigned.get(variable), 'URL');
  for (const options of (text.match(OPTIONS) ?? []).filter((each) => /\b(?:database|dbname)\b/.test(each)))
    for (const [, field = '', name, variable] of options.matchAll(OPTION)) add(name ?? assigned.get(variable), field);
  if (/\bnew (?:pg\.)?(?:Pool|Client)\(\)/.test(text) && /["']pg["']/.test(text))
    for (const field of IMPLICIT) add(`PG${field}`, field);
  return found;
}
