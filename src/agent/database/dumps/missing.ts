/** Tells the user what a restore could not create. */
import * as v from 'valibot';
import { readRows, type SqlOptions } from '../sql';
import { HELPER_SCHEMA } from './helper';
import { starting } from './names';

/** The statement is from a newer PostgreSQL, so running it again would not help. */
const SYNTAX_ERROR = '42601';
const NO_SUCH_CAST = '42846';
/** pg_dump names only built-in functions without their schema. */
const NO_BUILT_IN = /^function \w+\(.*does not exist$/;
const MAY_BE_NEWER = 'It may need PostgreSQL 18, but the cluster has 17.';
const MAX_OBJECTS = 200;
const MAX_CHARACTERS = { name: 200, cause: 300, statement: 1_000 };

const Failure = v.object({
  line: v.nullable(v.number()),
  statement: v.string(),
  state: v.string(),
  cause: v.string(),
  outcome: v.string(),
  total: v.number(),
});
type Failure = v.InferOutput<typeof Failure>;

/** PostgreSQL can't check the values of a domain within arrays. */
const CANNOT_CHECK = "outcome = 'unchecked' AND state = '0A000' AND statement ~ '^ALTER DOMAIN'";
/** The comment on an object that was left out is no loss of its own. */
const FAILED = `outcome <> ALL ('{done,pinned}') AND state IS NOT NULL AND statement !~* '^COMMENT' AND NOT (${CANNOT_CHECK})`;

const readFailures = (condition: string, most: number, place: SqlOptions): Promise<Failure[]> =>
  readRows(
    Failure,
    `SELECT line, left(statement, ${MAX_CHARACTERS.statement + 1}) AS statement, left(state, 5) AS state,
        left(coalesce(cause, ''), ${MAX_CHARACTERS.cause}) AS cause, left(outcome, 20) AS outcome, count(*) OVER () AS total
      FROM ${HELPER_SCHEMA}.postponed WHERE state IS NOT NULL AND ${condition} ORDER BY abs(id) LIMIT ${most}`,
    place,
  );

/** Here the text is decoded, so a name may have any character. */
const ANY_NAME = String.raw`(?:(?:"[^"]*")+|[^\s".(;]+)`;
const FULL = String.raw`(${ANY_NAME}(?:\.${ANY_NAME})?)`;
const RELATION = `ALTER (?:TABLE|DOMAIN) (?:IF EXISTS )?(?:ONLY )?${FULL}`;
const CONSTRAINT = starting(`${RELATION} ADD CONSTRAINT ${FULL}`);
/** The user gets the statements of these, which are short and hold no passwords. */
const REPEATABLE: readonly (readonly [RegExp, string])[] = [
  [CONSTRAINT, 'The constraint $2 of $1'],
  [starting(`${RELATION} ALTER (?:COLUMN )?${FULL} SET DEFAULT`), 'The default of $1.$2'],
  [starting(`${RELATION} ALTER COLUMN ${FULL} SET EXPRESSION`), 'The expression that fills the column $1.$2'],
  [starting(`${RELATION} ALTER COLUMN ${FULL} SET NOT NULL`), 'The NOT NULL constraint of $1.$2'],
  [starting(`CREATE (?:UNIQUE )?INDEX (?:IF NOT EXISTS )?${FULL} ON (?:ONLY )?${FULL}`), 'The index $1 on $2'],
  [starting(`CREATE POLICY ${FULL} ON ${FULL}`), 'The policy $1 on $2'],
  [starting(`REFRESH MATERIALIZED VIEW ${FULL}`), 'The content of the materialized view $1'],
];
const EXTENSION = /^CALL \S+create_extension\(E'(.*?)'/;
const KINDS = 'VIEW|FUNCTION|PROCEDURE|AGGREGATE|TRIGGER|RULE|TYPE|DOMAIN|COLLATION|SERVER|TABLE|STATISTICS|LANGUAGE';
const OTHER = starting(`CREATE (?:OR REPLACE )?((?:\\w+ )?(?:${KINDS})) (?:IF NOT EXISTS )?${FULL}`);

const oneLine = (sql: string): string => sql.replaceAll(/\s*\n\s*/g, ' ');

function nameOf(statement: string): { name: string; isRepeatable: boolean } {
  for (const [pattern, form] of REPEATABLE) {
    const start = pattern.exec(statement)?.[0];
    if (start !== undefined)
      return { name: start.replace(pattern, form).slice(0, MAX_CHARACTERS.name), isRepeatable: true };
  }
  const [, kind = 'extension', object = EXTENSION.exec(statement)?.[1]] = OTHER.exec(statement) ?? [];
  const words = statement
    .replace(/['($;].*/s, '')
    .trim()
    .split(/\s+/)
    .slice(0, 8)
    .join(' ');
  const name = object === undefined ? `The object of "${words}"` : `The ${kind.toLowerCase()} ${object}`;
  return { name: name.slice(0, MAX_CHARACTERS.name), isRepeatable: false };
}

function describe({ line, statement, state, cause, outcome }: Failure): string {
  const { name, isRepeatable } = nameOf(statement);
  if (outcome === 'unchecked') {
    const validation = CONSTRAINT.exec(statement)?.[0].replace(/\sADD(?=\s+CONSTRAINT\s)/i, ' VALIDATE');
    const advice = validation === undefined ? '' : ` If you correct the old ones, run: ${oneLine(validation)};`;
    return `${name} is NOT VALID, so it checks only new and changed rows: ${cause}.${advice}`;
  }
  if (/^role ".*" does not exist$/.test(cause))
    return `${name} could not be created: ${cause}. The dump's roles were left out, because the app has only its own.`;
  const place = line === null ? '' : ` It is at line ${line} of the dump's SQL.`;
  if (state === SYNTAX_ERROR) return `${name} could not be created: ${cause}. ${MAY_BE_NEWER}${place}`;
  if (isRepeatable && statement.length <= MAX_CHARACTERS.statement)
    return `${name} could not be created: ${cause}. ${howToRepeat(state, cause)}${oneLine(statement)}`;
  const isNewer = state === NO_SUCH_CAST || NO_BUILT_IN.test(cause);
  const advice = isNewer ? ` ${MAY_BE_NEWER} Change it in the old database or in the dump, and restore again.` : '';
  return `${name} could not be created: ${cause}.${advice}${place}`;
}

/** The text before the statement, which by itself would fail in the same way. */
function howToRepeat(state: string, cause: string): string {
  const memory = /^memory required is (\d+) MB/.exec(cause)?.[1];
  if (memory !== undefined)
    return `To create it on nodes with that much free memory, run: SET maintenance_work_mem = '${Number(memory) + 1}MB'; `;
  if (state === NO_SUCH_CAST) return `${MAY_BE_NEWER} Replace that cast in this statement, and then run it: `;
  if (NO_BUILT_IN.test(cause))
    return `${MAY_BE_NEWER} Create a function of that name yourself, or replace its call, and then run: `;
  return cause.includes('does not exist') ? 'Once that exists, run: ' : 'To create it later, run: ';
}

/** Reads the outcome of a restore that has reached its end. Adds to `notes` what is complete, but needs the user's attention. */
export async function readMissing(place: SqlOptions, notes: Set<string>): Promise<string[]> {
  const examples = async (condition: string): Promise<string[]> =>
    (await readFailures(condition, 3, place)).map(({ statement }) => nameOf(statement).name);
  for (const name of await examples("outcome = 'pinned' AND statement ~* '^(CREATE\\s+(UNIQUE\\s+)?INDEX|REFRESH)'"))
    notes.add(
      `${name} was restored, but it calls a function that names something without its schema. PostgreSQL 17 can't run that in REINDEX, REFRESH or ANALYZE. Give the function a path with ALTER FUNCTION … SET search_path.`,
    );
  for (const name of await examples(CANNOT_CHECK))
    notes.add(`${name} is marked NOT VALID, because PostgreSQL can't check existing arrays. It checks new values.`);
  const failures = await readFailures(FAILED, MAX_OBJECTS, place);
  const more = (failures[0]?.total ?? 0) - failures.length;
  return [...failures.map(describe), ...(more > 0 ? [`${more} more objects could not be created.`] : [])];
}

/** A table can fail because its type, or the extension with that type, has failed before. */
export async function readEarlierFailure(place: SqlOptions): Promise<string> {
  const [first] = await readFailures(
    "statement ~* '^(CALL|CREATE\\s+(TYPE|DOMAIN|COLLATION|(OR\\s+REPLACE\\s+)?FUNCTION))'",
    1,
    place,
  );
  return first === undefined ? '' : ` An earlier failure may be the cause. ${describe(first)}`;
}
