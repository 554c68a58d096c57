/** What the app lacks in the cluster: a database, a Redis, variables, tables or an allowed host name. A button can add most of these. */
import { APP_FILE } from '../../model/apps/appFile';
import { CMD, ENTRYPOINT } from '../../model/apps/appSettings';
import { DATABASE_VARIABLE } from '../../model/data/database';
import { joinNames, MAX_NAMES } from '../../model/format';
import { REDIS_VARIABLE } from '../../model/data/redis';
import { interactivePushOf } from '../../model/deploys/releaseCommands';
import { findMissingVariables } from './missingVariables';
import type { Fix } from '../../model/deploys/deployFailure';
import { rule, search, type AppFacts, type Diagnosis, type Rule } from './rule';

export function advise(cause: string, nextStep: string, fix?: Fix): Diagnosis {
  const diagnosis = { cause, nextStep, advice: `${cause} ${nextStep}` };
  return fix === undefined ? diagnosis : { ...diagnosis, fix };
}

const IN_FILE = `If the folder has a ${APP_FILE}, you can write variables under "env" there, and a secret as { "ask": true }.`;

const setVariables = (cause: string, action: string, values: Record<string, string>): Diagnosis =>
  advise(cause, `${action} with Set App Configuration, then deploy again. ${IN_FILE}`, { kind: 'setValues', values });

const notInBuild = (store: string): Diagnosis => ({
  cause: `The step needs ${store} or its address, which a build does not get.`,
  nextStep: 'Connect only when the app runs, and run migrations in the release command.',
});

/** The app's own container, or a name from a Compose file. A host with dots is a server elsewhere, which the user has chosen. */
const NEARBY = String.raw`(?<![\w.:-])(?:127\.0\.0\.1|\[?::1\]?|[a-z][\w-]{0,40})`;
const UNRESOLVED = String.raw`(?:ENOTFOUND|EAI_AGAIN|dial tcp: lookup|getaddrinfo for)`;
const REFUSED = /refused|Can't reach database server|Cannot assign requested address|nxdomain|Error -[23] connecting/i;

/** Whether a line says that nothing answers at this port, or that the usual name of the service is unknown. */
function showsNoServer(text: string, port: number, names: string): boolean {
  const unknownName = new RegExp(String.raw`${UNRESOLVED} (?:${names})(?![\w.-])`);
  const address = new RegExp(String.raw`${NEARBY}(?:\x60?:\x60?|\\?"(?: \([\w.:]{1,40}\))?, port |', )${port}\b`);
  return unknownName.test(text) || text.split('\n').some((line) => REFUSED.test(line) && address.test(line));
}

const NO_DATABASE = [
  /connection to server on socket \\?"[^"]{0,80}\.s\.PGSQL\.5432\\?" failed/,
  /dial unix \S{0,80}\.s\.PGSQL\.5432: connect: no such file/,
  /(?:could not translate host name|failed to resolve host) \\?["'][\w-]{1,40}\\?["']/,
  /settings\.DATABASES is improperly configured/,
];

/** A name without dots, such as a Compose file gives to a service. */
const SERVICE = String.raw`(?<name>[a-z][\w-]{0,40})`;
const UNKNOWN_SERVICE = [
  String.raw`${UNRESOLVED} ${SERVICE}(?![\w.-])`,
  String.raw`(?:could not translate host name|failed to resolve host) \\?["']${SERVICE}\\?["']`,
  String.raw`Can't reach database server at \x60(?!localhost)${SERVICE}[\x60:]`,
].map((source) => new RegExp(source));

function nameUnknownHost(text: string): string {
  const host = search(text, UNKNOWN_SERVICE)?.name;
  return host === undefined ? '' : ` It connects to the host ${host}, which does not exist in the cluster.`;
}

/** It is true whether or not the app has variables with references. */
const FIXED_ADDRESS = 'The code that connects has a fixed address, or reads a variable that does not lead there.';

const addDatabase = (cause: string, { name, hasDatabase }: AppFacts, detail = ''): Diagnosis =>
  hasDatabase
    ? advise(
        `${name} has a database, but does not use it.${detail}`,
        `${FIXED_ADDRESS} Make it read ${DATABASE_VARIABLE} if its driver takes a postgresql:// URL, or else variables with references such as \${{database.host}}. Then deploy again.`,
      )
    : advise(cause + detail, 'Run Add Database, then deploy again.', { kind: 'addDatabase' });

