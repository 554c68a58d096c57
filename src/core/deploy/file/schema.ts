/**
 * The format of deis.jsonc. A deploy validates the file with this schema, and the build turns it into the JSON Schema with which the
 * editor completes and explains the keys. Released keys never change their meaning.
 */
import * as v from 'valibot';
import { MAX_ADDITIONAL_DATABASES } from '../../defaults/database';
import { APP_LIMITS, APP_NAME_LENGTH, MAX_PROCESSES, SETTING_LIMITS, STOP_SECONDS } from '../../defaults/apps';
import { PATH_LIMITS } from '../../defaults/router';
import { FILE_LIMITS, TABLE_LIMITS } from '../../defaults/deploy';
import { prefixProblem } from '../../model/apps/appPaths';
import { healthCheckProblem, internalNameProblem } from '../../model/apps/appSettings';
import { additionalNameProblem } from '../../model/data/databaseNames';
import { folderPathProblem } from '../../model/data/folders';
import { quoted } from '../../model/nameRules';
import { nearest } from '../../model/nearest';
import { MAX_PORT } from '../../model/network';

export const FILE_VERSION = 1;
export const MAX_KEY_LENGTH = APP_NAME_LENGTH / 2;

/** Follows the sentence which says that a word is unknown. */
export function suggest(word: string, known: readonly string[]): string {
  const meant = nearest(word, known);
  if (meant !== undefined) return ` The nearest one is "${meant}".`;
  return known.length === 0 ? '' : ` You can write ${known.map((each) => `"${each}"`).join(', ')}.`;
}

/** An object that suggests its nearest key for an unknown one. `keysOfApp` belong further down. */
function object<const Entries extends v.ObjectEntries>(entries: Entries, keysOfApp: readonly string[] = []) {
  const keys = Object.keys(entries).filter((each) => each !== '$schema');
  return v.strictObject(entries, ({ expected, input }) => {
    if (expected === 'never' && keysOfApp.includes(String(input)))
      return `"${String(input)}" is a key of an app. Move it into one, as in "apps": { "site": { "${String(input)}": … } }.`;
    if (expected === 'never') return `${quoted(String(input))} is not a key here.${suggest(String(input), keys)}`;
    return expected === 'Object' ? 'This must be an object in braces.' : `The key ${expected} is missing.`;
  });
}

/** An optional key, with the text that the editor shows for it. */
const key = <Schema extends v.GenericSchema>(description: string, schema: Schema) =>
  v.optional(v.pipe(schema, v.description(description)));

const Text = v.string('This must be a text in double quotes.');
const Switch = v.boolean('This must be true or false.');
const NOT_OBJECT = 'This must be an object in braces.';

/** The editor can only underline what `pattern` refuses, and shows `rule`. A deploy asks `findProblem` first, which says more. */
const checked = (pattern: RegExp, findProblem: (text: string) => string | undefined, rule: string) =>
  v.pipe(
    Text,
    v.check(
      (text) => findProblem(text) === undefined,
      ({ input }) => findProblem(input) ?? '',
    ),
    v.regex(pattern, rule),
  );

function integer(least: number, most: number) {
  const message = `This must be a whole number from ${least} to ${most}.`;
  const ofType = ({ input }: v.NumberIssue) =>
    typeof input === 'string' ? `${message} Write it without quotes.` : message;
  return v.pipe(v.number(ofType), v.integer(message), v.minValue(least, message), v.maxValue(most, message));
}

const list = <Item extends v.GenericSchema>(item: Item, most: number) =>
  v.pipe(
    v.array(item, 'This must be a list in square brackets.'),
    v.maxLength(most, `The list can have at most ${most} entries.`),
  );

const record = <VariableSchema extends v.GenericSchema>(
  name: v.GenericSchema<string>,
  value: VariableSchema,
  most: number,
) => v.pipe(v.record(name, value, NOT_OBJECT), v.maxEntries(most, `This can have at most ${most} entries.`));

const matching = (pattern: RegExp, message: string) => v.pipe(Text, v.regex(pattern, message));

const RelativePath = matching(
  /^(?!\/|[A-Za-z]:)(?!(?:.*\/)?\.\.(?:\/|$))[^\\\0\b\t\n\f\r]{1,500}$/,
  'This must be a path inside the folder, with forward slashes and without "..".',
);

const command = (most: number, pattern: RegExp, message: string) =>
  v.pipe(matching(pattern, message), v.maxLength(most, `This command can have at most ${most} characters.`));
const Command = command(APP_LIMITS.command, /^(?=\s*\S)[^\0]+$/, 'A command must not be empty, or contain a NUL byte.');
/** The record of a release has one of these on each line. */
const InitCommand = command(2_000, /^(?=.*\S)[^\0\r\n]+$/, 'A command of "init" must be one line that is not empty.');

