import * as v from 'valibot';
import { ClusterError } from '../../core/model/errors';
import { parseJson } from '../../core/parse/reply';
import type { DiscoveryApi } from '../../core/ports/provider';
import { createClock } from './clock';
import { readText } from './readText';
import { isPrivate, serviceOrigin } from './serviceUrl';

/** Timeout of one call, in real milliseconds: the network is real even if the provider's time is not. */
const CALL_MS = 15_000;
/** A list of nine members has about two KiB. */
const MAX_REPLY_BYTES = 256 * 1024;

/** The discovery service uses etcd's v2 keys API (etcd documentation, "Discovery service protocol"). */
const SizeReply = v.object({ node: v.object({ value: v.pipe(v.string(), v.regex(/^[1-9]\d?$/)) }) });
const MembersReply = v.object({
  node: v.object({ nodes: v.optional(v.array(v.object({ key: v.string(), value: v.optional(v.string()) })), []) }),
});

interface Deps {
  /** The address of the service, read for each call: a setting may change, or a practice cloud may restart. */
  serviceUrl(): Promise<string>;
  /** Default: 15 s. */
  readonly callMs?: number;
}

const realTime = createClock();

/** The discovery URL lets any machine join the cluster, so error messages name only the service. */
export function createDiscoveryApi(deps: Deps): DiscoveryApi {
  return {
    async create(size, signal) {
      const origin = serviceOrigin(await deps.serviceUrl(), 'The address of the discovery service');
      const url = (await get(deps, `${origin}/new?size=${size}`, signal)).trim();
      if (!URL.canParse(url) || !isPrivate(new URL(url)) || !/^\/[\w-]{8,64}$/.test(new URL(url).pathname)) {
        throw failed(new URL(origin), 'did not return a discovery URL');
      }
      return url;
    },
    async readSize(url, signal) {
      const text = await get(deps, `${url}/_config/size`, signal);
      return Number(parse(SizeReply, text, url).node.value);
    },
    async listMembers(url, signal) {
      const { nodes } = parse(MembersReply, await get(deps, url, signal), url).node;
      // Each value is `name=http://address:2380`, one pair for each peer URL; etcd hides `_config` itself.
      return nodes.flatMap(({ value }) => value?.split('=', 1) ?? []);
    },
    async check(signal) {
      const url = new URL(serviceOrigin(await deps.serviceUrl(), 'The address of the discovery service'));
      await call(deps, url, signal, async (until) => {
        // Any answer proves that the service is up. `/new` would create a URL.
        const reply = await fetch(url, { method: 'HEAD', redirect: 'manual', signal: until });
        if (reply.status >= 500) {
          throw failed(url, `answered with status ${reply.status}`);
        }
      });
    },
  };
}

function parse<T extends v.GenericSchema>(schema: T, text: string, url: string): v.InferOutput<T> {
  const result = v.safeParse(schema, parseJson(text));
  if (!result.success) throw failed(new URL(url), 'returned an invalid reply');
  return result.output;
}

async function get(deps: Deps, address: string, signal?: AbortSignal): Promise<string> {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url === undefined || !isPrivate(url)) {
    throw new ClusterError('The discovery URL is not an https address.', { code: 'discoveryFailed' });
  }
  return await call(deps, url, signal, async (until) => {
    const reply = await fetch(url, { redirect: 'error', signal: until, headers: { accept: '*/*' } });
    const text = await readText(reply, MAX_REPLY_BYTES);
    if (!reply.ok) {
      throw failed(url, `answered with status ${reply.status}`);
    }
    return text;
  });
}

/** Runs one call with a deadline. Its failures become ClusterErrors. */
async function call<T>(
  { callMs = CALL_MS }: Deps,
  url: URL,
  signal: AbortSignal | undefined,
  work: (until: AbortSignal) => Promise<T>,
): Promise<T> {
  const deadline = realTime.deadline(callMs, signal);
  try {
    return await work(deadline.signal);
  } catch (error) {
    if (signal?.aborted === true || ClusterError.is(error)) {
      throw error;
    }
    throw failed(url, deadline.hasPassed ? 'does not answer' : 'cannot be reached');
  } finally {
    deadline.dispose();
  }
}

function failed(url: URL, what: string): ClusterError {
  return new ClusterError(
    `The discovery service ${url.host} ${what}. Try again, or create the cluster without it (bootstrap "static").`,
    { code: 'discoveryFailed' },
  );
}
