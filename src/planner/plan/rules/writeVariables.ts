/** Writes the decided variables into the file. */
import type { Secret } from '../../../core/deploy/project/frameworks/framework';
import type { AppKeys } from '../../../core/deploy/file/schema';
import { KEY } from '../../../core/deploy/project/frameworks/framework';
import { isDeepStrictEqual } from 'node:util';
import type { App } from './app';
import type { Variable } from '../read/variables';
import type { Outcome } from './decideVariables';
import { isPublicName } from '../../../core/model/apps/buildVariables';
import { isInConfiguration } from './apiCalls';
import { findUses } from '../../../core/deploy/dockerfile/buildVariables';
import { parseDockerfile } from '../../../core/deploy/dockerfile/parse';
import { SAME_ORIGIN } from './siteVariables';
import { joinNames } from '../../../core/model/format';
import { escapeReferences } from '../../../core/deploy/file/references';
import {
  choosesDevelopment,
  isDebugSwitch,
  namesDebugMode,
  replacesGenerated,
} from '../../../core/deploy/env/ownRules';
import { isAbout, keepsMail, type Store } from './variableSigns';
import type { Surroundings } from './examinedVariable';
import { decide } from './decideVariables';
import { examine, envFileValueOf } from './examinedVariable';
import { followService } from './addresses';
import { referenceTo } from './references';
import { has } from './app';
import { findOwnServer, findServerInEnv, STORES } from './stores';
import { QUESTIONS, UNSET } from './variableWords';
import { YES } from '../sheet';

const MAX_NAMED = 50;

function generated({ bytes, encoding, prefix, count }: Secret): NonNullable<AppKeys['env']>[string] {
  const shape = {
    ...(bytes !== KEY.bytes && { bytes }),
    ...(encoding !== KEY.encoding && { encoding }),
    ...(prefix !== undefined && { prefix }),
    ...(count !== undefined && { count }),
  };
  return { generate: isDeepStrictEqual(shape, {}) ? true : shape };
}

/** A public variable needs no entry in the build-time variables, except for the API's address if the Dockerfile has no ARG for it. */
function needsListing({ needs }: App, { name, isForBuild }: Variable, { isApi = false }: Outcome): boolean {
  if (!isPublicName(name)) return isForBuild === true || (isApi && isInConfiguration(name, needs.pageTexts));
  return isApi && findUses(parseDockerfile(needs.image.text), [name]).length === 0;
}

function explain(name: string, { set }: Outcome): string {
  if (set === SAME_ORIGIN) return "This means the site's own address. The code may ignore an empty value";
  return set === '' && namesDebugMode(name)
    ? 'Some code takes any other text for true. If yours needs a number or a word, write "0" or "false"'
    : '';
}

function writeVariable(app: App, variable: Variable, outcome: Outcome): void {
  const { sheet } = app;
  const { name, source } = variable;
  const { set, ask, offer } = outcome;
  if (set !== undefined) {
    sheet.write({ env: { [name]: typeof set === 'string' ? set : generated(set) } }, explain(name, outcome));
    if (outcome.isMadeUp === true) sheet.madeUp.add(name);
    if (needsListing(app, variable, outcome)) sheet.write({ buildEnv: [...(sheet.set.buildEnv ?? []), name] });
  } else if (ask === 'optionalSecret') sheet.offer({ env: { [name]: { ask: true, optional: true } } }, QUESTIONS[ask]);
  else if (ask !== undefined) sheet.write({ env: { [name]: { ask: true } } }, QUESTIONS[ask]);
  else if (offer !== undefined)
    sheet.offer({ env: { [name]: escapeReferences(offer) } }, `${source} has this, which may be meant for development`);
  if (typeof set !== 'string') return;
  if (choosesDevelopment(name, set))
    sheet.warn(source, `The app may run in development mode, because it gets ${name} unchanged from your files.`);
  if (keepsMail(name, set))
    sheet.warn(source, `The app delivers no mail, because it gets ${name} unchanged from your files.`);
}

function withAnswer({ sheet }: App, { name, value = '' }: Variable, outcome: Outcome): Outcome {
  const isAsWritten = outcome.asWritten !== undefined && sheet.ask(`value/${name}`, outcome.asWritten) === YES;
  return isAsWritten ? { set: escapeReferences(value), isApi: outcome.isApi === true } : outcome;
}

/** The value that the owner has set stays, and another cluster asks for one. */
const unlessOwn = ({ sheet }: App, { name }: Variable, outcome: Outcome): Outcome | undefined =>
  sheet.isOwn(`env/${name}`) && typeof outcome.set === 'string' ? { ask: 'isOwn' } : undefined;

