/** The sentence for each difference between the file and an app. It shows the file's values, but none that only the app has. */
import { APP_FILE, type FieldKind } from '../../model/apps/appFile';
import { joinNames } from '../../model/format';
import type { Difference } from './compare';
import { pathOf } from './fields';
import { replacesData } from './risks';

/** The quotes and escapes keep a text from passing for a line of its own. */
export const show = (text: string): string => JSON.stringify(text).replaceAll(/\p{C}/gu, '?');

const databaseNamed = (name: string): string => (name === '' ? 'database' : `database "${name}"`);

function describePath({ name, wanted }: Difference): string {
  if (wanted === undefined) return `Stop sending ${name} to another app`;
  const { app, strip } = pathOf(name, wanted);
  return `Send ${name} to ${app}${strip === true ? ', without that prefix' : ''}. This makes ${app} public`;
}

export const titleOfCommand = (type: string): string =>
  type === 'release' ? 'release command' : `command of the ${type} processes`;

function describeCommand({ name, text, live, isLiveRecorded }: Difference): string {
  const title = titleOfCommand(name);
  if (text === undefined) return `Remove the ${title}`;
  const runs =
    name === 'release' ? `Run ${show(text)} before each release` : `Start the ${name} processes with ${show(text)}`;
  return live === undefined ? runs : `${runs}, in place of ${isLiveRecorded ? show(live) : `its own ${title}`}`;
}

const WAS_REMOVED = ', although it was removed from the app';

function describeVariable(difference: Difference): string {
  const { name, text, live, isLiveRecorded, verdict } = difference;
  if (text === undefined) return `Remove ${name}`;
  const sets = `Set ${name} to ${show(text)}`;
  if (verdict === 'conflict') return live === undefined ? sets + WAS_REMOVED : `${sets}, in place of its override`;
  if (live === undefined) return sets;
  return `${sets}, in place of ${isLiveRecorded ? show(live) : 'the value that it has'}`;
}

function describeInit({ name, text = '' }: Difference): string {
  const entries = text.split('\n').map(show);
  if (name === 'skip') return `Never apply ${joinNames(entries)}`;
  return `${name === 'sql' ? `Apply ${joinNames(entries)}` : `Run ${joinNames(entries, Infinity)}`} if its database is empty`;
}

const insteadOf = (live: string | undefined): string => (live === undefined ? '' : `, instead of ${live}`);

const CHANGES: Readonly<Record<FieldKind, (difference: Difference) => string>> = {
  // A path can still lead to an app without an address, so the text does not call it private.
  public: ({ wanted }) =>
    wanted === 'true' ? 'Make it public, with an address of its own' : 'Give it no address of its own',
  path: describePath,
  database: ({ name }) => `Add a PostgreSQL ${databaseNamed(name)}`,
  vector: () => 'Turn on pgvector',
  redis: () => 'Add a Redis',
  uploads: ({ text = '' }) => `Add a shared folder at ${text}`,
  init: describeInit,
  command: describeCommand,
  count: ({ name, text = '', live }) =>
    `Run ${text} ${name} ${text === '1' ? 'process' : 'processes'}${insteadOf(live)}`,
  stop: ({ name, text }) =>
    `Give the ${name} processes ${text === undefined ? 'the usual time' : `${text} seconds`} to stop`,
  health: ({ text = '' }) =>
    text.startsWith('/')
      ? `Check its health at ${text}`
      : `${text === 'off' ? 'Ignore' : 'Use'} the image's HEALTHCHECK`,
  sticky: ({ text }) => `Turn sticky sessions ${text === 'true' ? 'on' : 'off'}`,
  internalName: ({ text }) =>
    text === undefined ? 'Remove its internal name' : `Let the other apps reach it at http://${text}`,
  value: describeVariable,
  secret: ({ name, text, verdict }) =>
    `${text === 'generate' ? 'Generate' : 'Ask for'} ${name}${verdict === 'conflict' ? WAS_REMOVED : ''}`,
  buildValue: ({ name }) => `Let its build read ${name}`,
};

export const describeChange = (difference: Difference): string =>
  CHANGES[difference.kind](difference) +
  (replacesData(difference) ? '. Warning: this replaces the address at which the app reaches its data' : '');

/** For a difference whose verdict is `left`. `strandsData`: what stays may belong to code that now runs as another app. */
export function describeLeft(app: string, difference: Difference, strandsData: boolean): string {
  const { kind, name, text, live = '', isGenerated } = difference;
  if (isGenerated)
    return `${app} keeps the value of ${name} that ${APP_FILE} had, because "generate" never replaces a value. To replace it, run Set App Configuration.`;
  if (kind === 'public')
    return `${app} stays private. To give it an address, write "public": true into ${APP_FILE} and deploy from VS Code, or run App Settings.`;
  if (kind === 'uploads' && text !== undefined)
    return `${app} keeps its shared folder at ${live}, although ${APP_FILE} now names ${text}. To move it, choose Remove Shared Folder on its Shared folder row, and then run Add Shared Folder.`;
  const things: Partial<Record<FieldKind, readonly [thing: string, command: string]>> = {
    database: [`the ${databaseNamed(name)}`, 'Destroy Database'],
    redis: ['the Redis', 'Destroy Redis'],
    uploads: ['the shared folder', 'Remove Shared Folder on its Shared folder row'],
    buildValue: [`the build-time variable ${name}`, 'App Settings'],
  };
  const [thing, command] = things[kind] ?? [name, 'Set App Configuration'];
  return `${APP_FILE} no longer has ${thing}, but ${app} keeps it.${strandsData ? '' : ` To remove it, run ${command}.`}`;
}

/** For the differences that a push or an API caller has not applied. */
export function describePostponed(app: string, differences: readonly Difference[]): string[] {
  const kept = differences.filter(({ verdict }) => verdict === 'conflict');
  const values = kept.filter(({ kind }) => kind === 'value' || kind === 'secret');
  const stopped = kept.filter(({ kind, live = '0' }) => kind === 'count' && live === '0');
  const others = differences.filter((each) => each.kind !== 'secret' && ![...values, ...stopped].includes(each));
  const sentence = (some: readonly Difference[], write: (names: string) => string): string[] =>
    some.length === 0
      ? []
      : [
          write(
            joinNames(
              some.map(({ name }) => name),
              Infinity,
            ),
          ),
        ];
  const notApplied = `A part of ${APP_FILE} was not applied to ${app}, because`;
  return [
    ...sentence(
      values,
      (names) =>
        `${notApplied} the app keeps what was set or removed in the cluster: ${names}. To change such a variable, run Set App Configuration.`,
    ),
    ...sentence(
      stopped,
      (names) => `${notApplied} its ${names} processes were scaled to 0. To start them, run Scale App.`,
    ),
    ...sentence(
      others,
      () =>
        `These parts of ${APP_FILE} were not applied to ${app}, because they need a confirmation: ${others.map(describeChange).join('; ')}. To apply them, run Deploy This Folder in VS Code.`,
    ),
  ];
}

export const describeMissingFile = (app: string): string =>
  `${app} was last deployed with a ${APP_FILE}, which is missing here, so only the code is deployed. If that file is in a folder above, deploy that folder. Otherwise restore it from git, or run Write ${APP_FILE}.`;
