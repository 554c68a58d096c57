/** Drafts the deis.jsonc that gives a running app what it has now. */
import { fieldsOfKind } from '../../../model/appFile';
import { DEFAULT_SETTINGS, splitCommand } from '../../../model/appSettings';
import type { DraftedApp } from '../../file/draft';
import { defaultCountOf, type LiveApp } from '../../file/fields';
import { APP_FIELDS, escapeReferences, fieldsOfAddress, referenceTo, type Addressed } from '../../file/references';
import type { AppKeys } from '../../file/schema';
import type { Plan } from '../plan';
import { showCommand } from '../text/wording';
import {
  ASK,
  generated,
  hasOnlyReferences,
  replaceAddress,
  valuesInClone,
  withReferences,
  type DeclaredValue,
} from './values';

export interface RunningPart extends Addressed {
  readonly live: LiveApp;
  /** What it is built from, and on which port it listens. */
  readonly build: AppKeys;
  readonly stopSeconds: Readonly<Record<string, number>>;
  /** What the plan of a fresh clone has for its tables. */
  readonly init: AppKeys['init'];
}

/** A URL comes before the host name that it contains. */
const LONGEST_FIRST = APP_FIELDS.toSorted((a, b) => Number(/host/i.test(a)) - Number(/host/i.test(b)));

function valueOf(
  { name: app, live }: RunningPart,
  name: string,
  all: readonly RunningPart[],
  ofClone: Plan | undefined,
): DeclaredValue {
  let text = escapeReferences(live.config[name] ?? '');
  for (const field of LONGEST_FIRST)
    for (const each of all) text = replaceAddress(text, fieldsOfAddress(each)[field], referenceTo(each.key, field));
  const keys = new Map(all.map((each) => [each.name, each.key]));
  const known = ofClone === undefined ? [] : valuesInClone(ofClone, app, name);
  const isRecorded = fieldsOfKind(live.record?.fields, 'value').some((each) => each[0] === name && each[1] === text);
  if (
    isRecorded ||
    hasOnlyReferences(text) ||
    known.some((each) => typeof each === 'string' && withReferences(each, keys) === text)
  )
    return text;
  const secret = known.find((each) => typeof each !== 'string');
  if (secret !== undefined) return generated(secret);
  return fieldsOfKind(live.record?.fields, 'secret').some((each) => each[0] === name && each[1] === 'generate')
    ? { generate: true }
    : ASK;
}

function draftApp(part: RunningPart, all: readonly RunningPart[], ofClone: Plan | undefined): DraftedApp {
  const { key, name, live, build, stopSeconds, init } = part;
  const { settings, scale, databases } = live;
  const isCommitted = (command: string): boolean =>
    ofClone?.lines.some((line) => 'command' in line && line.command === command) === true ||
    showCommand(command) === command;
  // A command that is left out stays in the app's settings.
  const commands = new Map(settings.commands.map(splitCommand).filter(([, command]) => isCommitted(command)));
  const processes = Object.entries(scale).flatMap(([type, count]) => {
    const command = commands.get(type);
    const isDefault = count === defaultCountOf(type) && (type === 'web' || command !== undefined);
    const process = { count: isDefault ? undefined : count, command, stopSeconds: stopSeconds[type] };
    return Object.values(process).some((value) => value !== undefined) ? [[type, process] as const] : [];
  });
  const paths = settings.paths.flatMap(({ prefix, app, strip }) => {
    const target = all.find((each) => each.name === app)?.key;
    return target === undefined ? [] : [[prefix, strip ? { app: target, strip } : target] as const];
  });
  const further = databases.filter((each) => each !== '');
  const hasVector =
    fieldsOfKind(live.record?.fields, 'vector').length > 0 ||
    ofClone?.lines.some((line) => line.kind === 'database' && line.app === name && line.hasVector) === true;
  const options = { ...(further.length > 0 && { further }), ...(hasVector && { vector: true }) };
  const set: AppKeys = {
    ...build,
    public: settings.isPrivate ? false : undefined,
    https: settings.prefersHttps === true ? true : undefined,
    internalName: settings.internalName === name ? undefined : (settings.internalName ?? undefined),
    paths: Object.fromEntries(paths),
    ...(databases.length > 0 && { database: Object.keys(options).length === 0 ? true : options, init }),
    redis: live.hasRedis ? true : undefined,
    uploads: live.uploads,
    release: commands.get('release'),
    processes: Object.fromEntries(processes),
    health: settings.healthCheck === DEFAULT_SETTINGS.healthCheck ? undefined : settings.healthCheck,
    stickySessions: settings.stickySessions ? true : undefined,
    env: Object.fromEntries(Object.keys(live.config).map((each) => [each, valueOf(part, each, all, ofClone)])),
    buildEnv: settings.buildValues.length === 0 ? undefined : [...settings.buildValues],
  };
  return { key, set, offered: {}, reasons: new Map() };
}

/** `ofClone` tells which values the project's own files have. */
export const draftFromRunning = (apps: readonly RunningPart[], ofClone: Plan | undefined): DraftedApp[] =>
  apps.map((app) => draftApp(app, apps, ofClone));
