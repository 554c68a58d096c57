/** Drafts the deis.jsonc that gives a running app what it has now. */
import { fieldId, fieldsOfKind } from '../../../model/apps/appFile';
import { DEFAULT_SETTINGS, splitCommand } from '../../../model/apps/appSettings';
import { choosesProduction } from '../../env/ownRules';
import { draftDatabase, draftProcess, type DraftedApp, commandsOf } from '../../file/draft';
import type { LiveApp } from '../../file/fields';
import {
  APP_FIELDS,
  escapeReferences,
  fieldsOfAddress,
  fillIn,
  referenceTo,
  type Addressed,
  hasOnlyReferences,
} from '../../file/references';
import type { AppKeys } from '../../file/schema';
import { variableOf } from '../../../model/data/databaseNames';
import { joinNames } from '../../../model/format';
import { REDIS_VARIABLE } from '../../../model/data/redis';

type DeclaredVariable = NonNullable<AppKeys['env']>[string];

export interface RunningPart extends Addressed {
  readonly live: LiveApp;
  /** What it is built from, and on which port it listens. */
  readonly build: AppKeys;
  /** The Procfile's commands run in place of those in the settings. */
  readonly procfileTypes: readonly string[];
  readonly stopSeconds: Readonly<Record<string, number>>;
  /** What the project's committed files say of it. */
  readonly guess: DraftedApp | undefined;
  /** What the plan of a fresh clone has for its tables. */
  readonly init: AppKeys['init'];
}

/** A URL comes before the host name that it contains. */
const LONGEST_FIRST = APP_FIELDS.toSorted((a, b) => Number(/host/i.test(a)) - Number(/host/i.test(b)));

/** Replaces whole addresses and host names only. */
const replaceAddress = (text: string, address: string, reference: string): string =>
  text
    .split(address)
    .reduce(
      (before, after) => before + (/[\w.-]$/.test(before) || /^[\w-]|^\.\w/.test(after) ? address : reference) + after,
    );

const keysIn = (guess: DraftedApp | undefined): AppKeys[] => (guess === undefined ? [] : [guess.set, guess.offered]);

/** No name has to be judged secret, because only what is known to be harmless is written. */
function valueOf({ live, guess }: RunningPart, name: string, all: readonly RunningPart[]): DeclaredVariable {
  const value = live.config[name] ?? '';
  const known = keysIn(guess).flatMap(({ env }) => env?.[name] ?? []);
  // These come first, because the value alone does not tell `host` from `localHost` in a cluster on this computer.
  const written = [
    ...fieldsOfKind(live.record?.fields, 'value').flatMap((each) => (each[0] === name ? each[1] : [])),
    ...known.filter((each) => typeof each === 'string'),
  ].find((each) => fillIn(each, all) === value);
  if (written !== undefined) return written;
  if (choosesProduction(name, value)) return value;
  let text = escapeReferences(value);
  for (const field of LONGEST_FIRST)
    for (const each of all) text = replaceAddress(text, fieldsOfAddress(each)[field], referenceTo(each.key, field));
  if (hasOnlyReferences(text)) return text;
  const secret = known.find((each) => typeof each !== 'string' && each.generate !== undefined);
  if (secret !== undefined) return secret;
  return fieldsOfKind(live.record?.fields, 'secret').some((each) => each[0] === name && each[1] === 'generate')
    ? { generate: true }
    : { ask: true };
}

function draftApp(part: RunningPart, all: readonly RunningPart[]): DraftedApp {
  const { key, name, live, build, stopSeconds, init, guess } = part;
  const { settings, scale, databases } = live;
  const recorded = new Map(fieldsOfKind(live.record?.fields, 'command'));
  const inClone = keysIn(guess).flatMap(commandsOf);
  const running = settings.commands
    .map(splitCommand)
    .filter(([type]) => recorded.has(type) || !part.procfileTypes.includes(type));
  // Any other command may have a secret. It stays in the app's settings, and the file says that it is missing.
  const commands = new Map(
    running.filter(([type, command]) => recorded.get(type) === command || inClone.includes(command)),
  );
  const hidden = running.flatMap(([type]) => (commands.has(type) ? [] : type));
  const processes = Object.entries(scale).flatMap(([type, count]) => {
    const process = draftProcess(type, { count, command: commands.get(type), stopSeconds: stopSeconds[type] });
    return process === undefined ? [] : [[type, process] as const];
  });
  const paths = settings.paths.flatMap(({ prefix, app, strip }) => {
    const target = all.find((each) => each.name === app)?.key;
    return target === undefined ? [] : [[prefix, strip ? { app: target, strip } : target] as const];
  });
  const additional = databases.filter((each) => each !== '');
  const hasVector =
    fieldsOfKind(live.record?.fields, 'vector').length > 0 ||
    keysIn(guess).some(({ database }) => typeof database === 'object' && database.vector === true);
  const values = Object.keys(live.config).map((each) => [each, valueOf(part, each, all)] as const);
  // The file can't ask for a variable that the cluster sets, so such a one stays in the app's configuration.
  const provided = [...databases.map(variableOf), ...(live.hasRedis ? [REDIS_VARIABLE] : [])];
  const { healthCheck } = settings;
  const hasHiddenQuery = healthCheck.includes('?') && live.record?.fields[fieldId('health')] !== healthCheck;
  const unwritten = [
    ...(hasHiddenQuery ? ['the health path'] : []),
    ...hidden.map((type) => `the ${type} command`),
    ...values.flatMap(([each, value]) => (typeof value !== 'string' && provided.includes(each) ? each : [])),
  ];
  const set: AppKeys = {
    ...build,
    public: settings.isPrivate ? false : undefined,
    https: settings.prefersHttps === true ? true : undefined,
    internalName: settings.internalName === name ? undefined : (settings.internalName ?? undefined),
    paths: Object.fromEntries(paths),
    ...(databases.length > 0 && { database: draftDatabase(additional, hasVector), init }),
    redis: live.hasRedis ? true : undefined,
    uploads: live.uploads,
    release: commands.get('release'),
    processes: Object.fromEntries(processes),
    health: hasHiddenQuery || healthCheck === DEFAULT_SETTINGS.healthCheck ? undefined : healthCheck,
    stickySessions: settings.stickySessions ? true : undefined,
    env: Object.fromEntries(values.filter(([each, value]) => typeof value === 'string' || !provided.includes(each))),
    buildEnv: settings.buildValues.length === 0 ? undefined : [...settings.buildValues],
  };
  const warning = `This file lacks ${joinNames(unwritten)} of "${key}", which may have a secret. The app keeps that, but a second cluster would not get it.`;
  return { key, set, offered: {}, reasons: new Map(), ...(unwritten.length > 0 && { warning }) };
}

export const draftFromRunning = (apps: readonly RunningPart[]): DraftedApp[] => apps.map((app) => draftApp(app, apps));
