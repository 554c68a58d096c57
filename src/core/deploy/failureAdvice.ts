/** What to do about the cause of a failed deploy. The window, programs and git push get the same text. */
import { DATABASE_VARIABLE } from '../model/database';
import { joinNames, MAX_NAMES } from '../model/format';
import { REDIS_VARIABLE } from '../model/redis';
import { interactivePushOf } from '../model/releaseCommands';
import { findCauses, type Cause } from './failureCause';

/** What a button can do before it deploys again. */
export type Fix =
  | { readonly kind: 'addDatabase' | 'addRedis' | 'pushSchema' }
  /** Each name with the value to suggest, which may be empty. */
  | { readonly kind: 'setValues'; readonly values: Readonly<Record<string, string>> }
  | { readonly kind: 'addReleaseCommand' | 'runAsWorker'; readonly command: string };

export interface Advice {
  /** The cause, then what to do. It quotes no output except the names of variables. */
  readonly advice: string;
  readonly fix?: Fix;
}

export interface AppFacts {
  readonly app: string;
  /** The names at which visitors ask for the app. */
  readonly hosts: readonly string[];
  /** Its first page is no server error, so only a refused name can keep it from working. */
  readonly isAnswering?: boolean;
  readonly configNames: readonly string[];
  readonly hasDatabase: boolean;
  readonly hasRedis: boolean;
  /** The release command in its settings. */
  readonly releaseCommand?: string | undefined;
  /** Whether its folder has the migration files of Prisma. Absent: that is not known. */
  readonly hasMigrationFiles?: boolean | undefined;
  /** The variable from which the app's code fills Django's ALLOWED_HOSTS, if one is known. */
  readonly hostsVariable?: string | undefined;
}

const setValues = (advice: string, values: Record<string, string>): Advice => ({
  advice: `${advice} with Set App Configuration, then deploy again.`,
  fix: { kind: 'setValues', values },
});

function adviseOnHost(framework: Extract<Cause, { kind: 'host' }>['framework'], facts: AppFacts): Advice {
  const { app, hosts } = facts;
  const cause = `${app} refuses requests for ${joinNames(hosts)}.`;
  const names = hosts.length === 1 ? 'that name' : 'these names';
  const { variable, setting } = {
    django: { variable: facts.hostsVariable, setting: "ALLOWED_HOSTS in Django's settings" },
    vite: { variable: '__VITE_ADDITIONAL_SERVER_ALLOWED_HOSTS', setting: "allowedHosts in Vite's configuration" },
    rails: { variable: undefined, setting: "config.hosts in Rails' configuration" },
    starlette: { variable: undefined, setting: 'allowed_hosts of TrustedHostMiddleware' },
  }[framework];
  // Older versions of Vite ignore the variable.
  if (variable === undefined || (framework === 'vite' && facts.configNames.includes(variable)))
    return { advice: `${cause} Add ${names} to ${setting}, then deploy again.` };
  return setValues(`${cause} Put ${names} into ${variable}`, { [variable]: hosts.join(',') });
}

function adviseOnTable(migrate: string | undefined, { app, releaseCommand = '', hasMigrationFiles }: AppFacts): Advice {
  const cause = `A table that ${app} needs does not exist.`;
  if (interactivePushOf(releaseCommand) !== undefined)
    return {
      advice: `${cause} Its schema is pushed by itself only to an empty database. Deploy the folder from the window, and apply the schema from the new image when the deploy offers it.`,
      fix: { kind: 'pushSchema' },
    };
  const lacksFiles = migrate?.includes('prisma') === true && hasMigrationFiles !== true;
  const command = lacksFiles ? (hasMigrationFiles === false ? 'npx prisma db push' : undefined) : migrate;
  // In the Procfile, a push would run at every release.
  const where = lacksFiles && command !== undefined ? 'App Settings' : 'the Procfile or in App Settings';
  return {
    advice: `${cause} Create the tables in the app's release command, with a line such as "release: ${command ?? 'COMMAND'}" in ${where}. Then deploy again.`,
    fix: { kind: 'addReleaseCommand', command: command ?? '' },
  };
}

function adviseOn(cause: Cause, facts: AppFacts): Advice | undefined {
  const { app, configNames, hasDatabase, hasRedis } = facts;
  const unusedDatabase = {
    advice: `${app} has a database, but does not use it. Make the app read ${DATABASE_VARIABLE}, or give its own variables references such as \${{database.host}}. Then deploy again.`,
  };
  const addDatabase = (why: string): Advice =>
    hasDatabase
      ? unusedDatabase
      : { advice: `${why} Run Add Database, then deploy again.`, fix: { kind: 'addDatabase' } };
  switch (cause.kind) {
    case 'database':
      return addDatabase(`${app} needs a database, but has none in the cluster.`);
    case 'sqlite':
      return addDatabase(
        `${app} uses SQLite, whose file the cluster can't keep. It must read ${DATABASE_VARIABLE} instead.`,
      );
    case 'redis':
      return hasRedis
        ? { advice: `${app} has a Redis, but does not use it. Make the app read ${REDIS_VARIABLE}, then deploy again.` }
        : {
            advice: `${app} needs a Redis, but has none in the cluster. Run Add Redis, then deploy again.`,
            fix: { kind: 'addRedis' },
          };
    case 'values': {
      const names = cause.names.filter((name) => !configNames.includes(name)).slice(0, MAX_NAMES);
      if (names.length === 0) return undefined;
      const what = names.length === 1 ? 'which is not set. Set it' : 'which are not set. Set them';
      return setValues(
        `${app} needs ${joinNames(names)}, ${what}`,
        Object.fromEntries(names.map((name) => [name, ''])),
      );
    }
    case 'schema':
      return setValues(`The database of ${app} lacks its tables. Set RUN_MIGRATIONS to 1`, { RUN_MIGRATIONS: '1' });
    case 'table':
      return adviseOnTable(cause.migrate, facts);
    case 'host':
      return adviseOnHost(cause.framework, facts);
  }
}

/** Undefined if the output shows no known cause. */
export const findAdvice = (output: string, facts: AppFacts): Advice | undefined =>
  findCauses(output, facts.hosts)
    .filter(({ kind }) => facts.isAnswering !== true || kind === 'host')
    .map((cause) => adviseOn(cause, facts))
    .find((advice) => advice !== undefined);
