/** One real PostgreSQL under the agent's code for backups, without a cluster. */
import childProcess, { type SpawnOptions } from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { Login } from '../../../../src/agent/database/dumps/load';
import { restore } from '../../../../src/agent/restore/database/restore';
import { runSql, SUPERUSER_ENV } from '../../../../src/agent/database/sql';
import { DATABASE_PORTS, POSTGRES_PROGRAMS, POSTGRES_SOCKETS } from '../../../../src/protocol/database/server';
import { mustRun, outputOf } from '../../../../src/agent/system/program';

/** After a failure, restic would retry for a long time. */
export const DEADLINE = AbortSignal.timeout(300_000);

const AS_SERVER = `setpriv --reuid=daemon --regid=daemon --clear-groups ${POSTGRES_PROGRAMS}`;
const START = `install -d -o daemon /srv/data ${POSTGRES_SOCKETS}
${AS_SERVER}/initdb -D /srv/data -U postgres --no-sync -E UTF8 --locale=C -c dynamic_shared_memory_type=mmap -c fsync=off -c jit=off
printf 'local all postgres peer map=root\\nlocal all all scram-sha-256\\n' > /srv/data/pg_hba.conf
echo 'root root postgres' > /srv/data/pg_ident.conf
${AS_SERVER}/pg_ctl start -D /srv/data -l /srv/data/log -o "-h '' -k ${POSTGRES_SOCKETS} -p ${DATABASE_PORTS.postgres}"`;

/** From now on, the programs that this process spawns are those in `root`. */
export async function startPostgres(root: string): Promise<void> {
  const { spawn } = childProcess;
  Object.assign(childProcess, {
    spawn: (program: string, words: string[], options: SpawnOptions) =>
      spawn('chroot', [root, program, ...words], options),
  });
  syncBuiltinESMExports();
  await mustRun(['sh', '-ec', START]);
}

export const stopPostgres = (): Promise<void> =>
  mustRun(['sh', '-c', `${AS_SERVER}/pg_ctl stop -D /srv/data -m immediate`]);

export async function addDatabase(name: string): Promise<Login> {
  await runSql(`CREATE ROLE "${name}" LOGIN PASSWORD 'secret'; CREATE DATABASE "${name}" OWNER "${name}"`);
  return { name, password: 'secret' };
}

/** With the rights of the database's owner. */
export const query = async ({ name }: Login, sql: string): Promise<string> =>
  (await runSql(`SET ROLE "${name}"; SET search_path = public; ${sql}`, { database: name })).join('\n');

export const dump = ({ name }: Login, ...options: string[]): Promise<Buffer> =>
  buffer(
    outputOf(DEADLINE, (to) =>
      mustRun([`${POSTGRES_PROGRAMS}/pg_dump`, ...options, name], { ...to, env: SUPERUSER_ENV }),
    ),
  );

export async function restoreFrom(login: Login, file: string | Buffer | AsyncIterable<Buffer>): Promise<string[]> {
  const ended = new AbortController();
  const bytes = Readable.from(typeof file === 'string' ? Buffer.from(file) : file);
  return await restore(login, bytes, ended.signal).finally(() => ended.abort());
}
