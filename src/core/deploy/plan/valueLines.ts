/** The lines of a plan that set values. They show only names. */
import { isPublicName } from '../../model/buildValues';
import { joinNames } from '../../model/format';
import type { App } from './app';
import type { Edit } from './plan';
import { decideValues, type Decision, type Group, type Surroundings } from './values';

const TEXTS: Readonly<Record<Group | 'typed', (names: string) => string>> = {
  database: (names) => `Point ${names} to the database`,
  redis: (names) => `Point ${names} to Redis`,
  address: (names) => `Put the app's address in ${names}`,
  production: (names) => `Set ${names} for production`,
  file: (names) => `Set ${names}`,
  secret: (names) => `Generate ${names}`,
  example: (names) => `Set ${names} as in the example`,
  options: (names) => `Set ${names} as in the example, which may be meant for development. Otherwise they stay unset`,
  own: (names) => `Send your own ${names}`,
  typed: (names) => `Set ${names} as you entered`,
};
const LEFT_OUT = {
  unreachable: 'Values that point to localhost or to a service that is left out',
  tool: 'Values for development',
  name: 'Values whose names are not valid',
  empty: 'Names that have no value, and stay unset. If the app needs one, set it with Set App Configuration',
};
const MAX_NAMED = 50;

const namesOf = (decisions: readonly Decision[]): string =>
  joinNames(
    decisions.map(({ name }) => name),
    MAX_NAMED,
  );
const sourcesOf = (decisions: readonly Decision[]): string =>
  [...new Set(decisions.map(({ source }) => source))].slice(0, 3).join(', ');

/** A store's port and login are not the usual ones, so its host alone is of no use. */
function describeGaps(group: string, decisions: readonly Decision[]): string {
  const values = decisions.map(({ set }) => JSON.stringify(set?.value)).join();
  const fields = group === 'redis' ? ['port', 'password'] : ['user', 'password', 'name'];
  const gaps = fields.map((field) => `\${{${group}.${field}}}`).filter((reference) => !values.includes(reference));
  return values.includes('.host}}') && gaps.length > 0
    ? `. Unless the app reads ${group.toUpperCase()}_URL, it also needs ${joinNames(gaps)}, but no variable was found for that`
    : '';
}

/** `hasData`: the app's database may have rows that an earlier key has encrypted. */
export function addValues(app: App, around: Surroundings, hasData: boolean): void {
  const declared = new Set(app.all.flatMap(({ name, value }) => (value ? name : [])));
  const isSet = new Set(app.found?.configNames);
  const editOf = ({ name }: Decision): Edit => app.edit(`value/${name}`);
  const isOpen = (each: Decision): boolean => !isSet.has(each.name) && editOf(each).text === undefined;
  const fixed = app.needs.ask('databaseValues').flatMap(({ value, source }) =>
    Object.entries(around.stores.includes('database') ? value : {}).map(([name, text]): Decision => ({
      name,
      source,
      set: { group: 'database', value: text },
    })),
  );
  const all = [...new Map([...decideValues(app.all, around), ...fixed].map((each) => [each.name, each])).values()];
  // An empty answer to the question about a key generates it.
  const isKey = (each: Decision): boolean => hasData && each.set?.group === 'secret';
  const open = all.filter((each) => isOpen(each) && (editOf(each).isChosen !== false || isKey(each)));
  const isAsked = (each: Decision): boolean =>
    isKey(each)
      ? editOf(each).isChosen !== false
      : (each.lack === 'missing' || each.lack === 'engine') &&
        (each.set === undefined || app.edit('options').isChosen !== true);
  const offered = around.sendsOwn
    ? open
    : decideValues(app.all, { ...around, sendsOwn: true, provided: [] }).filter(isOpen);

  for (const group of Object.keys(TEXTS) as (keyof typeof TEXTS)[]) {
    const decisions =
      group === 'typed'
        ? all.filter((each) => editOf(each).text !== undefined)
        : (group === 'own' ? offered : open).filter(
            (each) => each.set?.group === group && !(isKey(each) && isAsked(each)),
          );
    if (decisions.length === 0) continue;
    const step = {
      kind: group === 'own' ? 'envFile' : 'values',
      values: new Map(decisions.map((each) => [each.name, editOf(each).text ?? each.set?.value ?? ''])),
      forBuild: decisions.flatMap(({ name, isForBuild }) => (isForBuild === true && !isPublicName(name) ? name : [])),
      declared: decisions.flatMap(({ name }) => (declared.has(name) ? name : [])),
    } as const;
    const names = namesOf(decisions);
    // A later deploy notices a new secret by the id.
    const id =
      group === 'secret'
        ? `secrets/${names}`
        : /^(?:example|options|own|typed)$/.test(group)
          ? group
          : `${group}Values`;
    const source =
      group === 'own'
        ? sourcesOf(decisions.map((each) => ({ ...each, ...app.all.find(({ name }) => name === each.name)?.own })))
        : sourcesOf(decisions);
    const gaps = group === 'database' || group === 'redis' ? describeGaps(group, decisions) : '';
    app.add(id, step, TEXTS[group](names) + gaps, group === 'typed' ? '' : source, {
      isChosen: group !== 'own' && group !== 'options',
    });
  }
  for (const each of open.filter(isAsked)) {
    const { name, source } = each;
    const why = isKey(each)
      ? 'because data that exists may need the key that it was written with'
      : each.lack === 'engine'
        ? "because without the app's word for PostgreSQL it chooses another database"
        : 'which has no value of its own';
    app.add(`missing/${name}`, { kind: 'missing', name, canGenerate: isKey(each) }, `Ask for ${name}, ${why}`, source);
  }
  for (const [reason, text] of Object.entries(LEFT_OUT)) {
    const decisions = open.filter(({ lack }) => lack === reason);
    if (decisions.length > 0)
      app.leaveOut(
        `${text}: ${namesOf(decisions)}`,
        sourcesOf(decisions),
        decisions.map(({ name }) => name),
      );
  }
  const kept = all.filter((each) => isSet.has(each.name) && editOf(each).text === undefined);
  if (kept.length > 0) app.leaveOut(`Values that ${app.name} already has, and keeps: ${namesOf(kept)}`, '', []);
}
