import { ClusterError } from '../../core/model/errors';
import { formatSize } from '../../core/model/format';
import type { Finding, OutsideApi } from '../../core/ports/provider';
import { createClock } from '../net/clock';
import { askStatus, describeFailure, describeStatus, findingOf, type Fetch } from './ask';
import { findManifest } from './findManifest';
import { createHash } from 'node:crypto';
import { bytesOf } from '../net/readText';

export interface OutsideDeps {
  readonly ask: Fetch;
  readonly urlForNodes: (url: string) => string;
  /** Timeout of one check, in real milliseconds; default 20 s. */
  readonly checkMs?: number;
  readonly download?: DownloadLimits;
}

const CHECK_MS = 20_000;
const realTime = createClock();

export function createOutsideApi({ ask, urlForNodes, checkMs = CHECK_MS, download }: OutsideDeps): OutsideApi {
  const check = async (
    question: (signal: AbortSignal) => Promise<Finding>,
    signal: AbortSignal | undefined,
  ): Promise<Finding> => {
    const deadline = realTime.deadline(checkMs, signal);
    try {
      return await question(deadline.signal);
    } catch (error) {
      signal?.throwIfAborted();
      const reason = deadline.hasPassed ? `no answer within ${checkMs / 1000} seconds` : describeFailure(error);
      return { state: 'unknown', reason };
    } finally {
      deadline.dispose();
    }
  };
  return {
    findImage: async (image, signal) => await check((deadline) => findManifest(ask, image, deadline), signal),
    findFile: async (url, signal) => await check((deadline) => findFile(ask, url, deadline), signal),
    async sha256(url, signal) {
      try {
        return await checksumOf(ask, url, signal, download);
      } catch (error) {
        signal?.throwIfAborted();
        const message = `Can't download ${url}: ${describeFailure(error)}. Run Resume Setup to try again.`;
        throw new ClusterError(message, { code: 'downloadFailed', remedy: 'resumeSetup' });
      }
    },
    urlForNodes,
  };
}

/** Some servers reject HEAD, because their addresses are signed for GET only. Then one byte is read. */
async function findFile(ask: Fetch, url: string, signal: AbortSignal): Promise<Finding> {
  const status = await askStatus(ask, url, { method: 'HEAD', signal });
  const isRefused = status === 403 || status === 405;
  return findingOf(isRefused ? await askStatus(ask, url, { headers: { range: 'bytes=0-0' }, signal }) : status);
}

/** Timeout without data, in real milliseconds. */
const IDLE_MS = 30_000;
/** The largest archive has 30 MB. */
const MAX_BYTES = 256 * 1024 * 1024;

export interface DownloadLimits {
  readonly idleMs?: number;
  readonly maxBytes?: number;
}

/** Downloads the file without storing it. Resolves with its SHA-256 in hex. */
export async function checksumOf(
  ask: Fetch,
  url: string,
  signal: AbortSignal | undefined,
  { idleMs = IDLE_MS, maxBytes = MAX_BYTES }: DownloadLimits = {},
): Promise<string> {
  const stop = new AbortController();
  const idle = setTimeout(() => stop.abort(new Error(`no data for ${idleMs / 1000} seconds`)), idleMs);
  const onAbort = (): void => stop.abort(signal?.reason);
  signal?.addEventListener('abort', onAbort, { once: true });
  try {
    signal?.throwIfAborted();
    const reply = await ask(url, { signal: stop.signal });
    if (!reply.ok) {
      await reply.body?.cancel();
      throw new Error(describeStatus(reply.status));
    }
    const hash = createHash('sha256');
    let size = 0;
    for await (const chunk of bytesOf(reply)) {
      idle.refresh();
      size += chunk.length;
      if (size > maxBytes) throw new Error(`the file is larger than ${formatSize(maxBytes)}`);
      hash.update(chunk);
    }
    return hash.digest('hex');
  } finally {
    clearTimeout(idle);
    signal?.removeEventListener('abort', onAbort);
  }
}
