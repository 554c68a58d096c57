/** The few requests that the agent itself sends to a bucket. s3fs only logs why it fails, and takes minutes to give up. */
import { createHash, createHmac } from 'node:crypto';
import http from 'node:http';
import type { FolderBucket, FolderProblemKind } from '../../core/model/sharedFolders';
import { SECOND } from '../system/timing';

const MOST_REPLY = 2 ** 21;
const DEFAULT_REGION = 'us-east-1';

export type Place = FolderBucket & { readonly region: string };

interface Reply {
  /** 0: there was no answer. */
  readonly status: number;
  readonly body: string;
  readonly region?: string | undefined;
}

export function partsOf({ url }: Pick<FolderBucket, 'url'>): { origin: string; name: string; prefix: string } {
  const { origin, pathname } = new URL(url);
  const [, name = '', ...folders] = pathname.split('/');
  return { origin, name, prefix: folders.join('/') };
}

const tagsIn = (xml: string, tag: string): string[] =>
  [...xml.matchAll(new RegExp(`<${tag}>([^<]*)<`, 'g'))].map(([, text = '']) => text);

async function send(method: string, url: URL, headers: Record<string, string>, ms: number): Promise<Reply> {
  // TLS takes memory, so it is loaded only when needed.
  const { request } = url.protocol === 'https:' ? await import('node:https') : http;
  try {
    const reply = await new Promise<http.IncomingMessage>((resolve, reject) => {
      request(url, { method, headers, signal: AbortSignal.timeout(ms) }, resolve)
        .on('error', reject)
        .end();
    });
    let body = '';
    for await (const chunk of reply) if ((body += String(chunk)).length > MOST_REPLY) break;
    const region = reply.headers['x-amz-bucket-region']?.toString() ?? tagsIn(body, 'Region')[0];
    return { status: reply.statusCode ?? 0, body, region };
  } catch {
    return { status: 0, body: '' };
  }
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Signs with AWS Signature Version 4. `query` must be sorted by name. */
function ask(place: Place, method: string, key: string, query: Record<string, string> = {}): Promise<Reply> {
  const { origin, name } = partsOf(place);
  const search = new URLSearchParams(query).toString();
  const url = new URL(`${origin}/${name}/${key}${search === '' ? '' : `?${search}`}`);
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const signed = { host: url.host, 'x-amz-content-sha256': sha256(''), 'x-amz-date': time };
  const names = Object.keys(signed).join(';');
  const lines = Object.entries(signed).map(([header, value]) => `${header}:${value}`);
  const canonical = [method, url.pathname, search, ...lines, '', names, sha256('')].join('\n');
  const scope = [time.slice(0, 8), place.region, 's3', 'aws4_request'];
  const signature = [...scope, ['AWS4-HMAC-SHA256', time, scope.join('/'), sha256(canonical)].join('\n')]
    .reduce(
      (secret, text) => createHmac('sha256', secret).update(text).digest(),
      Buffer.from(`AWS4${place.secretAccessKey}`),
    )
    .toString('hex');
  const authorization = `AWS4-HMAC-SHA256 Credential=${place.accessKeyId}/${scope.join('/')}, SignedHeaders=${names}, Signature=${signature}`;
  const content = method === 'PUT' && { 'content-type': 'application/x-directory', 'content-length': '0' };
  return send(method, url, { ...signed, ...content, authorization }, 15 * SECOND);
}

export type BucketProblem = Extract<FolderProblemKind, 'unreachable' | 'keyRejected' | 'noBucket'>;

const isDown = ({ status }: Reply): boolean => status === 0 || status >= 500;

function problemOf(reply: Reply): BucketProblem | undefined {
  if (isDown(reply) || reply.status === 429) return 'unreachable';
  if (reply.status === 404) return 'noBucket';
  return reply.status < 300 ? undefined : 'keyRejected';
}

/** The request has no key, so that its refusal is the answer, and the provider has nothing to bill. */
export async function answers(place: Place): Promise<boolean> {
  const { origin, name } = partsOf(place);
  return !isDown(await send('HEAD', new URL(`${origin}/${name}/`), {}, 5 * SECOND));
}

/** s3fs mounts a prefix only if an empty object marks it as a folder. Writing that object also proves that the key may write. */
export async function markFolder(place: Place, { always = false } = {}): Promise<BucketProblem | undefined> {
  const key = `${partsOf(place).prefix}/`;
  const found = always ? undefined : await ask(place, 'GET', key);
  return problemOf(found === undefined || found.status === 404 ? await ask(place, 'PUT', key) : found);
}

/** The first thousand objects below the prefix, or those directly in it. The names are still escaped as XML. */
export async function listObjects(place: Place, { isFlat = false } = {}) {
  const prefix = `${partsOf(place).prefix}/`;
  const reply = await ask(place, 'GET', '', { ...(isFlat && { delimiter: '/' }), prefix });
  // A web server at a mistyped address may answer anything with 200.
  const problem = problemOf(reply) ?? (reply.body.includes('<ListBucketResult') ? undefined : 'noBucket');
  return {
    problem,
    region: reply.region,
    names: tagsIn(reply.body, 'Key').filter((key) => key !== prefix),
    isCut: tagsIn(reply.body, 'IsTruncated')[0] === 'true',
  };
}

/** A service that is asked with the wrong region names the right one. */
export async function locate(bucket: FolderBucket): Promise<Place> {
  const first = { ...bucket, region: bucket.region ?? DEFAULT_REGION };
  const { problem, region = '' } = await listObjects(first);
  const place = problem !== undefined && /^[\w-]{1,50}$/.test(region) ? { ...first, region } : first;
  return { ...place, url: place.url.replace(/^https:\/\/s3\.(?=amazonaws\.com\/)/, `$&${place.region}.`) };
}
