/** A throw-away PostgreSQL beside this node's own. It has no TCP port, and nothing that it writes is synced or replicated. */
import { APPS_ROLE, DATABASE_FOLDER, DATABASE_PORTS, POSTGRES_PROGRAMS } from '../../protocol/database/server';
import { createRoleScript } from '../database/apps/roles';
import type { Login } from '../database/dumps/load';
import { runInBackground } from '../database/programs';
import { DATABASE_USER } from '../database/server/folders';
import { quoteText, runSql } from '../database/sql';
import { AgentError } from '../errors';
import { mustRun } from '../system/program';
import { MINUTE } from '../system/timing';
import type { Original } from './original';
import { reportIfUnexpected } from '../system/unexpected';

export const SCRATCH_FOLDER = `${DATABASE_FOLDER}/restore-test`;
/** Has the socket, so the unprivileged psql must be able to enter it. */
const SERVER = `${SCRATCH_FOLDER}/server`;
const DATA = `${SERVER}/data`;

/** It is the last to get the disk, and the first to be killed for memory. */
const AS_SERVER = [
  'ionice',
  '-c2',
  '-n7',
  'choom',
  '-n',
  '1000',
  '--',
  'setpriv',
  `--reuid=${DATABASE_USER}`,
  `--regid=${DATABASE_USER}`,
  '--clear-groups',
  '--no-new-privs',
];

const OWN_SETTINGS = {
  listen_addresses: '',
  port: DATABASE_PORTS.postgres,
  unix_socket_directories: SERVER,
  shared_buffers: '16MB',
  // A server that is killed would leave its segments in /dev/shm.
  dynamic_shared_memory_type: 'mmap',
  fsync: 'off',
  full_page_writes: 'off',
  // A large backlog of unwritten pages would delay the commits that this node confirms.
  backend_flush_after: '1MB',
  wal_level: 'minimal',
  max_wal_senders: 0,
  max_wal_size: '128MB',
  autovacuum: 'off',
  restart_after_crash: 'off',
  log_min_messages: 'fatal',
};

const run = (program: string, words: readonly string[], signal?: AbortSignal): Promise<void> =>
  runInBackground(
    [...AS_SERVER, `${POSTGRES_PROGRAMS}/${program}`, `--pgdata=${DATA}`, ...words],
    { ...(signal && { signal }) },
    (lines) => new AgentError('failed', `${program} failed: ${lines.slice(-3).join(' ')}`),
  );

const write = (file: string, lines: readonly string[]): Promise<void> =>
  mustRun(['tee', `${DATA}/${file}`], { stdin: lines.map((line) => `${line}\n`) });

/** It signals no process: after a reboot, the id in a leftover postmaster.pid may be that of the real server. */
export const removeScratch = (folder = SCRATCH_FOLDER): Promise<void> => mustRun(['rm', '-rf', folder]);

export async function removeScratchServer(): Promise<void> {
  // Each session has a process group of its own, so only the server can end them.
  await run('pg_ctl', ['stop', '--mode=immediate']).catch(reportIfUnexpected);
  await removeScratch(SERVER);
}

function localeOptions({ encoding, provider, locale, collate, ctype }: Original): string[] {
  const options = [`--encoding=${encoding}`, `--lc-collate=${collate}`, `--lc-ctype=${ctype}`];
  return [...options, `--locale-provider=${provider}`, ...(locale === null ? [] : [`--${provider}-locale=${locale}`])];
}

const roleScript = ({ roleSettings }: Original, { name, password }: Login): string => `CREATE ROLE ${APPS_ROLE};
${createRoleScript(name, password, -1)}
${roleSettings === null ? '' : `INSERT INTO pg_db_role_setting SELECT 0, oid, ${quoteText(roleSettings)} FROM pg_roles WHERE rolname = ${quoteText(name)}`}`;

/** Resolves with the folder of its socket. Call `removeScratchServer` afterwards, even if this fails. */
export async function startScratchServer(original: Original, login: Login, signal: AbortSignal): Promise<string> {
  await mustRun(['install', '-d', '-m', '755', '-o', DATABASE_USER, SCRATCH_FOLDER, SERVER]);
  const options = ['--username=postgres', '--no-sync', '--set=dynamic_shared_memory_type=mmap'];
  await run('initdb', [...options, ...localeOptions(original)], signal);
  const settings = Object.entries({ ...original.settings, ...OWN_SETTINGS });
  await write(
    'postgresql.auto.conf',
    settings.map(([name, value]) => `${name} = '${`${value}`.replaceAll(/['\\]/g, '$&$&')}'`),
  );
  await write('pg_hba.conf', ['local all postgres peer map=superusers', `local all +${APPS_ROLE} scram-sha-256`]);
  await write('pg_ident.conf', ['superusers root postgres']);
  // A cancel waits for this, because a server that is still starting could not be stopped.
  await run('pg_ctl', ['start', '--timeout=300', `--log=${DATA}/log`]);
  await runSql(roleScript(original, login), { sockets: SERVER, signal, timeoutMs: 5 * MINUTE });
  return SERVER;
}
