import { ClusterError } from '../../core/model/errors';
import type { Finding, OutsideApi } from '../../core/ports/outside';
import { createClock } from '../net/clock';
import { askStatus, describeFailure, findingOf, type Ask } from './ask';
import { checksumOf, type DownloadLimits } from './download';
import { findManifest } from './findManifest';

export interface OutsideDeps {
  readonly ask: Ask;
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
async function findFile(ask: Ask, url: string, signal: AbortSignal): Promise<Finding> {
  const status = await askStatus(ask, url, { method: 'HEAD', signal });
  const isRefused = status === 403 || status === 405;
  return findingOf(isRefused ? await askStatus(ask, url, { headers: { range: 'bytes=0-0' }, signal }) : status);
}
