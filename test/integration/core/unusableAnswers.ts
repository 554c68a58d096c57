import { createCloudApi } from '../../../src/providers/digitalocean/cloudApi';
import { createClock } from '../../../src/adapters/net/clock';
import { askInternet } from '../../../src/adapters/outside/ask';
import { createOutsideApi } from '../../../src/adapters/outside/outsideApi';
import { runPreflight } from '../../../src/core/preflight/preflight';
import type { Provider } from '../../../src/core/ports/provider';
import { SPEC } from '../../samples';
import { startLab, type Answer } from '../../unit/adapters/labServer';
import { createDeisPlatform } from '../../../src/platforms/deis/platform';

const refuse =
  (status: number, headers = {}): Answer =>
  (_, response) =>
    void response.writeHead(status, headers).end();

/** What an endpoint does, by its description. */
export const UNUSABLE_ANSWERS: Readonly<Record<string, Answer>> = {
  'accepts connections and stays silent': () => undefined,
  'breaks every connection': (_, __, socket) => void socket.destroy(),
  'answers 503': refuse(503, { 'retry-after': '30' }),
  'answers 429': refuse(429, { 'retry-after': '60' }),
};

/** Preflight where the API and the rest of the Internet answer like this. */
export async function preflightAgainst(answer: Answer): ReturnType<typeof runPreflight> {
  const lab = await startLab(answer);
  const provider = {
    cloud: createCloudApi({
      clock: createClock(),
      endpoint: () => Promise.resolve({ origin: lab.origin, token: 'any' }),
    }),
    outside: createOutsideApi({ ask: askInternet(() => lab.origin), urlForNodes: (url) => url }),
  } as Provider; // Without a discovery service nothing else is asked.
  const context = { signal: new AbortController().signal, report: () => undefined };
  const spec = { ...SPEC, image: 'debian-13-x64', bootstrap: 'static' } as const;
  try {
    return await runPreflight(provider, spec, { platform: createDeisPlatform() }, context);
  } finally {
    await lab.close();
  }
}
