/** What a project's files ask for that its running apps lack. A deploy without deis.jsonc applies none of it. It does no I/O. */
import { DEFAULT_SETTINGS, splitCommand, type AppSettings } from '../../../model/appSettings';
import { hashOf } from '../../../model/hash';
import type { PlannedApp } from '../../../model/keptPlan';
import { chosenLines, hasAddressMark, refersToStore, type Line, type Plan } from '../plan/plan';
import { fieldsOf, KEPT } from './fields';

export interface Need {
  readonly app: string;
  /** It never has a value. */
  readonly title: string;
  /** The command that applies it without a deis.jsonc. */
  readonly command: string;
  /** What the files say now. The cluster must not learn of it, because it was never sent. */
  readonly text?: string | undefined;
  /** The user may have decided against the files here, so only another edit is news. */
  readonly wasDeclined?: boolean;
  /** The file of a value of the user's own, such as .env. A deis.jsonc would not list it. */
  readonly source?: string;
}

type Named = Pick<Need, 'title' | 'command'>;

const ofValue = (title: string): Named => ({ title, command: 'Set App Configuration' });
export const ofSetting = (title: string): Named => ({ title, command: 'App Settings' });

function nameLine(line: Line): Named | Named[] {
  switch (line.kind) {
    case 'app':
      return { title: 'a new app', command: 'Deploy App' };
    case 'database':
      return { title: 'a database', command: 'Add Database' };
    case 'redis':
      return { title: 'Redis', command: 'Add Redis' };
    case 'folder':
      return { title: 'a shared folder', command: 'Add Shared Folder' };
    case 'tables':
    case 'whichTables':
      return { title: 'the tables', command: 'Open psql' };
    case 'process':
      return ofSetting(`the ${line.type} command`);
    case 'release':
      return ofSetting('the release command');
    case 'sticky':
      return ofSetting('sticky sessions');
    case 'paths':
      return ofSetting('the paths');
    case 'missing':
      return ofValue(line.name);
    case 'values':
      return [...line.values].flatMap(([name, value]) => (typeof value === 'string' ? [] : ofValue(name)));
    case 'dockerfile':
    case 'envFile':
    case 'health':
    case 'publicValues':
      return [];
  }
}

/** The plan has already left out what the user has seen before. A new app stands for all its lines. */
export function listNewLines({ lines }: Plan): Need[] {
  const due = lines.filter(({ isChosen, isDone }) => isChosen && !isDone);
  const newApps = chosenLines({ lines: due }, 'app').map(({ app }) => app);
  return due
    .filter(({ app, kind }) => kind === 'app' || !newApps.includes(app))
    .flatMap((line) => [nameLine(line)].flat().map((named) => ({ ...named, app: line.app })));
}

/** The values, commands and health check that the files have changed, added or removed since the app was set up. By their keys. */
export function findEdited(ofFiles: Plan, app: string, { hashes }: PlannedApp): Map<string, string | undefined> {
  const fields = fieldsOf(ofFiles, app);
  // A line that the plan only offers is still in the files.
  const offered = fieldsOf({ ...ofFiles, lines: ofFiles.lines.map((line) => ({ ...line, isChosen: true })) }, app);
  const removed = Object.keys(hashes).filter(
    (key) => /^(?:value|command)\//.test(key) && !offered.has(key) && hashes[key] !== KEPT,
  );
  const changed = [...fields].filter(([key, text]) => hashes[key] !== hashOf(text));
  return new Map<string, string | undefined>([...changed, ...removed.map((key) => [key, undefined] as const)]);
}

interface Live {
  readonly config: Readonly<Record<string, string>>;
  readonly settings: AppSettings;
}

function readField(key: string, { config, settings }: Live): Named & { readonly live: string | undefined } {
  const [kind, name = ''] = key.split(/\/(.*)/s);
  if (kind === 'value') return { ...ofValue(name), live: new Map(Object.entries(config)).get(name) };
  if (kind === 'command')
    return { ...ofSetting(`the ${name} command`), live: new Map(settings.commands.map(splitCommand)).get(name) };
  const { healthCheck } = settings;
  return {
    ...ofSetting('the health check'),
    live: healthCheck === DEFAULT_SETTINGS.healthCheck ? undefined : healthCheck,
  };
}

/** Those of the edits that the app has not got in another way. */
export function listUnapplied(
  app: string,
  edited: ReturnType<typeof findEdited>,
  { hashes }: PlannedApp,
  running: Live,
): Need[] {
  return [...edited].flatMap(([key, text]) => {
    const { live, ...named } = readField(key, running);
    // An address or a reference is filled in, so the app's own can't be compared with it.
    const isFilledIn = live !== undefined && text !== undefined && (hasAddressMark(text) || refersToStore(text));
    // Version 0.8.0 kept no hash of a command that was left out. One that is new is also a new line of the plan.
    const isLeftOut = hashes[key] === undefined && live === undefined && /^command\/(?!web$)/.test(key);
    return live === text || isFilledIn ? [] : { ...named, app, text, wasDeclined: isLeftOut || hashes[key] === KEPT };
  });
}

/** An edit that the app has got by a command counts as applied. */
export function withApplied(edited: ReturnType<typeof findEdited>, planned: PlannedApp, running: Live): PlannedApp {
  const hashes = new Map(Object.entries(planned.hashes));
  for (const [key, text] of edited) {
    if (readField(key, running).live !== text) continue;
    if (text === undefined) hashes.delete(key);
    else hashes.set(key, hashOf(text));
  }
  return { ...planned, hashes: Object.fromEntries(hashes) };
}

/** The values of .env that differ from the app's. The public ones reach each build by themselves. */
export function listUnsent({ lines }: Plan, app: string, { config }: Live): Need[] {
  const own = lines.filter((line) => line.app === app);
  const builtIn = own.flatMap((line) => (line.kind === 'publicValues' ? [...line.values.keys()] : []));
  return own.flatMap((line) =>
    (line.kind === 'envFile' ? [...line.values] : []).flatMap(([name, text]) =>
      typeof text !== 'string' || text === config[name] || builtIn.includes(name)
        ? []
        : { ...ofValue(name), app, text, source: line.source, wasDeclined: true },
    ),
  );
}

/** What else a later deploy can only mention. */
export const listNotes = (plan: Plan, ofFiles: Plan): string[] => [
  ...[...plan.refusals, ...plan.warnings].map(({ text }) => text),
  ...chosenLines(ofFiles, 'process').map(
    ({ app, type, count }) => `The files ask for ${type}=${count} in ${app}. Only Scale App changes that number.`,
  ),
];
