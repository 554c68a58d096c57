/** What is valid, but probably not meant. The editor asks about it, and API callers and pushes get a warning. */
import type { JSONPath } from 'jsonc-parser';
import { APP_FILE } from '../../model/apps/appFile';
import { distance } from '../../model/nearest';
import { lineOf, type AppFile, type DeclaredApp } from './appFile';
import { checkReference } from './contradictions';
import { show } from './describe';
import { initCommandsOf } from './fields';
import { APP_FIELDS, referencesIn, withoutReferences } from './references';

/** Editors, git and people leave such copies of the real file. */
const COPY = /(?:~|\.(?:bak|orig|old|rej|sw[a-p]|tmp|example|sample))$/;
const MAX_NAMED = 10;

function isAlmostAppFile(given: string): boolean {
  const name = given.toLowerCase().trim();
  const words = name.split(/[^a-z\d]+/);
  const isData = words.some((word) => /^(?:json[c5]?|ya?ml|toml)$/.test(word)) && !words.includes('schema');
  // A name such as deis-deploy.yml is more likely to belong to another tool.
  const isOurs = words.some((word) => word.startsWith('json'))
    ? words.includes('deis')
    : /(?:^_*|\.)deis[. ]/.test(name);
  return distance(name, APP_FILE) <= 1 || (isData && isOurs);
}

/** `names` are those of a folder's files. */
export function describeMisnamed(names: readonly string[]): string[] {
  const hasFile = names.includes(APP_FILE);
  const advice = hasFile
    ? `Every deploy of this folder follows only ${APP_FILE}. To give a copy such as staging other values, set them in that app with Set App Configuration.`
    : `If it describes your apps, rename it to exactly ${APP_FILE}.`;
  return names
    .filter((name) => name !== APP_FILE && isAlmostAppFile(name) && !(hasFile && COPY.test(name)))
    .slice(0, MAX_NAMED)
    .map((name) => {
      const where = name.toLowerCase() === APP_FILE ? ' on Linux or in a push' : '';
      return `The file ${show(name)} is not read${where}. ${advice}`;
    });
}

/** The words after an opening such as `${`, `{{` or `$(`. */
const AFTER_OPENING = /(?:[${%]|\$\() {0,9}([\w-]{1,20}(?:\.\w{1,30}){1,2})/g;

/** Only the words of a real app or store, and of a real field, count. */
function findAlmostReference(text: string, keys: readonly string[]): string | undefined {
  const spelt = (word: string): string => APP_FIELDS.find((field) => field.toLowerCase() === word) ?? word;
  return [...withoutReferences(text).matchAll(AFTER_OPENING)]
    .map(([, words = '']) => words.toLowerCase().split('.').map(spelt))
    .find((words) => checkReference(words, keys) === undefined)
    ?.join('.');
}

const BACKSLASH =
  'has a control character, because JSON reads a backslash together with the next letter. Write a path with forward slashes.';

function judgeValue(text: string, keys: readonly string[]): string | undefined {
  const meant = findAlmostReference(text, keys);
  if (meant !== undefined)
    return `has a text that is almost a reference, which the app gets as it is. To have it filled in, write \${{${meant}}}.`;
  return /[\b\f]|\r(?!\n)/.test(text) ? BACKSLASH : undefined;
}

function judgeCommand(text: string, keys: readonly string[]): string | undefined {
  if (referencesIn(text).length > 0 || findAlmostReference(text, keys) !== undefined)
    return 'has a reference, but references work only in "env". Give it a name there, and write $NAME in the command.';
  if (/[\u00A0\u200B\uFEFF]/.test(text))
    return 'has a no-break space or an invisible character, as text from a web page often does. Type that line again.';
  // A line break or a tab is meant, unless it stands in the middle of a path.
  return /(?![\n\t])\p{Cc}|[\w.]\t\w|[\w.]\n[\w-]{1,50}\.(?:[cm]?[jt]s|py|sh|sql)\b/u.test(text)
    ? BACKSLASH
    : undefined;
}

function* judgeApp(app: DeclaredApp, keys: readonly string[]): Generator<[JSONPath, string, string | undefined]> {
  for (const [name, value] of Object.entries(app.env ?? {}))
    if (typeof value === 'string') yield [['env', name], name, judgeValue(value, keys)];
  yield [['release'], 'the release command', judgeCommand(app.release ?? '', keys)];
  for (const [type, { command = '' }] of Object.entries(app.processes ?? {}))
    yield [['processes', type, 'command'], `the ${type} command`, judgeCommand(command, keys)];
  for (const [index, command] of initCommandsOf(app).entries())
    yield [['init', 'command', index], 'a command of "init"', judgeCommand(command, keys)];
}

/** `apps` are those that are deployed. */
export function describeLikelyMistakes(file: AppFile, apps: readonly DeclaredApp[] = file.apps): string[] {
  const keys = file.apps.map(({ key }) => key);
  return apps
    .flatMap((app) =>
      [...judgeApp(app, keys)].flatMap(([place, subject, problem]) =>
        problem === undefined ? [] : { place: ['apps', app.key, ...place], text: `${subject} ${problem}` },
      ),
    )
    .slice(0, MAX_NAMED)
    .map(({ place, text }) => `In ${APP_FILE}, line ${lineOf(file, place)}, ${text}`);
}
