/** The numbered rows of a fault drill. They have a database of their own, so no app's data is touched. */
import { createHmac } from 'node:crypto';
import type { Agent } from '../../apps/agent';
import type { Result } from '../../../protocol';
import { DATABASE_PROXY, POSTGRES_PROGRAMS } from '../../../protocol/database/server';
import { AgentError } from '../../errors';
import { runProgram } from '../../system/program';
import { SECOND } from '../../system/timing';
import { runSql } from '../sql';
import { createRole, dropRoleScript } from './roles';
import { reportIfUnexpected } from '../../system/unexpected';

const NAME = 'deis_drill';
const CONNECTIONS = 10;
const WRITE_MS = 5 * SECOND;

function passwordOf({ view }: Agent): string {
  const secret = view.known.state.cluster?.secret;
  if (secret === undefined) throw new AgentError('notMember', 'This node is not a member of the cluster.');
  return createHmac('sha256', secret).update(NAME).digest('hex');
}

export async function beginDrillRows(agent: Agent): Promise<void> {
  await endDrillRows();
  await createRole(NAME, passwordOf(agent), CONNECTIONS);
  await runSql(`SET ROLE ${NAME}; CREATE TABLE public.numbers (number bigint)`, { database: NAME });
}

/** A slow write is killed. It must not be cancelled, because PostgreSQL reports a cancelled commit as a success. */
export async function writeDrillRow(agent: Agent, number: number): Promise<Result<'writeDrillRow'>> {
  const { host, port } = DATABASE_PROXY;
  let timing: { statementMs: number } | undefined;
  const code = await runProgram(
    [
      `${POSTGRES_PROGRAMS}/psql`,
      '-Xqw',
      '-c',
      '\\timing on',
      '-c',
      `INSERT INTO numbers VALUES (${number})`,
      `postgres://${NAME}@${host}:${port}/${NAME}`,
    ],
    {
      env: { PGPASSWORD: passwordOf(agent), LC_ALL: 'C' },
      signal: AbortSignal.timeout(WRITE_MS),
      onLine(text) {
        const ms = /^Time: (\d+\.\d+) ms/.exec(text)?.[1];
        if (ms !== undefined) timing = { statementMs: Number(ms) };
      },
    },
  ).catch(reportIfUnexpected);
  return { isAcknowledged: code === 0, ...timing };
}

export async function readDrillRows(): Promise<{ numbers: number[] }> {
  return { numbers: (await runSql('SELECT number FROM public.numbers', { database: NAME })).map(Number) };
}

export async function endDrillRows(): Promise<void> {
  await runSql(dropRoleScript(NAME));
}
