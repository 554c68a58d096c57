/** The databases and add-ons that the cluster can't provide. */
import type { Note } from '../../../core/deploy/project/frameworks/framework';
import { findHostedDriver, findStore } from '../../../core/deploy/project/frameworks/libraries';
import { has, inFolder, type App } from './app';
import { findAddon, findOwnServer, findServerInEnv, STORES } from './stores';
import { DATABASE_VARIABLE } from '../../../core/model/data/database';

const OTHER_DATABASE = /mysql|jawsdb|cleardb|maria|mongo/;

const namesDatabase = (name: string, text = ''): boolean =>
  /^(?:(?:DATABASE|POSTGRES)_URL|MONGO\w*UR[LI]|(?:DB|MYSQL)_HOST)$/.test(name) ||
  /^(?:mongo|mysql|postgres)/.test(text);

/** An address that only `.env` has is asked for, so that the deploy offers to send it. */
function useDatabaseOutside(app: App): boolean {
  const { sheet } = app;
  const isSet = sheet.overriddenNames().some((name) => namesDatabase(name));
  if (isSet || findOwnServer(app, namesDatabase) !== undefined) return true;
  const inEnv = findServerInEnv(app, namesDatabase);
  if (inEnv !== undefined)
    sheet.write({ env: { [inEnv.name]: { ask: true } } }, 'It is the address of your own database');
  return inEnv !== undefined;
}

function findUnfitDatabase(app: App): Note | undefined {
  const { code, ask } = app.needs;
  const driver = findHostedDriver(code);
  if (driver !== undefined)
    return {
      source: driver.source,
      text: `The app uses ${driver.sign}, which speaks HTTPS or WebSocket and can't reach the cluster's PostgreSQL. Switch to pg, or give the app your own ${DATABASE_VARIABLE}.`,
    };
  if (has(app, 'database')) return undefined;
  const store = findStore(code, ask);
  const other = findAddon(app, OTHER_DATABASE) ?? (store?.kind === 'other' ? store : undefined);
  if (other !== undefined)
    return {
      source: other.source,
      text: `The app uses ${other.sign}, but PostgreSQL is the only database that the cluster keeps when nodes fail. Switch to it, or use a database outside the cluster.`,
    };
  // The framework may have named the line to edit already.
  const isNamed = ask('edits').some(({ value }) => value.some(({ source }) => source === store?.source));
  if (store?.kind !== 'sqlite' || isNamed) return undefined;
  return {
    source: store.source,
    text: `The app uses SQLite (${store.sign}). Each process would have its own file, and lose it at every deploy. Switch to PostgreSQL.`,
  };
}

export function refuseOtherDatabase(app: App): void {
  const { appJson } = app.needs;
  const known = [STORES.database.addon, STORES.redis.addon, OTHER_DATABASE];
  for (const name of appJson?.addons ?? [])
    if (!known.some((pattern) => pattern.test(name)))
      app.sheet.leaveOut('app.json', `The add-on ${name}, which only Heroku has`);
  const found = findUnfitDatabase(app);
  if (found !== undefined && (has(app, 'database') || !useDatabaseOutside(app)))
    app.sheet.refuse(inFolder(app, found.source), found.text);
}
