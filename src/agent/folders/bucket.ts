/** The few requests that the agent itself sends to a bucket. s3fs only logs why it fails, and takes minutes to give up. */
import { createHash, createHmac } from 'node:crypto';
import http from 'node:http';
import type { FolderBucket, FolderEntry, FolderProblemKind } from '../../core/model/data/folders';
import { SECOND, sleep } from '../system/timing';
import { reportIfUnexpected } from '../system/unexpected';

/** A thousand of the longest names fit, also if they are escaped. */
const MAX_REPLY = 2 ** 23;
const DEFAULT_REGION = 'us-east-1';
/** The object with which a key is tried. */
const TRIAL = '.deis-key-check';
/** Tells which cluster has marked a folder last. */
const OWNER = 'x-amz-meta-deis-owner';

export type LocatedBucket = FolderBucket & { readonly region: string };

type Fields = Readonly<Record<string, string>>;

interface Reply {
  /** 0: there was no answer. */
  readonly status: number;
  readonly body: string;
  readonly headers: http.IncomingHttpHeaders;
}

export function partsOf({ url }: Pick<FolderBucket, 'url'>): { origin: string; name: string; prefix: string } {
  const { origin, pathname } = new URL(url);
  const [, name = '', ...folders] = pathname.split('/');
  return { origin, name, prefix: folders.join('/') };
}

const ENTITIES: Fields = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

const elementsIn = (xml: string, tag: string): string[] =>
  [...xml.matchAll(new RegExp(`<${tag}>(.*?)</${tag}>`, 'gs'))].map(([, inner = '']) => inner);

