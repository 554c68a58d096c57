import * as v from 'valibot';
import type { EtcdCopy, EtcdMember, EtcdSelf } from './etcdApi';
import { badReply, parseReply } from '../../../core/parse/reply';

const member = v.pipe(
  v.object({
    id: v.pipe(v.string(), v.regex(/^[0-9a-f]{1,16}$/, 'not a member id')),
    /** Empty until an added member has started. */
    name: v.optional(v.string(), ''),
    peerURLs: v.nullish(v.array(v.string()), []),
    clientURLs: v.nullish(v.array(v.string()), []),
  }),
  v.transform((m): EtcdMember => ({ id: m.id, name: m.name, peerUrls: m.peerURLs, clientUrls: m.clientURLs })),
);

/** `GET /v2/members`: the configured members, dead ones included. */
export function parseMembers(body: string): EtcdMember[] {
  const schema = v.object({ members: v.nullish(v.array(member), []) });
  return parseReply(schema, body, "etcd's list of members").members;
}

/** `POST /v2/members`: the one that was added. */
export const parseMember = (body: string): EtcdMember => parseReply(member, body, "etcd's new member");

/** `GET /health`: `{"health":"true"}`, a string; newer versions write a boolean. */
export function parseHealth(body: string): boolean {
  const schema = v.object({ health: v.union([v.boolean(), v.picklist(['true', 'false'])]) });
  const { health } = parseReply(schema, body, "etcd's health page");
  return health === true || health === 'true';
}

/** `GET /v2/stats/self`. A member that has lost its quorum may still report that it is the leader. */
export function parseSelf(body: string): EtcdSelf {
  const schema = v.object({
    id: v.string(),
    name: v.string(),
    state: v.string(),
    leaderInfo: v.optional(v.object({ leader: v.optional(v.string(), ''), startTime: v.optional(v.string(), '') }), {}),
  });
  const { id, name, state, leaderInfo } = parseReply(schema, body, "etcd's statistics");
  const { leader } = leaderInfo;
  const leaderSince = Date.parse(leaderInfo.startTime);
  return {
    id,
    name,
    isLeader: state === 'StateLeader',
    ...(leader === '' ? {} : { leaderId: leader }),
    ...(leader === '' || Number.isNaN(leaderSince) ? {} : { leaderSince }),
  };
}

/** `GET /v2/keys/…` for a single value. */
export function parseKeyValue(body: string): string {
  const schema = v.object({ node: v.object({ value: v.optional(v.string()), dir: v.optional(v.boolean(), false) }) });
  const { node } = parseReply(schema, body, "etcd's key");
  if (node.dir || node.value === undefined) {
    throw badReply("etcd's key", 'it is a folder, not a value');
  }
  return node.value;
}

export interface EtcdErrorBody {
  /** 100 key not found, 101 compare failed, 105 key exists, 300 no quorum, 401 event index cleared. */
  readonly code?: number;
  readonly message: string;
}

/** An error reply: `{"errorCode":…,"message":…,"cause":…}` from the key space, `{"message":…}` from other pages. */
export function parseEtcdError(body: string): EtcdErrorBody | undefined {
  const schema = v.object({
    errorCode: v.optional(v.number()),
    message: v.string(),
    cause: v.optional(v.string(), ''),
  });
  try {
    const { errorCode, message, cause } = parseReply(schema, body, 'etcd');
    return {
      ...(errorCode === undefined ? {} : { code: errorCode }),
      message: cause === '' ? message : `${message} (${cause})`,
    };
  } catch {
    return undefined; // A plain text error page. The status is enough.
  }
}

/** `agent_ttl` in the user data: how long fleet's machine keys are valid after each write. */
const FLEET_TTL_MS = 30_000;

/** Reads the header `X-Raft-Index` and the keys of fleet's machines. */
export function parseCopy(raftIndex: string | undefined, body: string): EtcdCopy {
  if (raftIndex === undefined || !/^\d{1,15}$/.test(raftIndex)) {
    throw badReply("etcd's copy of the data", 'the raft index is missing');
  }
  const times = [...body.matchAll(/"expiration":"([^"]{1,40})"/g)]
    .map(([, text = '']) => Date.parse(text))
    .filter((time) => !Number.isNaN(time));
  return {
    raftIndex: Number(raftIndex),
    ...(times.length === 0 ? {} : { writtenAt: Math.max(...times) - FLEET_TTL_MS }),
  };
}