const withEnvFileValue = (variable: Variable): Variable => ({
  ...variable,
  value: envFileValueOf(variable) ?? variable.value,
});

/** Whether the rules would leave the value of `.env` alone. If that has the app's only server, the owner has been asked. */
function beatsDraft(app: App, variable: Variable, drafted: string, around: Surroundings): boolean {
  const isAnswered = (store: Store): boolean =>
    drafted.includes(`{{${store}.`) && findServerInEnv(app, (name, text) => isAbout(store, name, text)) !== undefined;
  if (around.stores.some(isAnswered)) return false;
  const variables = new Map(app.variables.map((each) => [each.name, withEnvFileValue(each)]));
  const { isAsWritten, ask } = decide(examine(withEnvFileValue(variable), around), { ...around, variables });
  return isAsWritten === true || ask === 'inRepository' || ask === 'defaultInCode';
}

/** A deploy with the file offers no variable that the file sets, and none that Compose takes from another file or under another name. */
function noteEnvFileVariable(app: App, variable: Variable, { set, unset }: Outcome, around: Surroundings): void {
  const { name, own } = variable;
  const text = envFileValueOf(variable);
  const isTaken = name === 'PORT' || around.provided.includes(name) || around.builtIn.has(name);
  if (own === undefined || text === undefined || isTaken || unset === 'invalidName' || isDebugSwitch(name, text))
    return;
  const value = followService(name, escapeReferences(text), around);
  if (value === undefined || value === set) return;
  const isOffered =
    set === undefined
      ? app.services.some(({ variables }) => variables.some((each) => each.name === name && each.own))
      : typeof set === 'string'
        ? beatsDraft(app, variable, set, around)
        : replacesGenerated(name, text);
  if (isOffered) app.sheet.envFileVariables.push({ name, value, source: own.source });
}

/** A store's port and login are not the usual ones, so its host alone is of no use. */
function leaveOutLogin({ sheet }: App, store: Store): void {
  const values = JSON.stringify(sheet.set.env ?? {});
  const fields = store === 'redis' ? ['port', 'password'] : ['user', 'password', 'name'];
  const gaps = fields.map((field) => referenceTo(store, field)).filter((reference) => !values.includes(reference));
  if (values.includes(referenceTo(store, 'host')) && gaps.length > 0)
    sheet.leaveOut(
      '',
      `${joinNames(gaps)}, because no variable was found for that. The app needs it unless it reads ${STORES[store].variable}`,
    );
}

/** A file does not say which code page it has, so its other bytes are read as the replacement character. */
function leaveOutLostCharacters({ sheet }: App, { name, value, source, own }: Variable): void {
  const damaged = [own, { value, source }].find((each) => each?.value?.includes('\uFFFD'));
  if (damaged !== undefined)
    sheet.leaveOut(
      damaged.source,
      `Some characters of ${name}, because its file is not in UTF-8. Save the file as UTF-8, or the app gets a wrong value`,
    );
}

function leaveOutUnset({ sheet }: App, all: readonly (Variable & Outcome)[]): void {
  for (const [why, text] of Object.entries(UNSET)) {
    const some = all.filter(({ name, unset }) => unset === why && !sheet.isOwn(`env/${name}`));
    const sources = [...new Set(some.map(({ source }) => source))].slice(0, 3).join(', ');
    const names = some.map(({ name }) => name);
    if (some.length > 0) sheet.leaveOut(sources, `${text}: ${joinNames(names, MAX_NAMED)}`);
  }
}

export function writeVariables(app: App, around: Surroundings): void {
  const { sheet, needs, variables } = app;
  const mayHaveData =
    !has(app, 'database') && findOwnServer(app, (name, text) => isAbout('database', name, text)) !== undefined;
  const decided = variables.map((variable) => {
    // The address of the owner's own server is asked for already.
    const found = sheet.set.env?.[variable.name] === undefined ? decide(examine(variable, around), around) : {};
    const outcome = unlessOwn(app, variable, found) ?? withAnswer(app, variable, found);
    writeVariable(app, variable, mayHaveData && typeof outcome.set === 'object' ? { ask: 'keyOfData' } : outcome);
    noteEnvFileVariable(app, variable, outcome, around);
    leaveOutLostCharacters(app, variable);
    if (variable.own !== undefined) sheet.envNames.add(variable.name);
    return { ...variable, ...outcome };
  });
  leaveOutUnset(app, decided);
  // What a framework needs beside a database takes the place of what the files say.
  for (const { value } of has(app, 'database') ? needs.ask('databaseVariables') : [])
    sheet.write({ env: Object.fromEntries(Object.entries(value).filter(([name]) => !sheet.isOwn(`env/${name}`))) });
  for (const store of around.stores) leaveOutLogin(app, store);
}
