/** The queries that the primary repeats every few seconds share one psql, because a new session costs far more than they do. */
import { spawn } from 'node:child_process';
import pLimit from 'p-limit';
import * as v from 'valibot';
import { jsonLines } from '../system/lines';
import { now, SECOND } from '../system/timing';
import { asJson, PSQL, readRows, SUPERUSER_ENV } from './sql';

/** The limit for an answer. A session that has been idle for so long ends too. */
const TIMEOUT_MS = 10 * SECOND;

/** Gives a function that runs a query. That resolves with undefined once psql has ended, as it does at its first error. */
function openSession(): (select: string) => Promise<unknown> {
  const [program = '', ...words] = PSQL;
  const env = { ...process.env, ...SUPERUSER_ENV, PGDATABASE: 'postgres' };
  const psql = spawn(program, words, { env, stdio: ['pipe', 'pipe', 'ignore'] });
  // The end of its output shows these failures too.
  psql.on('error', () => undefined);
  psql.stdin.on('error', () => undefined);
  const answers = jsonLines(psql.stdout);
  const limit = setTimeout(() => psql.kill('SIGKILL'), TIMEOUT_MS);
  return async (select) => {
    limit.refresh();
    psql.stdin.write(asJson(select));
    return (await answers.next()).value as unknown;
  };
}

const queries = pLimit(1);
let session: ReturnType<typeof openSession> | undefined;

async function query(select: string): Promise<unknown> {
  session ??= openSession();
  const answer = await session(select);
  if (answer === undefined) session = undefined;
  return answer;
}

/** Like `readRows`, for a SELECT that changes nothing. */
export async function pollRows<T>(row: v.GenericSchema<unknown, T>, select: string): Promise<T[]> {
  const deadline = now() + TIMEOUT_MS;
  const rows = await new Promise((resolve, reject) => {
    // The wait for an earlier query counts too.
    const limit = setTimeout(resolve, TIMEOUT_MS);
    queries(async () => (now() < deadline ? await query(select) : undefined))
      .finally(() => clearTimeout(limit))
      .then(resolve, reject);
  });
  if (rows !== undefined) return v.parse(v.array(row), rows);
  // The server may only have restarted. If not, this attempt names the cause.
  return await readRows(row, select, { timeoutMs: Math.max(1, deadline - now()) });
}
