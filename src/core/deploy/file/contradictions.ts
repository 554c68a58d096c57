/** The mistakes that a schema can't see, because they lie between two keys. */
import type { AppRules } from '../../model/apps/appRules';
import { variableOf } from '../../model/data/databaseNames';
import { quoted } from '../../model/nameRules';
import { REDIS_VARIABLE } from '../../model/data/redis';
import { mistakeAt, type AppFile, type DeclaredApp } from './appFile';
import type { Difference } from './compare';
import { databasesOf, type LiveApp } from './fields';
import { APP_FIELDS, referencesIn, refersToStore, STORES } from './references';
import { suggest } from './schema';

interface Contradiction {
  /** From the key of the app on. */
  readonly keys: readonly string[];
  readonly message: string;
}

const REDIS_FIELDS = ['url', 'host', 'port', 'user', 'password'];
const DATABASE_FIELDS = [...REDIS_FIELDS, 'name'];

function checkWord(word: string, known: readonly string[], what: string): string | undefined {
  return known.includes(word) ? undefined : `${quoted(word)} is not ${what}.${suggest(word, known)}`;
}

/** The app may have a store that the file does not declare, so only the form of such a reference is checked here. */
export function checkReference([first = '', ...rest]: readonly string[], keys: readonly string[]): string | undefined {
  const unknown = checkWord(first, [...keys, ...STORES], 'an app of this file, or a store');
  if (unknown !== undefined) return `${unknown} To keep the reference as text, double its dollar sign.`;
  if (first === 'redis') return checkWord(rest.join('.'), REDIS_FIELDS, 'a field of a Redis');
  if (first !== 'database') return checkWord(rest.join('.'), APP_FIELDS, 'a field of an app');
  return checkWord(rest.slice(Number(rest.length > 1)).join('.'), DATABASE_FIELDS, 'a field of a database');
}

function checkVariable(app: DeclaredApp, name: string, keys: readonly string[]): string | undefined {
  const value = app.env?.[name];
  const text = typeof value === 'string' ? value : '';
  if (app.redis === true && name === REDIS_VARIABLE)
    return `The cluster sets ${name}, because the app has "redis". Remove one of the two.`;
  if (databasesOf(app).map(variableOf).includes(name) && !refersToStore(text))
    return `The cluster sets ${name}, because the app has "database". Remove one of the two, or compose the value from references such as \${{database.url}}.`;
  return referencesIn(text)
    .map((words) => checkReference(words, keys))
    .find((problem) => problem !== undefined);
}

function* checkApp(app: DeclaredApp, apps: readonly DeclaredApp[]): Generator<[string[], string | undefined]> {
  const keys = apps.map(({ key }) => key);
  const others = keys.filter((key) => key !== app.key);
  for (const key of ['folder', 'dockerfile', 'stage'] as const)
    if (app.image !== undefined && app[key] !== undefined)
      yield [[key], `An app with "image" is not built, so it has no "${key}". Remove one of the two.`];
  for (const [prefix, target] of Object.entries(app.paths ?? {}))
    yield [
      ['paths', prefix],
      checkWord(typeof target === 'string' ? target : target.app, others, 'another app of this file'),
    ];
  for (const name of Object.keys(app.env ?? {})) yield [['env', name], checkVariable(app, name, keys)];
  const twin = apps.find(({ internalName }) => internalName !== undefined && internalName === app.internalName);
  if (twin !== undefined && twin !== app)
    yield [['internalName'], `"${twin.key}" has the same internal name. Change one.`];
}

export function findContradiction(apps: readonly DeclaredApp[]): Contradiction | undefined {
  for (const app of apps)
    for (const [keys, message] of checkApp(app, apps))
      if (message !== undefined) return { keys: [app.key, ...keys], message };
  return undefined;
}

interface Compared {
  readonly declared: DeclaredApp;
  readonly live: LiveApp;
  readonly differences: readonly Difference[];
}

function checkStore(
  { declared, live }: Compared,
  name: string,
  [store, ...rest]: readonly string[],
): string | undefined {
  if (store === 'redis' && declared.redis !== true && !live.hasRedis)
    return `${name} refers to a Redis that the app does not have. Add "redis": true.`;
  const further = rest.slice(0, -1).join('.');
  if (store !== 'database' || [...databasesOf(declared), ...live.databases].includes(further)) return undefined;
  return `${name} refers to a database that the app does not have. Add "database": ${further === '' ? 'true' : `{ "further": ["${further}"] }`}.`;
}

/** The nodes would refuse these values only after the builds, when the apps and their stores exist. @throws DeployFailure invalidInput */
export function refuseWrongValues(file: AppFile, app: Compared, rules: AppRules): void {
  for (const { kind, name, text, wanted } of app.differences) {
    if (kind !== 'value' || text === undefined) continue;
    const problems = referencesIn(text).map((words) => checkStore(app, name, words));
    const problem = problems.find((each) => each !== undefined) ?? rules.configValueProblem(wanted ?? '', name);
    if (problem !== undefined) throw mistakeAt(file, ['apps', app.declared.key, 'env', name], problem);
  }
}
