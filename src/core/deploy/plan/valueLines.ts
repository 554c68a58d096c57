/** The lines of a plan that set values. They show only names. */
import { isPublicName } from '../../model/buildValues';
import { joinNames } from '../../model/format';
import type { App } from './app';
import type { Edit, Secret } from './plan';
import { decideValues, type Decision, type Group, type Surroundings } from './values';

const TEXTS: Readonly<Record<Group | 'typed', (names: string) => string>> = {
  database: (names) => `Point ${names} to the database`,
  redis: (names) => `Point ${names} to Redis`,
  secret: (names) => `Generate ${names}`,
  address: (names) => `Put the app's address in ${names}`,
  production: (names) => `Set ${names} for production`,
  file: (names) => `Set ${names}`,
  example: (names) => `Set ${names} as in the example`,
  own: (names) => `Send your own ${names}`,
  typed: (names) => `Set ${names} as you entered`,
};
const LEFT_OUT: Readonly<Record<NonNullable<Decision['leftOut']>, string>> = {
  unreachable: 'Values that point to localhost or to a service that is left out',
  tool: 'Values for development',
  name: 'Values whose names are not valid',
  empty: 'Values that seem optional and have none',
};
/** A longer example is a list of options, whose defaults the app has itself. */
const SHORT_EXAMPLE = 15;
const MAX_NAMED = 50;

const namesOf = (decisions: readonly Decision[]): string =>
  joinNames(
    decisions.map(({ name }) => name),
    MAX_NAMED,
  );
const sourcesOf = (sources: readonly string[]): string => [...new Set(sources)].slice(0, 3).join(', ');

export function addValues(app: App, around: Omit<Surroundings, 'sendsOwn'>): void {
  const isSet = new Set(app.found?.configNames);
  const sendsOwn = app.edit('own').isChosen === true;
  const all = decideValues(app.all, { ...around, sendsOwn });
  const editOf = ({ name }: Decision): Edit => app.edit(`value/${name}`);
  const typed = all.filter((each) => editOf(each).text !== undefined);
  const open = all.filter(
    (each) => !isSet.has(each.name) && editOf(each).text === undefined && editOf(each).isChosen !== false,
  );

  function addLine(group: keyof typeof TEXTS, id: string, decisions: readonly Decision[], isChosen = true): void {
    if (decisions.length === 0) return;
    const valueOf = (each: Decision): string | Secret =>
      (group === 'typed' ? editOf(each).text : group === 'own' ? each.own?.value : each.set?.value) ?? '';
    const step = {
      kind: group === 'own' ? 'envFile' : 'values',
      values: new Map(decisions.map((each) => [each.name, valueOf(each)])),
      forBuild: decisions.flatMap(({ name, isForBuild }) => (isForBuild && !isPublicName(name) ? name : [])),
    } as const;
    const sources = decisions.map((each) => (group === 'own' ? each.own?.source : each.source) ?? '');
    app.add(id, step, TEXTS[group](namesOf(decisions)), group === 'typed' ? '' : sourcesOf(sources), { isChosen });
  }

  const having = (group: Group): Decision[] => open.filter(({ set }) => set?.group === group);
  for (const group of ['database', 'redis', 'address', 'production', 'file'] as const)
    addLine(group, `${group}Values`, having(group));
  // A later deploy notices a new secret by the id.
  addLine('secret', `secrets/${namesOf(having('secret'))}`, having('secret'));
  const isShort = having('example').length <= SHORT_EXAMPLE;
  const isWanted = ({ isMissing, isOption }: Decision): boolean => isMissing === true || (isShort && isOption !== true);
  addLine('example', 'example', having('example').filter(isWanted));
  addLine(
    'example',
    'options',
    having('example').filter((each) => !isWanted(each)),
    false,
  );
  addLine(
    'own',
    'own',
    open.filter(({ own }) => own !== undefined),
    false,
  );
  addLine('typed', 'typed', typed);
  const missing = open.filter(({ isMissing, set }) => isMissing === true && set === undefined);
  for (const { name, source } of missing)
    app.add(`missing/${name}`, { kind: 'missing', name }, `Ask for ${name}, which has no value`, source);
  for (const [reason, text] of Object.entries(LEFT_OUT)) {
    const decisions = open.filter(({ leftOut, isMissing }) => leftOut === reason && isMissing !== true);
    if (decisions.length > 0)
      app.leaveOut(`${text}: ${namesOf(decisions)}`, sourcesOf(decisions.map(({ source }) => source)));
  }
  const kept = all.filter((each) => isSet.has(each.name) && editOf(each).text === undefined);
  if (kept.length > 0) app.leaveOut(`Values that ${app.name} already has, and keeps: ${namesOf(kept)}`, '');
}