const AppKey = matching(
  new RegExp(`^(?!(?:database|redis)$|-)[a-z0-9-]{0,${MAX_KEY_LENGTH - 1}}[a-z0-9]$`),
  `The key of an app has up to ${MAX_KEY_LENGTH} lowercase letters, digits and dashes, and is neither "database" nor "redis".`,
);
const VariableName = matching(
  new RegExp(`^[A-Za-z_]\\w{0,${APP_LIMITS.configKey - 1}}$`),
  `The name of a variable has up to ${APP_LIMITS.configKey} letters, digits and underscores, and does not begin with a digit.`,
);
const ProcessType = matching(
  new RegExp(`^(?!release$|[_-])[a-z0-9_-]{0,${APP_LIMITS.typeName - 1}}[a-z0-9]$`),
  `A process type has up to ${APP_LIMITS.typeName} lowercase letters, digits, dashes and underscores. The release command has the key "release" beside "processes".`,
);

const Generated = object({
  bytes: key('The number of random bytes. The default is 32.', integer(8, 256)),
  encoding: key(
    'How the bytes are written. The default is hex. "fernet" is the form that Python\'s cryptography needs.',
    v.picklist(['hex', 'base64', 'fernet'], 'This must be "hex", "base64" or "fernet".'),
  ),
  prefix: key(
    'A text before the random part, such as "base64:" for Laravel.',
    matching(/^[ -~]{0,100}$/, 'A prefix has up to 100 ASCII characters.'),
  ),
  count: key('The value is a list of this many keys, with commas between them.', integer(1, 16)),
});

const Secret = v.pipe(
  object({
    generate: key(
      'The first deploy generates 64 hexadecimal digits. The apps of this file share the value of variables that have the same name. A value that the app already has is never replaced.',
      v.union([v.literal(true), Generated], 'This must be true, or an object such as { "bytes": 16 }.'),
    ),
    ask: key(
      'The deploy asks for the value, unless the app already has it. It is stored only in the cluster.',
      v.literal(true, 'This must be true.'),
    ),
    optional: key('With "ask": scripts and git push deploy even if the app lacks the variable.', Switch),
  }),
  v.check(
    ({ generate, ask }) => (generate === undefined) !== (ask === undefined),
    'This needs either "generate": true or "ask": true.',
  ),
);

const VariableSchema = v.union(
  [
    v.pipe(
      matching(/^[^\0]*$/, 'A value must not contain a NUL byte.'),
      v.maxLength(
        APP_LIMITS.configValue,
        `A value can have at most ${APP_LIMITS.configValue.toLocaleString('en')} characters.`,
      ),
    ),
    Secret,
  ],
  'A value must be a text in double quotes, { "generate": true } or { "ask": true }.',
);

const Process = object({
  count: key('The number of processes. The default is 3 for web, and 1 for any other type.', integer(0, MAX_PROCESSES)),
  command: key(
    "Runs in a shell, in place of the image's ENTRYPOINT and CMD. The words $ENTRYPOINT and $CMD stand for those of the image.",
    Command,
  ),
  stopSeconds: key(
    `How long a process may take to finish its work when it is stopped. The default is ${STOP_SECONDS.usual}.`,
    integer(1, STOP_SECONDS.max),
  ),
});

const PathTarget = v.union(
  [
    AppKey,
    object({
      app: v.pipe(AppKey, v.description('The key of the app that answers.')),
      strip: key('Removes the prefix, so that a request for /api/notes reaches the app as /notes.', Switch),
    }),
  ],
  'This must be the key of an app, or an object such as { "app": "api", "strip": true }.',
);

const Database = object({
  further: key(
    'The names of additional databases. The app gets "cache" in CACHE_DATABASE_URL.',
    list(
      checked(
        /^[a-z][a-z0-9]*$/,
        additionalNameProblem,
        'The name of a database has lowercase letters and digits, and begins with a letter.',
      ),
      MAX_ADDITIONAL_DATABASES,
    ),
  ),
  vector: key('Turns on the extension pgvector.', Switch),
});

const Init = object({
  sql: key(
    'SQL files, or folders of them, relative to this file. They run in this order and in one transaction.',
    list(RelativePath, TABLE_LIMITS.files),
  ),
  skip: key(
    'Files in the folders of "sql" that never run, such as sample data, or migrations whose changes a schema has already.',
    list(RelativePath, TABLE_LIMITS.files),
  ),
  command: key(
    'A command, or a list of them, that runs in the new image after the SQL.',
    v.union([InitCommand, list(InitCommand, 20)], 'This must be a command in double quotes, or a list of commands.'),
  ),
});

