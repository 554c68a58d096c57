/** Whether PostgreSQL has refused a connection because its login had too many. Only its log records that, and an app may print nothing. */
import * as v from 'valibot';
import { DATABASE_UNITS } from '../../../protocol/database/server';
import type { Agent } from '../agent';
import { urlsOf, type Linked } from '../../cluster/databaseLinks';
import { askPeer } from '../../cluster/peers';
import { readJson } from '../../system/http';
import { runProgram } from '../../system/program';
import { SECOND } from '../../system/timing';
import { fallBackTo } from '../../system/unexpected';

export const RefusalQuery = v.object({
  roles: v.array(v.pipe(v.string(), v.regex(/^\w+$/))),
  /** How far to look back. The clocks of nodes may differ. */
  seconds: v.pipe(v.number(), v.integer(), v.minValue(0)),
});

/** Runs on the primary's node. */
export async function hasOwnRefusal({ roles, seconds }: v.InferOutput<typeof RefusalQuery>): Promise<boolean> {
  const refusal = String.raw`^[^[]+\[\d+\] FATAL: +too many connections for role "(${roles.join('|')})"$`;
  const query = [`--unit=${DATABASE_UNITS.patroni}`, `--since=-${seconds}s`, `--grep=${refusal}`];
  let hasLine = false;
  const code = await runProgram(['journalctl', '--quiet', '--lines=1', ...query], {
    onLine: () => void (hasLine = true),
  });
  return code === 0 && hasLine;
}

export const rolesOf = (app: Linked): string[] => [...urlsOf(app).values()].map((url) => new URL(url).username);

/** For any of `roles`, within the last `ms`. False if the primary does not answer. */
export async function hasDatabaseRefused(
  { peers, view }: Agent,
  roles: readonly string[],
  ms: number,
): Promise<boolean> {
  const primary = peers.living.find((address) => peers.lastReport(address)?.database?.primary !== undefined);
  if (roles.length === 0 || primary === undefined) return false;
  const query = JSON.stringify({ roles, seconds: Math.ceil(ms / SECOND) });
  const headers = { authorization: view.known.state.cluster?.secret ?? '' };
  return await askPeer(primary, '/refusals', { query }, { headers })
    .then(async (reply) => (await readJson(reply)) === true)
    .catch(fallBackTo(false));
}
