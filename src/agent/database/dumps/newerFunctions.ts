/** Supplies the functions of PostgreSQL 18 that make ids. pg_dump names them without a schema, as it does only with built-in ones. */
import { blankOut } from '../../../core/deploy/sql/lexer';
import { call } from './helper';
import { literal, NAME, starting } from './names';

const FUNCTIONS = '"?(uuidv[47])"?';
const CALLED = new RegExp(String.raw`(?<![\w."])(?:pg_catalog\.)?${FUNCTIONS}\s*\(`, 'gi');
const DEFINING = starting(String.raw`CREATE (?:OR REPLACE )?FUNCTION (?:${NAME}\.)?${FUNCTIONS}\s*\(`);
const READING_TIME = /\buuid_extract_timestamp\s*\(/i;

const callsIn = (text: string): string[] => [...text.matchAll(CALLED)].map(([, name = '']) => name.toLowerCase());

export class NewerFunctions {
  /** Ours would hide a function of the dump's own. */
  private readonly own = new Set<string>();
  private readonly supplied = new Set<string>();
  /** What bodies call. The dump may still define it. */
  private readonly called = new Set<string>();
  private readsTimes = false;

  constructor(private readonly notes: Set<string>) {}

  get wontWork(): string[] {
    return this.readsTimes && this.supplied.has('uuidv7')
      ? [
          'The dump uses uuid_extract_timestamp, which returns NULL for the ids of uuidv7 before PostgreSQL 18. A generated column that uses it is therefore empty. Read the time from the first 12 hexadecimal digits of the id, which are milliseconds since 1970.',
        ]
      : [];
  }

  /** The SQL that must precede a definition. */
  prepare(text: string): string {
    this.readsTimes ||= READING_TIME.test(text);
    const defined = DEFINING.exec(text)?.[1];
    if (defined !== undefined) this.own.add(defined.toLowerCase());
    const calls = callsIn(text);
    for (const name of calls) this.called.add(name);
    return calls.length === 0 ? '' : this.supply(callsIn(blankOut(text)));
  }

  /** The SQL that must precede the first statement that may run a function. */
  prepareBodies(): string {
    return this.supply([...this.called]);
  }

  private supply(names: readonly string[]): string {
    const lacking = [...new Set(names)].filter((name) => !this.own.has(name) && !this.supplied.has(name));
    for (const name of lacking) {
      this.supplied.add(name);
      this.notes.add(`PostgreSQL 17 lacks the function ${name} of version 18, so one that does the same was added.`);
    }
    return lacking.map((name) => call('supply_function', literal(name))).join('');
  }
}