const App = object({
  folder: key('The folder that is built, relative to this file. The default is the folder of this file.', RelativePath),
  dockerfile: key('The Dockerfile, relative to "folder". The default is "Dockerfile".', RelativePath),
  stage: key(
    'The stage of the Dockerfile that is built. The default is its last stage.',
    matching(/^[\w.-]{1,100}$/, 'The name of a stage has letters, digits, dots, dashes and underscores.'),
  ),
  image: key(
    'An image that is pulled, such as "nginx:1.27", in place of a folder that is built.',
    matching(
      new RegExp(String.raw`^(?!.*\.\.)[A-Za-z0-9][\w.:/@-]{0,${APP_LIMITS.imageName - 1}}$`),
      'This must be the name of an image, such as "nginx:1.27".',
    ),
  ),
  port: key(
    "The port on which the app listens, at 0.0.0.0. It also gets this as PORT. The default is the image's EXPOSE.",
    integer(1, MAX_PORT),
  ),
  public: key(
    'Whether the app has an address of its own. A new app has one unless this is false. A path that leads to a private app still makes that app reachable.',
    Switch,
  ),
  https: key(
    "The app's logins need HTTPS. On this computer, a new site then gets https:// addresses. Elsewhere, run Enable HTTPS.",
    Switch,
  ),
  paths: key(
    'The prefixes of this app\'s address that another app answers, such as "/api": "api". A prefix matches whole segments.',
    record(
      checked(
        /^\/[\w./~-]+$/,
        prefixProblem,
        'A path begins with a slash, such as /api, and has letters, digits and - _ . ~ /.',
      ),
      PathTarget,
      PATH_LIMITS.count,
    ),
  ),
  database: key(
    'A PostgreSQL database, whose address the app gets in DATABASE_URL. Removing this line destroys nothing.',
    v.union([Switch, Database], 'This must be true, false, or an object such as { "vector": true }.'),
  ),
  redis: key('A Redis, whose address the app gets in REDIS_URL. Removing this line destroys nothing.', Switch),
  uploads: key(
    'A folder of the container, such as "/app/media", that all processes share and that outlives them. It can\'t hold SQLite.',
    checked(
      /^\/[\w./@+-]+$/,
      folderPathProblem,
      'This must be an absolute path in the container, such as "/app/media".',
    ),
  ),
  init: key("Creates the tables. It runs only while the app's database in the cluster is empty.", Init),
  release: key(
    'A command, such as a migration, that runs in the new image before each deploy goes live. It never runs in a rollback.',
    Command,
  ),
  processes: key(
    'The processes by their type, such as "web" and "worker". Only "web" gets requests. The default is three "web" processes with the image\'s command. A worker of a Procfile starts only if it is listed here, as in "worker": {}.',
    record(ProcessType, Process, SETTING_LIMITS.commands - 1),
  ),
  health: key(
    'A path, such as "/up", that answers while a process is well. The default is the image\'s HEALTHCHECK, which "off" ignores.',
    checked(
      /^(?:\/.*|off|image)$/,
      healthCheckProblem,
      'This must be a path that begins with a slash, "image" or "off".',
    ),
  ),
  stickySessions: key('Keeps each visitor with one process, as Socket.IO needs.', Switch),
  internalName: key(
    'A short name, such as "api", under which the other apps of the site reach this one. A cluster has each name only once.',
    checked(
      /^[a-z][a-z0-9_-]*$/,
      internalNameProblem,
      'An internal name has lowercase letters, digits, dashes and underscores, and begins with a letter.',
    ),
  ),
  env: key(
    'The environment variables. Each is a text, { "generate": true } or { "ask": true }. A text may refer to ${{database.url}}, ${{redis.url}}, and to an app by its key, as in ${{api.url}}, ${{api.host}} or ${{api.internalUrl}}.',
    record(VariableName, VariableSchema, FILE_LIMITS.values),
  ),
  buildEnv: key(
    'The names of the variables that the build gets as ARG. Public ones, such as VITE_*, need not be listed.',
    list(VariableName, SETTING_LIMITS.buildValues),
  ),
});
export type AppKeys = v.InferOutput<typeof App>;

export const FileSchema = object(
  {
    $schema: key(
      "The address of a JSON Schema, for other editors. VS Code then uses that schema in place of its own, and checks nothing if it can't load it.",
      Text,
    ),
    version: key(
      `The version of this format, which is ${FILE_VERSION}.`,
      v.literal(FILE_VERSION, ({ input }) =>
        typeof input !== 'number'
          ? `This must be the number ${FILE_VERSION}, without quotes.`
          : `This extension knows only version ${FILE_VERSION} of the file. Correct the number, or update the extension and the nodes.`,
      ),
    ),
    apps: v.pipe(
      record(AppKey, App, FILE_LIMITS.apps),
      v.minEntries(1, 'The file needs at least one app, such as "site": {}.'),
      v.description(
        'The apps of this folder, by their keys. The first gets the name under which the folder is deployed, and each other one gets NAME-KEY.',
      ),
    ),
  },
  Object.keys(App.entries),
);
