/** Calls the webhook and the heartbeat address. No result contains a part of the address or of the reply's body. */
import * as http from 'node:http';
import * as https from 'node:https';
import type { AlertFormat, AlertSettings } from '../../core/model/cluster/alerts';
import type { Message } from '../cluster/alertsRecord';
import { SECOND } from '../system/timing';
import { plainName } from './messages';

export const REQUEST_MS = 10 * SECOND;
/** By default Node abandons an address after 250 ms and tries the next. That fails for a distant server if the node has no IPv6. */
const CONNECTION = { agent: false, autoSelectFamilyAttemptTimeout: 4 * SECOND };
const DISCORD_SUPPRESS_EMBEDS = 4;
const NTFY_TAGS = { problem: 'warning', resolved: 'white_check_mark', test: 'bell' } as const;

export interface Failure {
  readonly problem: string;
  readonly retryAfterMs?: number;
}

interface Post {
  readonly headers: http.OutgoingHttpHeaders;
  readonly body: string;
}

const json = (body: object): Post => ({ headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });

/** `plainName` keeps markup out of the text, and keeps it below the smallest limit, which is Discord's 2,000 characters. */
const FORMATS: Readonly<Record<AlertFormat, (message: Message) => Post>> = {
  slack: ({ text }) => json({ text, mrkdwn: false, unfurl_links: false, unfurl_media: false }),
  discord: ({ text }) => json({ content: text, allowed_mentions: { parse: [] }, flags: DISCORD_SUPPRESS_EMBEDS }),
  ntfy: ({ text, cluster, status }) => ({
    headers: {
      'content-type': 'text/plain; charset=utf-8',
      'x-title': `${plainName(cluster)}: ${status}`,
      'x-priority': status === 'problem' ? 'high' : 'default',
      'x-tags': NTFY_TAGS[status],
    },
    body: text,
  }),
  json,
};

/** The header has either seconds or a date. */
function parseRetryAfter(header = ''): number {
  const ms = Number.isNaN(Number(header)) ? Date.parse(header) - Date.now() : Number(header) * SECOND;
  return ms > 0 ? ms : 0;
}

/** Redirects are not followed, because the message must go only to the address that the owner has chosen. */
async function call(what: string, url: URL, post?: Post): Promise<Failure | undefined> {
  const signal = AbortSignal.timeout(REQUEST_MS);
  try {
    const reply = await new Promise<http.IncomingMessage>((resolve, reject) => {
      const headers = { 'user-agent': 'deis-cheap-cluster', ...post?.headers };
      (url.protocol === 'https:' ? https : http)
        .request(url, { ...CONNECTION, method: post === undefined ? 'GET' : 'POST', headers, signal }, resolve)
        .on('error', reject)
        .on('close', () => reject(new Error('The connection was closed.')))
        .end(post?.body);
    });
    const { statusCode: status = 0, headers } = reply.destroy();
    if (status >= 200 && status < 300) return undefined;
    const meaning = status >= 300 && status < 400 ? 'a redirect, which is not followed' : http.STATUS_CODES[status];
    return {
      problem: `${what} answered with status ${status} (${meaning ?? 'unknown'}).`,
      retryAfterMs: parseRetryAfter(headers['retry-after']),
    };
  } catch (error) {
    if (signal.aborted) return { problem: `${what} did not answer within ${REQUEST_MS / SECOND} seconds.` };
    const { code = 'no valid reply' } = error as NodeJS.ErrnoException;
    return { problem: `${what} can't be reached from the cluster (${code}).` };
  }
}

export function sendMessage({ url, format }: AlertSettings, message: Message): Promise<Failure | undefined> {
  const target = new URL(url);
  // Otherwise Discord reports success even if it does not save the message.
  if (format === 'discord') target.searchParams.set('wait', 'true');
  return call('The webhook', target, FORMATS[format](message));
}

export const sendHeartbeat = (url: string): Promise<Failure | undefined> => call('The heartbeat address', new URL(url));
