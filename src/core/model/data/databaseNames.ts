/** An app's own database has the app's name as its id, and the empty name. An additional one has the id `APP.NAME`, such as `shop.cache`. */
import { MAX_ADDITIONAL_DATABASES } from '../../defaults/database';
import { lengthProblem, quoted } from '../nameRules';

/** With the longest name of an app, it still fits into the 64 characters of a record's name, and into PostgreSQL's 63. */
const MAX_NAME_LENGTH = 15;

export const databaseIdOf = (app: string, name: string): string => (name === '' ? app : `${app}.${name}`);
export const appOfDatabase = (id: string): string => id.replace(/\..*/s, '');
export const additionalNameOf = (id: string): string => id.slice(appOfDatabase(id).length + 1);

/** The variable in which the app gets the URL. Rails finds its additional databases under these names. */
export const variableOf = (name: string): string => `${name === '' ? '' : `${name.toUpperCase()}_`}DATABASE_URL`;

export function additionalNameProblem(name: string): string | undefined {
  if (!/^[a-z][a-z0-9]*$/.test(name))
    return `${quoted(name)} is not a name for a database. Use lowercase letters and digits, and begin with a letter, such as cache.`;
  // Rails would prefer PRIMARY_DATABASE_URL, and so leave the app's data behind.
  if (name === 'primary') return "The primary database is the app's own, in DATABASE_URL. Leave that name out.";
  return lengthProblem('The name', name, MAX_NAME_LENGTH);
}

export function additionalNamesProblem(names: readonly string[]): string | undefined {
  if (names.length === 0) return 'Enter at least one name, such as cache.';
  if (new Set(names).size > MAX_ADDITIONAL_DATABASES)
    return `An app can have at most ${MAX_ADDITIONAL_DATABASES} additional databases.`;
  return names.map(additionalNameProblem).find((problem) => problem !== undefined);
}
