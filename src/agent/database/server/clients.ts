/** The HTTP interfaces of this node's etcd and Patroni. */
import * as v from 'valibot';
import type { DatabaseServerRecord } from '../../cluster/databaseServerRecord';
import { DATABASE_PORTS } from '../../../protocol/database/server';
import { open, readAll, readJson } from '../../system/http';
import { MINUTE, SECOND } from '../../system/timing';
import { reportIfUnexpected } from '../../system/unexpected';

// The codes of gRPC for a missing login, for one that has expired, and for something that exists already.
const INVALID_ARGUMENT = 3;
const UNAUTHENTICATED = 16;
const FAILED_PRECONDITION = 9;
const UNKNOWN = 2;
const Refusal = v.object({ code: v.number(), message: v.string() });
const POLLED_PATHS = ['maintenance/status', 'cluster/member/list'];
let token: string | undefined;

async function post(path: string, json: object, authorization?: string): Promise<unknown> {
  const headers = authorization === undefined ? {} : { authorization };
  const reusesConnection = POLLED_PATHS.includes(path);
  const options = {
    method: 'POST',
    headers,
    reusesConnection,
    body: JSON.stringify(json),
    idleMs: 4 * SECOND,
  } as const;
  return await readJson(await open({ host: '127.0.0.1', port: DATABASE_PORTS.etcd }, `/v3/${path}`, options));
}

function unlessRefused(answer: unknown, harmless?: number): unknown {
  if (v.is(Refusal, answer) && answer.code !== harmless) throw new Error(answer.message);
  return answer;
}

const logIn = ({ passwords }: DatabaseServerRecord) =>
  post('auth/authenticate', { name: 'root', password: passwords.etcd });

export async function askEtcd(server: DatabaseServerRecord, path: string, json: object = {}): Promise<unknown> {
  const answer = await post(path, json, token);
  if (!v.is(Refusal, answer) || ![UNKNOWN, INVALID_ARGUMENT, UNAUTHENTICATED].includes(answer.code))
    return unlessRefused(answer);
  token = undefined;
  ({ token } = v.parse(v.object({ token: v.string() }), unlessRefused(await logIn(server))));
  return unlessRefused(await post(path, json, token));
}

/** It can be repeated. */
export async function requireEtcdLogin(server: DatabaseServerRecord): Promise<void> {
  if (!v.is(Refusal, await logIn(server))) return;
  unlessRefused(await post('auth/user/add', { name: 'root', password: server.passwords.etcd }), FAILED_PRECONDITION);
  unlessRefused(await post('auth/role/add', { name: 'root' }), FAILED_PRECONDITION);
  unlessRefused(await post('auth/user/grant', { user: 'root', role: 'root' }));
  unlessRefused(await post('auth/enable', {}));
}

const EtcdStatus = v.object({
  header: v.object({ member_id: v.string() }),
  leader: v.optional(v.string()),
  isLearner: v.optional(v.boolean(), false),
});

/** Undefined if etcd does not answer. */
export const readEtcd = (server: DatabaseServerRecord): Promise<{ votes: boolean; leads: boolean } | undefined> =>
  askEtcd(server, 'maintenance/status')
    .then((answer) => {
      const { header, leader, isLearner } = v.parse(EtcdStatus, answer);
      return { votes: leader !== undefined && !isLearner, leads: leader === header.member_id };
    })
    .catch(reportIfUnexpected);

const PatroniStatus = v.object({
  state: v.string(),
  xlog: v.optional(v.object({ received_location: v.nullish(v.number()), replayed_location: v.nullish(v.number()) })),
});
export type PatroniStatus = v.InferOutput<typeof PatroniStatus> & { readonly isPrimary: boolean };

/** Undefined if Patroni does not answer. */
export const readPatroni = (host: string): Promise<PatroniStatus | undefined> =>
  open({ host, port: DATABASE_PORTS.patroni }, '/primary', { idleMs: 5 * SECOND })
    .then(async (reply) => ({ ...v.parse(PatroniStatus, await readJson(reply)), isPrimary: reply.statusCode === 200 }))
    .catch(reportIfUnexpected);

export async function callPatroni(
  server: DatabaseServerRecord,
  host: string,
  path: '/config' | '/switchover' | '/reinitialize',
  json: object,
): Promise<void> {
  const reply = await open({ host, port: DATABASE_PORTS.patroni }, path, {
    method: path === '/config' ? 'PATCH' : 'POST',
    headers: { authorization: `Basic ${btoa(`agent:${server.passwords.patroni}`)}` },
    body: JSON.stringify(json),
    idleMs: MINUTE,
  });
  const text = (await readAll(reply)).toString();
  if (reply.statusCode !== 200) throw new Error(`Patroni refused ${path}: ${text.slice(0, 200)}`);
}