const textOf = (xml: string, tag: string): string | undefined =>
  elementsIn(xml, tag)[0]?.replaceAll(/&(?:#(\d{1,6}|x[\da-f]{1,5})|(\w+));/gi, (all, code?: string, name?: string) =>
    code === undefined ? (ENTITIES[name ?? ''] ?? all) : String.fromCodePoint(Number(`0${code}`)),
  );

async function send(method: string, url: URL, headers: Fields, ms: number): Promise<Reply> {
  // TLS takes memory, so it is loaded only when needed.
  const { request } = url.protocol === 'https:' ? await import('node:https') : http;
  try {
    const reply = await new Promise<http.IncomingMessage>((resolve, reject) => {
      request(url, { method, headers, signal: AbortSignal.timeout(ms) }, resolve)
        .on('error', reject)
        .end();
    });
    let body = '';
    for await (const chunk of reply.setEncoding('utf8')) if ((body += String(chunk)).length > MAX_REPLY) break;
    return { status: reply.statusCode ?? 0, body, headers: reply.headers };
  } catch (error) {
    reportIfUnexpected(error);
    return { status: 0, body: '', headers: {} };
  }
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const sorted = (fields: Fields) => Object.entries(fields).sort(([a], [b]) => (a < b ? -1 : 1));
const escaped = (text: string): string =>
  encodeURIComponent(text).replaceAll(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);

/** Signs with AWS Signature Version 4. Some servers refuse a request that has `headers` which are not signed. */
function askOnce(
  place: LocatedBucket,
  method: string,
  key: string,
  query: Fields = {},
  headers: Fields = {},
): Promise<Reply> {
  const { origin, name } = partsOf(place);
  const search = sorted(query)
    .map(([field, value]) => `${field}=${escaped(value)}`)
    .join('&');
  const url = new URL(`${origin}/${name}/${key}${search === '' ? '' : `?${search}`}`);
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const signed = sorted({ ...headers, host: url.host, 'x-amz-content-sha256': sha256(''), 'x-amz-date': time });
  const names = signed.map(([header]) => header).join(';');
  const lines = signed.map(([header, value]) => `${header}:${value}`);
  const canonical = [method, url.pathname, search, ...lines, '', names, sha256('')].join('\n');
  const scope = [time.slice(0, 8), place.region, 's3', 'aws4_request'];
  const signature = [...scope, ['AWS4-HMAC-SHA256', time, scope.join('/'), sha256(canonical)].join('\n')]
    .reduce(
      (secret, text) => createHmac('sha256', secret).update(text).digest(),
      Buffer.from(`AWS4${place.secretAccessKey}`),
    )
    .toString('hex');
  const authorization = `AWS4-HMAC-SHA256 Credential=${place.accessKeyId}/${scope.join('/')}, SignedHeaders=${names}, Signature=${signature}`;
  const length = method === 'PUT' && { 'content-length': '0' };
  return send(method, url, { ...Object.fromEntries(signed), ...length, authorization }, 15 * SECOND);
}

/** R2 allows one write a second to a name, and every service is busy now and then. */
const REPEAT = { statuses: [429, 500, 503], times: 2, pauseMs: 1.1 * SECOND };

async function ask(...request: Parameters<typeof askOnce>): Promise<Reply> {
  for (let left = REPEAT.times; ; left--) {
    const reply = await askOnce(...request);
    if (left === 0 || !REPEAT.statuses.includes(reply.status)) return reply;
    await sleep(REPEAT.pauseMs);
  }
}

export type BucketProblem = Extract<FolderProblemKind, 'unreachable' | 'keyRejected' | 'noBucket' | 'refused'>;

export interface Refusal {
  readonly problem: BucketProblem;
  readonly action: 'list' | 'read' | 'write' | 'delete';
  /** The server's own words, if it has answered. */
  readonly said: string | undefined;
}

const isDown = ({ status }: Reply): boolean => status === 0 || status >= 500;

/** Other codes have other causes, such as a wrong clock, a wrong region or a full account. Backblaze denies access at an account's cap. */
const isAboutKey = (code: string, words: string): boolean =>
  /^(?:AccessDenied|InvalidAccessKeyId|SignatureDoesNotMatch|Unauthorized|(?:Invalid|Expired)Token)$/.test(code) &&
  !/cap exceeded/i.test(words);

function refusalOf(reply: Reply, action: Refusal['action']): Refusal | undefined {
  const { status, body } = reply;
  if (status >= 200 && status < 300) return undefined;
  const code = textOf(body, 'Code') ?? `HTTP ${status}`;
  const words = textOf(body, 'Message') ?? '';
  const said = status === 0 ? undefined : `${code} ${words}`.replaceAll(/\s+/g, ' ').trim().slice(0, 300);
  if (isDown(reply) || status === 429) return { problem: 'unreachable', action, said };
  if (status === 404) return { problem: 'noBucket', action, said };
  return { problem: status === 401 || isAboutKey(code, words) ? 'keyRejected' : 'refused', action, said };
}

/** The request has no key, so that its refusal is the answer, and the provider has nothing to bill. */
export async function answers(place: LocatedBucket): Promise<boolean> {
  const { origin, name } = partsOf(place);
  return !isDown(await send('HEAD', new URL(`${origin}/${name}/`), {}, 5 * SECOND));
}

const askInside = (place: LocatedBucket, method: string, name: string, headers?: Fields): Promise<Reply> =>
  ask(place, method, `${partsOf(place).prefix}/${name}`, {}, headers);

/** s3fs mounts a prefix only if an empty object marks it as a folder. */
export async function markFolder(place: LocatedBucket, owner?: string): Promise<Refusal | undefined> {
  const headers = { 'content-type': 'application/x-directory', ...(owner !== undefined && { [OWNER]: owner }) };
  return refusalOf(await askInside(place, 'PUT', '', headers), 'write');
}

/** Reads the marker, and writes it again if someone has deleted it. */
export async function keepMarked(place: LocatedBucket): Promise<Refusal | undefined> {
  const found = await askInside(place, 'GET', '');
  return found.status === 404 ? await markFolder(place) : refusalOf(found, 'read');
}

export const isMarkedBy = async (place: LocatedBucket, owner: string): Promise<boolean> =>
  (await askInside(place, 'GET', '')).headers[OWNER] === owner;

/** The first bytes of a file, as text. Undefined if the bucket is down. */
export async function readStart(place: LocatedBucket, name: string, bytes: number): Promise<string | undefined> {
  const reply = await askInside(place, 'GET', name.split('/').map(escaped).join('/'), {
    range: `bytes=0-${bytes - 1}`,
  });
  return isDown(reply) || reply.status === 429 ? undefined : reply.body.slice(0, bytes);
}

/** It deletes first, so that a key that may not delete leaves nothing behind. */
export async function tryKey(place: LocatedBucket): Promise<Refusal | undefined> {
  const remove = async (): Promise<Refusal | undefined> => {
    const reply = await askInside(place, 'DELETE', TRIAL);
    return reply.status === 404 ? undefined : refusalOf(reply, 'delete');
  };
  const refusal = (await remove()) ?? refusalOf(await askInside(place, 'PUT', TRIAL), 'write');
  if (refusal !== undefined) return refusal;
  const read = refusalOf(await askInside(place, 'GET', TRIAL), 'read');
  const removed = await remove();
  return read ?? removed;
}

/**
 * Up to a thousand entries below `folder`, or those directly in it. Their names are relative to it, so its marker has the empty name.
 * If there are more, `next` is the `marker` that gives them. A listing does not tell links from files.
 */
export async function listObjects(place: LocatedBucket, { folder = '', isFlat = false, marker = '' } = {}) {
  const prefix = `${partsOf(place).prefix}/${folder === '' ? '' : `${folder}/`}`;
  const reply = await ask(place, 'GET', '', { prefix, ...(isFlat && { delimiter: '/' }), ...(marker && { marker }) });
  const { body, headers } = reply;
  const files = elementsIn(body, 'Contents').map((xml): FolderEntry => {
    const bytes = Number(textOf(xml, 'Size')) || 0;
    const changedAt = Date.parse(textOf(xml, 'LastModified') ?? '') || 0;
    return { name: textOf(xml, 'Key') ?? '', kind: 'file', bytes, changedAt };
  });
  const folders = elementsIn(body, 'CommonPrefixes').map((xml): FolderEntry => {
    return { name: textOf(xml, 'Prefix') ?? '', kind: 'folder', bytes: 0, changedAt: 0 };
  });
  const last = [files, folders].flatMap((entries) => entries.at(-1)?.name ?? []).sort();
  // A web server at a mistyped address may answer anything with 200.
  const foreign = { problem: 'noBucket', action: 'list', said: undefined } as const;
  return {
    refusal: refusalOf(reply, 'list') ?? (body.includes('<ListBucketResult') ? undefined : foreign),
    region: headers['x-amz-bucket-region']?.toString() ?? textOf(body, 'Region'),
    entries: [...files, ...folders]
      .filter(({ name }) => name.startsWith(prefix) && name !== prefix + TRIAL)
      .map((entry) => ({ ...entry, name: entry.name.slice(prefix.length) })),
    next: textOf(body, 'IsTruncated') === 'true' ? (textOf(body, 'NextMarker') ?? last.at(-1)) : undefined,
  };
}

/** A service that is asked with the wrong region names the right one. */
export async function locate(bucket: FolderBucket): Promise<LocatedBucket> {
  const first = { ...bucket, region: bucket.region ?? DEFAULT_REGION };
  const { refusal, region = '' } = await listObjects(first);
  const place = refusal !== undefined && /^[\w-]{1,50}$/.test(region) ? { ...first, region } : first;
  return { ...place, url: place.url.replace(/^https:\/\/s3\.(?=amazonaws\.com\/)/, `$&${place.region}.`) };
}
