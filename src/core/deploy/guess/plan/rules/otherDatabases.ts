/** The databases and add-ons that the cluster can't provide. */
import type { Sign } from '../../facts/code';
import { findHostedDriver, findStore } from '../../frameworks/libraries';
import { inFolder, refuse, type App } from './app';
import { leaveOut, type Finding } from './findings';
import { findAddon, findOwnServer, STORES } from './stores';

const OTHER_DATABASE = /mysql|jawsdb|cleardb|maria|mongo/;

export function leaveOutAddons({ needs }: App): Finding[] {
  const known = [STORES.database.addon, STORES.redis.addon, OTHER_DATABASE];
  return (needs.appJson?.addons ?? [])
    .filter((name) => !known.some((pattern) => pattern.test(name)))
    .map((name) => leaveOut({ kind: 'addon', source: 'app.json', name }));
}

function hasDatabaseOutside(app: App): boolean {
  const namesDatabase = (name: string, text = ''): boolean =>
    /^(?:(?:DATABASE|POSTGRES)_URL|MONGO\w*UR[LI]|(?:DB|MYSQL)_HOST)$/.test(name) ||
    /^(?:mongo|mysql|postgres)/.test(text);
  const isSet = app.found?.configNames.some((name) => namesDatabase(name)) === true;
  return isSet || findOwnServer(app, namesDatabase) !== undefined;
}

export function refuseOtherDatabase(app: App, hasDatabase: boolean): Finding[] {
  const { code, ask } = app.needs;
  const because = (kind: 'hostedDriver' | 'otherDatabase' | 'sqlite', { sign, source }: Sign): Finding[] => [
    refuse(app, { kind, source: inFolder(app, source), library: sign }),
  ];
  if (!hasDatabase && hasDatabaseOutside(app)) return [];
  const driver = findHostedDriver(code);
  if (driver !== undefined) return because('hostedDriver', driver);
  if (hasDatabase) return [];
  const store = findStore(code, ask);
  const other = findAddon(app, OTHER_DATABASE) ?? (store?.kind === 'other' ? store : undefined);
  if (other !== undefined) return because('otherDatabase', other);
  // The framework may have named the line to edit already.
  const isNamed = ask('edits').some(({ value }) => value.some(({ source }) => source === store?.source));
  return store?.kind === 'sqlite' && !isNamed ? because('sqlite', store) : [];
}
