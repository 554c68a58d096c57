/** What only the owner may decide about a release command that the plan has chosen. */
import path from 'node:path';
import { numberedFolderOf } from '../../../core/deploy/sql/includes';
import { describeSql, PASSWORD, type SqlFile } from '../../../core/deploy/sql/sqlFile';
import { findConnectionsOf, findWrittenAddresses } from '../../facts/connections';
import { findCalledCode, withImports, type Sources } from '../../facts/modules';
import type { TableFiles } from '../../facts/tableFiles';
import { inFolder, type App } from './app';
import type { Offer } from './commands';
import { caveatOfPasswords, withoutUnusablePasswords } from './tableCaveats';
import {
  connectionsIn,
  environmentOf,
  judge,
  listFilesRunBy,
  MAY_ERASE,
  sourcesOf,
  writesBesideRecord,
  WRITES_ROWS,
} from './tableScripts';
import type { Caveat } from './caveats';

/** The files from which the tools for migrations take their address. */
const SETTINGS =
  /(?:^|\/)(?:knexfile|(?:drizzle|prisma\d?)\.config|data-?source|ormconfig)\.\w+$|\.prisma$|(?:^|\/)(?:settings(?:\/\w+)?|config|env)\.py$/;
/** A write, with the values that follow it. */
const WRITE = new RegExp(`(?:${WRITES_ROWS.source})[^;]{0,300}`, 'gi');

/** The variables that lead to the app's database in the cluster. Undefined: it has none there. */
type OfCluster = ReadonlySet<string> | undefined;

function namesOtherServer(code: string, app: App, ofCluster: OfCluster): boolean {
  const isOwn = (origin: string | undefined): boolean => origin !== undefined && ofCluster?.has(origin) !== false;
  const environments = new Set(['production', environmentOf(app.needs.image)]);
  const used = [...environments].flatMap((each) => findConnectionsOf(each, code));
  // The address may be that of another environment.
  if (used.length > 0 && used.every(isOwn)) return false;
  return !findWrittenAddresses(code, app.allHosts).every(isOwn);
}

/** A script that has SQL of its own is judged like one that creates the tables. Another one only calls a tool. */
function caveatOfScript(file: string, app: App, sources: Sources, ofCluster: OfCluster): Caveat | undefined {
  const loaded = withImports(file, sources);
  const own = sources.get(file) ?? '';
  const code = `${own}\n${findCalledCode(own, loaded)}`;
  const hasSql = judge(code) !== undefined || MAY_ERASE.test(code);
  const isElsewhere =
    hasSql && ofCluster !== undefined
      ? !connectionsIn(loaded, app).every((origin) => ofCluster.has(origin ?? ''))
      : namesOtherServer(loaded, app, ofCluster);
  if (isElsewhere) return { kind: 'mayReachOtherDatabase' };
  return hasSql && writesBesideRecord(code) ? { kind: 'isSeed' } : undefined;
}

/** A migration that only copies rows from another table brings no password. */
function caveatOfMigrations(app: App, sources: Sources, sql: readonly SqlFile[]): Caveat | undefined {
  const steps = [...sources].filter(([file]) => /(?:migrations|versions)\//.test(file));
  const writesPassword = (code: string): boolean =>
    (code.match(WRITE) ?? []).some((write) => PASSWORD.test(write) && !/\bselect\b/i.test(write));
  const [file] = steps.find(([, code]) => writesPassword(withoutUnusablePasswords(code))) ?? [];
  if (file !== undefined) return { kind: 'hasPasswords', file: inFolder(app, file) };
  const copies = /\binsert\s+into\b[^;']*\bselect\b[^;']*\bfrom\b[^;]*/gi;
  return caveatOfPasswords(
    sql.map((each) =>
      each.hasRows ? describeSql(each.name, withoutUnusablePasswords(each.text.replaceAll(copies, ''))) : each,
    ),
  );
}

/** A tool reads the cluster's variables unless its settings spell out another server, so an ordinary project is not asked. */
export function caveatOfRelease(
  app: App,
  { command }: Offer,
  files: TableFiles,
  ofCluster: OfCluster,
): Caveat | undefined {
  const sources = sourcesOf(app, files);
  const scripts = listFilesRunBy(command, app, sources);
  const ofScript = scripts.map((file) => caveatOfScript(file, app, sources, ofCluster)).find(Boolean);
  if (ofScript !== undefined) return ofScript;

  const all = new Map([...app.needs.code.texts, ...sources]);
  const settings = [...all.keys()].flatMap((file) => (SETTINGS.test(file) ? withImports(file, all) : []));
  const given = command.replaceAll(/(?=\bpostgres(?:ql)?:\/\/)/g, '"');
  if ([given, ...settings].some((code) => namesOtherServer(code, app, ofCluster)))
    return { kind: 'mayReachOtherDatabase' };
  const isNamed = ({ name }: SqlFile): boolean =>
    scripts.some((file) => sources.get(file)?.includes(path.posix.basename(name)));
  const isStep = (file: SqlFile): boolean =>
    numberedFolderOf(file) !== undefined && !/seed|initdb/i.test(path.posix.dirname(file.name));
  return caveatOfMigrations(
    app,
    sources,
    files.sql.filter((file) => file.kind !== 'unfit' && (isStep(file) || isNamed(file))),
  );
}