const noDatabase: Rule = ({ text, step, app }) => {
  const isMissing =
    findMissingVariables(text).includes(DATABASE_VARIABLE) ||
    NO_DATABASE.some((message) => message.test(text)) ||
    showsNoServer(text, 5432, 'postgres|postgresql|pg');
  if (!isMissing) return undefined;
  if (step !== undefined) return notInBuild('the database');
  if (app === undefined)
    return advise('The app finds no database.', `It must have one, and read ${DATABASE_VARIABLE}.`);
  return addDatabase(`${app.name} needs a database, but has none in the cluster.`, app, nameUnknownHost(text));
};

const noRedis: Rule = ({ text, step, app }) => {
  if (!findMissingVariables(text).includes(REDIS_VARIABLE) && !showsNoServer(text, 6379, 'redis|valkey'))
    return undefined;
  if (step !== undefined) return notInBuild('Redis');
  if (app === undefined) return advise('The app finds no Redis.', `It must have one, and read ${REDIS_VARIABLE}.`);
  if (app.hasRedis)
    return advise(
      `${app.name} has a Redis, but does not use it.`,
      `${FIXED_ADDRESS} Make it read ${REDIS_VARIABLE}, or variables with the references \${{redis.host}}, \${{redis.port}} and \${{redis.password}}. Then deploy again.`,
    );
  const cause = `${app.name} needs a Redis, but has none in the cluster.`;
  return advise(cause, 'Run Add Redis, then deploy again.', { kind: 'addRedis' });
};

export const missingVariables: Rule = ({ text, step, app }) => {
  const names = findMissingVariables(text).filter((name) => !app?.configNames.includes(name));
  if (names.length === 0) return undefined;
  if (step !== undefined)
    return {
      cause: `The step needs ${joinNames(names)}, which the build does not get.`,
      nextStep: `Set each variable with Set App Configuration, list it under "Build-time variables" in App Settings, and declare it with ARG before that line. A ${APP_FILE} has "env" and "buildEnv" for the first two. If any value will do, put NAME=placeholder before the command instead.`,
    };
  if (app === undefined) return undefined;
  const asked = names.slice(0, MAX_NAMES);
  const verb = asked.length === 1 ? 'is' : 'are';
  const action = asked.length === 1 ? 'Set it' : 'Set them';
  const values = Object.fromEntries(asked.map((name) => [name, '']));
  return setVariables(`${app.name} needs ${joinNames(asked)}, which ${verb} not set.`, action, values);
};

const noSqliteFile = rule([/\bno such table: \w/], (_, { app }) => {
  const cause = `uses SQLite, whose file the cluster can't keep. It must read ${DATABASE_VARIABLE} instead.`;
  return app && addDatabase(`${app.name} ${cause}`, app, app.hasDatabase ? ' It uses SQLite instead.' : '');
});

const NO_TABLE =
  /(?<!of )relation \\?"[^"\n]{1,130}" does not exist|The table `[^`\n]{1,130}` does not exist in the current database|PendingMigrationError/;

