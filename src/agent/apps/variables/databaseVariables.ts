/**
 * The variables that an app gets from its databases. A release stores references as text, and they are resolved whenever a container is
 * made. So no release has a password, and a rollback gets the databases that the app has now.
 */
import { databaseIdOf, variableOf } from '../../../core/model/data/databaseNames';
import { checkRedisVariable, redisVariablesOf } from './redisVariable';
import { joinNames } from '../../../core/model/format';
import {
  FIELDS,
  fillTemplate,
  isTemplate,
  OF_REDIS,
  referencesIn,
  type Reference,
} from '../../../protocol/database/references';
import { configValueProblem } from '../../../protocol/rules';
import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { urlsOf, type Linked } from '../../cluster/databaseLinks';
import { AgentError } from '../../errors';
import { changeConfig } from '../releases/releases';

type Urls = ReadonlyMap<string, string>;

/** What references may name. */
const targetsOf = (app: Linked): Urls =>
  app.redis?.url === undefined ? urlsOf(app) : urlsOf(app).set(OF_REDIS, app.redis.url);

function fieldOf(url: string, field: Reference['field']): string {
  const { hostname, port, pathname, username, password } = new URL(url);
  return { host: hostname, port, name: pathname.slice(1), user: username || 'default', password, url }[field];
}

/** Undefined if the variable refers to a database that is not in `urls`. */
function resolve(template: string, urls: Urls): string | undefined {
  if (referencesIn(template).some((reference) => reference === undefined || !urls.has(reference.name)))
    return undefined;
  return fillTemplate(template, (reference) =>
    reference ? fieldOf(urls.get(reference.name) ?? '', reference.field) : '',
  );
}

function resolveAll({ config, templates = [] }: ReleaseData, urls: Urls): ReleaseData['config'] {
  return Object.fromEntries(
    Object.entries(config).flatMap(([key, text]) => {
      const value = templates.includes(key) ? resolve(text, urls) : text;
      return value === undefined ? [] : [[key, value]];
    }),
  );
}

const unresolved = (data: ReleaseData, urls: Urls): string[] =>
  Object.entries(data.config).flatMap(([key, text]) =>
    data.templates?.includes(key) === true && resolve(text, urls) === undefined ? key : [],
  );

/** Only a value with a reference may take the place of a database's URL, such as one that adds parameters to it. */
const refersToDatabase = ({ config, templates }: ReleaseData, key: string): boolean =>
  templates?.includes(key) === true && referencesIn(config[key] ?? '').length > 0;

/** A release as it runs. A variable that refers to a destroyed database is left out, as that database's URL is. */
export function withDatabase(app: Linked, data: ReleaseData): ReleaseData {
  const config = resolveAll(data, targetsOf(app));
  for (const [name, url] of urlsOf(app)) {
    const key = variableOf(name);
    config[key] = (refersToDatabase(data, key) ? config[key] : undefined) ?? url;
  }
  return { config: { ...config, ...redisVariablesOf(app) }, build: data.build };
}

/** A build can't reach the database, and its image must not keep the password. */
export const configForBuild = (data: ReleaseData): { config: ReleaseData['config']; leftOut: string[] } => ({
  config: resolveAll(data, new Map()),
  leftOut: unresolved(data, new Map()),
});

export function warnOfLostDatabases(app: AppRecord, data: ReleaseData): string[] {
  const keys = unresolved(data, targetsOf(app));
  return keys.length === 0
    ? []
    : [
        `These variables refer to a database or Redis that ${app.name} no longer has, so they are not set: ${joinNames(keys)}. Add it again, or remove them.`,
      ];
}

/** A release from before Add Database may have variables that the user has agreed to replace. */
export function withoutReplacedVariables(app: Linked, data: ReleaseData): ReleaseData {
  const keys = [...urlsOf(app).keys()].map(variableOf).filter((key) => !refersToDatabase(data, key));
  keys.push(...Object.keys(redisVariablesOf(app)));
  return withVariables(data, Object.fromEntries(keys.map((key) => [key, null])))?.data ?? data;
}

/** Undefined if nothing changes. A value that stays the same keeps its meaning, so text from before references stays text. */
export function withVariables(
  data: ReleaseData,
  values: Readonly<Record<string, string | null>>,
): { data: ReleaseData; summary: string } | undefined {
  const changed = changeConfig(data.config, values);
  if (changed === undefined) return undefined;
  const templates = Object.entries(changed.config).flatMap(([key, value]) =>
    (value === data.config[key] ? data.templates?.includes(key) === true : isTemplate(value)) ? key : [],
  );
  const { config, summary } = changed;
  return { data: { config, build: data.build, ...(templates.length > 0 && { templates }) }, summary };
}

/** The problem never shows the value, which may be a secret. */
function templateProblem(app: AppRecord, key: string, template: string): string | undefined {
  const urls = targetsOf(app);
  for (const reference of referencesIn(template)) {
    if (reference === undefined)
      return `${key} has a reference that is not valid. Write \${{database.FIELD}}, \${{database.NAME.FIELD}} or \${{redis.FIELD}}, where FIELD is one of ${FIELDS.join(', ')}. To keep it as text, double its dollar sign.`;
    if (reference.name === OF_REDIS && !urls.has(OF_REDIS))
      return `${key} refers to a Redis, which ${app.name} does not have. Run Add Redis first. To keep the reference as text, double its dollar sign.`;
    if (!urls.has(reference.name))
      return `${key} refers to the database ${databaseIdOf(app.name, reference.name)}, which ${app.name} does not have. Run Add Database first. To keep the reference as text, double its dollar sign.`;
  }
  return configValueProblem(resolve(template, urls) ?? '', `With its references, ${key}`);
}

/** Returns warnings. @throws AgentError invalidInput */
export function checkVariables(
  app: AppRecord,
  old: ReleaseData,
  values: Readonly<Record<string, string | null>>,
): string[] {
  checkRedisVariable(app, values);
  const variables = [...urlsOf(app).keys()].map(variableOf);
  const keptAsText: string[] = [];
  for (const [key, value] of Object.entries(values)) {
    const isAllowed = value === null ? refersToDatabase(old, key) : referencesIn(value).length > 0;
    if (variables.includes(key) && !isAllowed)
      throw new AgentError(
        'invalidInput',
        `${key} is the connection URL for a database of ${app.name}, so nothing was changed. Leave that variable out, compose it from references such as \${{database.url}}, or run Destroy Database first.`,
      );
    if (value === null || !isTemplate(value)) continue;
    if (value === old.config[key]) {
      if (old.templates?.includes(key) !== true) keptAsText.push(key);
      continue;
    }
    const problem = templateProblem(app, key, value);
    if (problem !== undefined) throw new AgentError('invalidInput', problem);
  }
  return keptAsText.length === 0
    ? []
    : [
        `These variables were stored before references existed, so they stay text: ${joinNames(keptAsText)}. To make references of them, remove them and set them again.`,
      ];
}
