import type { IncomingMessage } from 'node:http';
import * as v from 'valibot';
import { AgentError, hasCode, messageOf } from '../errors';
import { open, readAll, readJson, IdleTimeoutError, type RequestOptions } from '../system/http';
import { MINUTE, now, SECOND, sleep } from '../system/timing';

const ENGINE = { socketPath: '/run/docker.sock' };
const SWARM_PATH = /^\/(nodes|services|tasks|configs|swarm$)/;
const NO_LEADER =
  /not have a leader|leadership|raft: (failed to process|no elected)|proposal dropped|deadline ?exceeded|code = (Unavailable|Canceled)|being prepared/i;

export interface DockerOptions extends Omit<RequestOptions, 'body'> {
  readonly query?: Readonly<Record<string, string | number | boolean>>;
  readonly filters?: Readonly<Record<string, readonly string[]>>;
  readonly json?: unknown;
}

export class DockerError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

export const isMissing = (error: unknown): boolean => error instanceof DockerError && error.status === 404;
/** The name is in use, or the object has changed since it was read. */
export const isConflict = (error: unknown): boolean =>
  // eslint-disable-next-line local/no-reading-messages -- these are Docker's words
  error instanceof DockerError && (error.status === 409 || error.message.includes('out of sequence'));

export function ignoreMissing(error: unknown): undefined {
  if (!isMissing(error)) throw error;
}

export const noQuorum = (): AgentError =>
  new AgentError(
    'noQuorum',
    "This node can't reach a leader. Power on a majority of the nodes, or wait for the election.",
  );

export async function openDocker(path: string, options: DockerOptions = {}): Promise<IncomingMessage> {
  const { query = {}, filters, json, headers, ...rest } = options;
  const search = new URLSearchParams(Object.entries(query).map(([key, value]): [string, string] => [key, `${value}`]));
  if (filters !== undefined) search.set('filters', JSON.stringify(filters));
  const reply = await open(ENGINE, `/v1.45${path}?${search.toString()}`, {
    ...(json !== undefined && { method: 'POST', body: JSON.stringify(json) }),
    headers: { 'content-type': 'application/json', ...headers },
    ...rest,
  }).catch((error: unknown) => {
    options.signal?.throwIfAborted();
    // While there is no leader, Swarm's calls hang.
    if (error instanceof IdleTimeoutError && SWARM_PATH.test(path)) throw noQuorum();
    // Unlike ours, an error of the system is no whole sentence.
    const end = error instanceof Error && 'syscall' in error ? '.' : '';
    throw new Error(`Docker does not answer on this node: ${messageOf(error)}${end}`);
  });
  const status = reply.statusCode ?? 500;
  if (status < 400) return reply;
  const { message: refusal } = v.parse(v.object({ message: v.string() }), await readJson(reply));
  if (SWARM_PATH.test(path) && NO_LEADER.test(refusal)) throw noQuorum();
  if (refusal.includes('not a swarm manager'))
    throw new AgentError('notMember', 'This node is not a manager of the cluster. Run Repair Cluster.');
  throw new DockerError(status, refusal);
}

export async function readDocker<T>(
  schema: v.GenericSchema<unknown, T>,
  path: string,
  options?: DockerOptions,
): Promise<T> {
  const reusesConnection = options?.json === undefined && options?.method === undefined;
  return v.parse(schema, await readJson(await openDocker(path, { reusesConnection, ...options })));
}

/** A POST, unless `options` names another method. */
export async function callDocker(path: string, options?: DockerOptions): Promise<void> {
  await readAll(await openDocker(path, { method: 'POST', ...options }));
}

/** Removes what may be gone already. */
export const removeFromDocker = (path: string, query: DockerOptions['query'] = {}): Promise<void> =>
  callDocker(path, { method: 'DELETE', query, ...(!SWARM_PATH.test(path) && { idleMs: MINUTE }) }).catch(ignoreMissing);

/** Repeats `work` through an election, and when another node wrote first. The work must be safe to repeat. */
export async function patiently<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  const end = now() + 45 * SECOND;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (now() > end || !(hasCode(error, 'noQuorum') || isConflict(error))) throw error;
    }
    await sleep(300, signal);
  }
}

export const Labels = v.nullish(v.record(v.string(), v.string()), {});
export const Version = v.object({ Index: v.number() });
