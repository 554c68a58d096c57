/** pg_dump empties the search path, but the bodies of functions, and some operators, still name things without their schemas. */
import { quoteName } from '../sql';
import { bytesOfParts, decode, literal, NAME, starting } from './names';

const DEFAULT_PATH = ['$user', 'public'];
/** A lookup tries each schema of the path, and some databases have thousands. */
const MAX_SCHEMAS = 50;

export const EMPTYING = starting(String.raw`SELECT pg_catalog\.set_config\('search_path', '', false\)`);
const SETTING = starting(
  String.raw`SET (?:SESSION )?"?search_path\b`,
  'RESET (?:ALL|search_path)',
  String.raw`SELECT (?:pg_catalog\.)?set_config\('search_path'`,
);
const OF_DATABASE = starting(String.raw`ALTER DATABASE ${NAME} SET "?search_path"?\s*(?:TO|=)(.*);`);
const VALUES = new RegExp(`(?:'[^']*')+|${NAME}`, 'g');

const listOf = (schemas: Iterable<string>): string =>
  [...new Set(schemas)].map((name) => (name === 'public' ? name : quoteName(name))).join(', ');

export class SearchPath {
  private declared = DEFAULT_PATH;
  private readonly ofExtensions = new Set<string>();
  private readonly others = new Set<string>(['public']);
  /** Identifies the session's path. Undefined while the file has chosen a path itself, which then also decides where it creates objects. */
  private current: string | undefined;

  /** Whether the statement is one that this class replaces. */
  takes(text: string): boolean {
    if (SETTING.test(text)) this.current = EMPTYING.test(text) ? '' : undefined;
    const values = OF_DATABASE.exec(text)?.[1]?.match(VALUES)?.slice(0, MAX_SCHEMAS);
    const names = values?.flatMap((each) =>
      each.startsWith("'") ? each.slice(1, -1).replaceAll("''", "'") : bytesOfParts(each),
    );
    if (names !== undefined) this.declared = names.filter((name) => name !== '');
    return names !== undefined;
  }

  addSchema(name: string, hasExtension = false): void {
    const schemas = hasExtension ? this.ofExtensions : this.others;
    if (schemas.size < MAX_SCHEMAS && name !== 'pg_catalog') schemas.add(name);
  }

  /** The setting for the restored database, if it needs one. */
  get result(): string | undefined {
    const path = listOf([...this.declared, ...this.ofExtensions]);
    return path === listOf(DEFAULT_PATH) ? undefined : decode(path);
  }

  /** What the app has on its path, and the schemas that it may add when it connects. In a dump, a name without a schema is pg_catalog's. */
  get lists(): [needed: string, others: string] {
    const needed = [...this.declared, ...this.ofExtensions].filter((name) => name !== 'pg_catalog');
    return [listOf(needed) || 'public', listOf(this.others)];
  }

  /** The SQL that must precede a statement. One that runs functions for a table in `schema` may need more than the app's path. */
  prepare(schema?: string): string {
    const key = `${this.declared.join()} ${this.ofExtensions.size} ${this.others.size} ${schema ?? ''}`;
    if (this.current === undefined || this.current === key) return '';
    this.current = key;
    const [needed, others] = this.lists;
    const path = schema === undefined ? needed : `${needed}, ${quoteName(schema)}, ${others}`;
    return `SELECT pg_catalog.set_config('search_path', ${literal(path)}, false);`;
  }
}
