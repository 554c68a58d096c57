import { AsyncLocalStorage } from 'node:async_hooks';
import http from 'node:http';
import https from 'node:https';
import type { AxiosInstance, AxiosRequestConfig, AxiosRequestHeaders, AxiosResponse } from 'axios';
import { DigitalOcean } from 'digitalocean-js';
import { instance } from 'digitalocean-js/src/lib/axios-instance.js';

/**
 * The only file that uses digitalocean-js. The library has one axios instance for the whole process, with the token and
 * address of the last constructed client. So it is constructed once without them, and an interceptor adds the address, token,
 * signal and query of each call, which are kept in an AsyncLocalStorage. The reply is read from the HTTP response, because
 * the library drops paging, headers and unknown fields.
 */

/** A page of 200 droplets has about 600 KiB. */
const MAX_REPLY_BYTES = 16 * 1024 * 1024;
/** User data has at most 64 KiB; names, tags and keys are small. */
const MAX_REQUEST_BYTES = 256 * 1024;

/** Each POST uses a new socket. If the server had closed an idle one, the outcome would be unknown. */
const agents = {
  kept: { httpAgent: new http.Agent({ keepAlive: true }), httpsAgent: new https.Agent({ keepAlive: true }) },
  fresh: { httpAgent: new http.Agent({ keepAlive: false }), httpsAgent: new https.Agent({ keepAlive: false }) },
};

export type Query = Readonly<Record<string, string>>;

export interface Session {
  /** Origin without path, such as `https://api.digitalocean.com`. */
  readonly origin: string;
  readonly token: string;
  readonly signal: AbortSignal;
  /** Added to the library's own query. */
  readonly query?: Query;
}

/** A reply with any status. */
export interface RawReply {
  /** The request: the method in upper case, and the path relative to /v2. */
  readonly method: string;
  readonly path: string;
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
}

/** Why there is no complete reply: a Node error code such as ECONNRESET, and whether the reply had started. */
export interface Lost {
  readonly code: string;
  readonly hadStarted: boolean;
}

export type Outcome = { readonly reply: RawReply } | { readonly lost: Lost };

/** The services that are used. Never call `getNeighborsForDroplet` and `getDropletNeighbors`: they send DELETE. */
export type Library = Pick<
  DigitalOcean,
  | 'account'
  | 'actions'
  | 'domainRecords'
  | 'domains'
  | 'dropletActions'
  | 'droplets'
  | 'firewalls'
  | 'images'
  | 'regions'
  | 'sizes'
  | 'ssh'
  | 'tags'
> & {
  /** For reserved IPs, which the library knows only under their deprecated name. */
  readonly http: Pick<AxiosInstance, 'get' | 'post' | 'delete'>;
};

interface Call {
  readonly session: Session;
  outcome?: Outcome;
}

const calls = new AsyncLocalStorage<Call>();
let library: Library | undefined;

/** Makes one request with the library. Never rejects with the library's errors, which contain the token. */
export async function send(session: Session, request: (library: Library) => Promise<unknown>): Promise<Outcome> {
  library ??= construct();
  const call: Call = { session };
  const target = library;
  await calls.run(call, async () => {
    try {
      await request(target);
    } catch {
      // The response interceptor has already stored the outcome.
    }
  });
  return call.outcome ?? { lost: { code: 'UNKNOWN', hadStarted: false } };
}

function construct(): Library {
  const made = new DigitalOcean('', '');
  delete instance.defaults.headers.common['Authorization'];
  prepare(instance);
  return Object.assign(made, { http: instance });
}

function prepare(axios: AxiosInstance): void {
  axios.interceptors.request.use((config) => withSession(config, currentCall().session));
  axios.interceptors.response.use(
    (reply) => {
      currentCall().outcome = { reply: toReply(reply) };
      return { ...reply, data: {} }; // The library reads a field of it, but its result is not used.
    },
    (error: unknown) => {
      currentCall().outcome = toOutcome(error);
      throw new Error('The request was not answered.');
    },
  );
}

function currentCall(): Call {
  const call = calls.getStore();
  if (call === undefined) {
    throw new Error('A request outside of a session has no token and no address.');
  }
  return call;
}

function withSession(config: AxiosRequestConfig, session: Session): AxiosRequestConfig {
  const sockets = config.method === 'post' ? agents.fresh : agents.kept;
  const headers: AxiosRequestHeaders = { ...config.headers };
  headers['Authorization'] = `Bearer ${session.token}`;
  headers['Accept'] = 'application/json';
  return {
    ...config,
    ...sockets,
    baseURL: `${session.origin}/v2`,
    allowAbsoluteUrls: false,
    headers,
    params: { ...queryOf(config.params), ...session.query },
    signal: session.signal,
    timeout: 0, // The signal is the deadline. The timeout of axios counts only silence on the socket.
    maxContentLength: MAX_REPLY_BYTES,
    maxBodyLength: MAX_REQUEST_BYTES,
    // A redirect would send the token to another address.
    maxRedirects: 0,
    // axios would send https requests, including the token, unencrypted to a proxy from the environment. The editor's own
    // proxy setting works at a lower level, with a tunnel.
    proxy: false,
    responseType: 'text',
    transformResponse: (data: unknown) => data,
    validateStatus: () => true,
  };
}

function queryOf(params: unknown): Record<string, unknown> {
  return typeof params === 'object' && params !== null ? { ...params } : {};
}

function toReply(reply: AxiosResponse<unknown>): RawReply {
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(reply.headers)) {
    if (typeof value === 'string') {
      headers[name.toLowerCase()] = value;
    }
  }
  return {
    method: (reply.config.method ?? 'get').toUpperCase(),
    path: (reply.config.url ?? '').replace(/\?.*/, ''),
    status: reply.status,
    headers,
    text: typeof reply.data === 'string' ? reply.data : '',
  };
}

/** Keeps only the code of an error: its request and configuration contain the token. */
function toOutcome(error: unknown): Outcome {
  const facts = typeof error === 'object' && error !== null ? error : {};
  const code = 'code' in facts && typeof facts.code === 'string' ? facts.code : 'UNKNOWN';
  const request = 'request' in facts && typeof facts.request === 'object' ? facts.request : null;
  const hadStarted = request !== null && 'res' in request && request.res !== null && request.res !== undefined;
  return { lost: { code, hadStarted } };
}
