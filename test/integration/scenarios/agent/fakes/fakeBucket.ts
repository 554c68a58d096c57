/** A strict S3 server in memory. It takes the place of all HTTP requests that do not go through `transport`. */
import { EventEmitter } from 'node:events';
import http from 'node:http';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';

type Fields = Record<string, string>;
export type Action = 'list' | 'read' | 'write' | 'delete';

interface Answer {
  readonly status: number;
  readonly body?: string;
  readonly headers?: Fields;
}

export const s3Error = (status: number, code: string, message = ''): Answer => ({
  status,
  body: `<Error><Code>${code}</Code><Message>${message}</Message></Error>`,
});

const escape = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll("'", '&#39;').replaceAll('\r', '&#xD;');

export class FakeBucket {
  readonly key = { url: 'http://s3.test/bucket', accessKeyId: 'KEY', secretAccessKey: 'SECRET' };
  /** By key, the headers with which each object was stored. */
  readonly objects = new Map<string, Fields>();
  /** By key, the first bytes of those objects that have any. */
  readonly heads = new Map<string, string>();
  /** The requests with a key. */
  readonly requests: Action[] = [];
  refusals: Partial<Record<Action, Answer>> = {};
  /** Without it, a listing goes on after its last name. */
  hasNextMarker = true;

  constructor(test: TestContext) {
    const real = http.request;
    test.after(() => Object.assign(http, { request: real }));
    const request = (url: URL, sent: { method: string; headers: Fields }, onReply: (reply: Readable) => void) => {
      const { status, body = '', headers = {} } = this.#answer(url, sent.method, sent.headers);
      // A character of several bytes is split between two chunks.
      const bytes = Buffer.from(body);
      const cut = bytes.findIndex((byte) => byte > 127) + 1;
      const reply = Readable.from([bytes.subarray(0, cut), bytes.subarray(cut)], { objectMode: false });
      const end = (): void => onReply(Object.assign(reply, { statusCode: status, headers }));
      return Object.assign(new EventEmitter(), { end });
    };
    Object.assign(http, { request });
  }

  put(keys: readonly string[], bytes = 5): void {
    for (const key of keys) this.objects.set(key, { 'content-length': `${key.endsWith('/') ? 0 : bytes}` });
  }

  #answer(url: URL, method: string, headers: Fields): Answer {
    const signed = /SignedHeaders=([^,]+)/.exec(headers['authorization'] ?? '')?.[1]?.split(';');
    if (signed === undefined) return { status: 403 };
    const key = decodeURIComponent(url.pathname.slice('/bucket/'.length));
    const action = method === 'PUT' ? 'write' : method === 'DELETE' ? 'delete' : key === '' ? 'list' : 'read';
    this.requests.push(action);
    const isCanonical = !/[^\w.~=&?%-]|%7E/.test(url.search);
    const names = Object.keys(headers).filter((name) => /^(?:host$|content-type$|range$|x-amz-)/.test(name));
    if (!isCanonical || signed.join() !== names.sort().join()) return s3Error(403, 'SignatureDoesNotMatch');
    const refusal = this.refusals[action];
    if (refusal !== undefined) return refusal;
    if (action === 'list') return this.#list(url.searchParams);
    if (action === 'write') this.objects.set(key, headers);
    if (action === 'delete') this.objects.delete(key);
    const found = this.objects.get(key);
    return action === 'read' && found === undefined
      ? s3Error(404, 'NoSuchKey')
      : { status: 200, body: this.heads.get(key) ?? '', headers: { ...found } };
  }

  #list(query: URLSearchParams): Answer {
    const prefix = query.get('prefix') ?? '';
    const marker = query.get('marker') ?? '';
    const groupOf = (key: string): string | undefined =>
      query.has('delimiter') ? /^[^/]*\//.exec(key.slice(prefix.length))?.[0] : undefined;
    const names = [...this.objects.keys()]
      .filter((key) => key.startsWith(prefix))
      .map((key) => prefix + (groupOf(key) ?? key.slice(prefix.length)));
    const rest = [...new Set(names)].filter((name) => name > marker).sort();
    const page = rest.slice(0, 1000);
    const parts = page.map((name) =>
      groupOf(name) === undefined
        ? `<Contents><Key>${escape(name)}</Key><LastModified>2027-01-01T00:00:00.000Z</LastModified><Size>${this.objects.get(name)?.['content-length']}</Size></Contents>`
        : `<CommonPrefixes><Prefix>${escape(name)}</Prefix></CommonPrefixes>`,
    );
    const isCut = rest.length > page.length;
    const next = isCut && this.hasNextMarker ? `<NextMarker>${escape(page.at(-1) ?? '')}</NextMarker>` : '';
    const head = `<Prefix>${escape(prefix)}</Prefix><IsTruncated>${isCut}</IsTruncated>${next}`;
    return { status: 200, body: `<ListBucketResult>${head}${parts.join('')}</ListBucketResult>` };
  }
}