const MIGRATIONS = [
  [/django\.db\.utils/, 'python manage.py migrate'],
  [/ActiveRecord::/, 'bin/rails db:migrate'],
  [/does not exist in the current database/, 'npx prisma migrate deploy'],
  [/SQLSTATE\[42P01\].*\(Connection: pgsql/, 'php artisan migrate --force'],
] as const;

/** A project's own script often begins with DROP TABLE, so it must not become the release command. */
const CREATE_TABLES =
  'In deis.jsonc, name the SQL or the command that creates it in "init", which runs only while the database is empty. A command that is safe to repeat at every deploy can go into "release". If the folder lacks that file, run Write deis.jsonc first. You can also create the table with Open psql or Run Command in App.';

const MIGRATES = /migrat|db:prepare|\bupgrade\b/i;
const CHECK_MIGRATIONS =
  "No migration has created it by then. Check the table's name, and that the migration which creates it is in the image and runs before anything that uses it. Then deploy again.";

const noTable = rule([NO_TABLE], (_, { text, app, isReleaseCommand = false }) => {
  if (app === undefined) return undefined;
  const cause = `A table that ${app.name} needs does not exist.`;
  if (interactivePushOf(app.releaseCommand ?? '') !== undefined)
    return advise(
      cause,
      'Its schema is pushed by itself only to an empty database. Deploy the folder from VS Code, and apply the schema from the new image when the deploy offers it.',
      { kind: 'pushSchema' },
    );
  const release = app.commands.get('release');
  if (release === undefined ? isReleaseCommand : MIGRATES.test(release)) return advise(cause, CHECK_MIGRATIONS);
  const addCommand = (command: string, where = 'the Procfile or in App Settings'): Diagnosis =>
    release === undefined
      ? advise(
          cause,
          `Create the tables in the app's release command, with a line such as "release: ${command}" in ${where}. Then deploy again.`,
          { kind: 'addReleaseCommand', command },
        )
      : advise(
          cause,
          `Create the tables at the start of its release command, as with "${command}". Then deploy again.`,
        );
  const migrate = MIGRATIONS.find(([message]) => message.test(text))?.[1];
  if (migrate === undefined) return advise(cause, CREATE_TABLES);
  if (!migrate.includes('prisma') || app.hasMigrationFiles) return addCommand(migrate);
  // In the Procfile, a push would run at every release.
  return app.hasMigrationFiles === false
    ? addCommand('npx prisma db push', 'App Settings')
    : advise(cause, CREATE_TABLES);
});

/** Miniflux migrates its database itself, but only on request. */
const oldSchema = rule([/the database schema is not up to date: current=v/], (_, { app }) => {
  const values = { RUN_MIGRATIONS: '1' };
  return app && setVariables(`The database of ${app.name} lacks its tables.`, 'Set RUN_MIGRATIONS to 1', values);
});

const VITE_HOSTS = '__VITE_ADDITIONAL_SERVER_ALLOWED_HOSTS';

/** The group of a message is the name that was refused. */
const HOST_CHECKS = [
  {
    // Without DEBUG, Django logs nothing, and its page has only this title.
    message:
      /Invalid HTTP_HOST header: \\?'([\w.-]{1,253})|<title>Bad Request \(400\)<|You must set settings\.ALLOWED_HOSTS/g,
    setting: "ALLOWED_HOSTS in Django's settings",
    variableOf: (app: AppFacts) => app.hostsVariable,
  },
  {
    message: /HostAuthorization\S{0,40} Blocked hosts?: ([\w.-]{1,253})/g,
    setting: "config.hosts in Rails' configuration",
  },
  {
    message: /Blocked request\. This host \(/g,
    setting: "allowedHosts in Vite's configuration",
    // Older versions of Vite ignore the variable.
    variableOf: (app: AppFacts) => (app.configNames.includes(VITE_HOSTS) ? undefined : VITE_HOSTS),
  },
  { message: /^Invalid host header$/gm, setting: 'allowed_hosts of TrustedHostMiddleware' },
];

export const refusedHost: Rule = ({ text, app }) => {
  if (app === undefined) return undefined;
  const { name, hosts } = app;
  const check = HOST_CHECKS.find(({ message }) =>
    [...text.matchAll(message)].some(([, host]) => host === undefined || hosts.includes(host)),
  );
  if (check === undefined) return undefined;
  const cause = `${name} refuses requests for ${joinNames(hosts)}.`;
  const names = hosts.length === 1 ? 'that name' : 'these names';
  const variable = check.variableOf?.(app);
  if (variable === undefined) return advise(cause, `Add ${names} to ${check.setting}, then deploy again.`);
  return setVariables(cause, `Put ${names} into ${variable}`, { [variable]: hosts.join(',') });
};

/** It comes after the rules that know which service is meant. */
export const unknownService = rule(
  UNKNOWN_SERVICE,
  ({ name }) => ({
    cause: `The app connects to the host ${name}, which was not found.`,
    nextStep: `Check the variable or setting from which the app takes that address. It may be missing, or name a host that exists only in development. For its database, use ${DATABASE_VARIABLE} or \${{database.host}} instead, and for another app NAME.internal.`,
  }),
  'end',
);

export const TABLE_RULES = [noTable, oldSchema];
export const SETUP_RULES = [noDatabase, noRedis, missingVariables, noSqliteFile, ...TABLE_RULES, refusedHost];

export const mayBeWorker: Rule = ({ app }) => {
  if (!app?.isNewWithoutPort) return undefined;
  if ([...app.commands.keys()].some((type) => type !== 'web' && type !== 'release')) return undefined;
  const command = app.commands.get('web') ?? `${ENTRYPOINT} ${CMD}`;
  const nextStep =
    'If it serves no requests, like a chat bot, run it as a worker. If it only starts slowly, set START_SECONDS.';
  return advise(`${app.name} runs, but listens on no port.`, nextStep, { kind: 'runAsWorker', command });
};
