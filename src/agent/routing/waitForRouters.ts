import { readProgress, type Peers, type Progress } from '../cluster/peers';
import { now, SECOND, sleep } from '../system/timing';

/** Waits until the routers of all living nodes serve a change of `app`. Returns the addresses of those that are late. */
export async function waitForRouters(
  peers: Peers,
  app: string,
  serves: (routed: NonNullable<Progress['routed']>) => boolean,
): Promise<string[]> {
  const end = now() + 12 * SECOND;
  const late = await Promise.all(
    peers.living.map(async (address) => {
      for (; peers.answers(address); await sleep(100)) {
        const routed = (await readProgress(address, app))?.routed;
        if (routed !== undefined && serves(routed)) break;
        if (now() > end) return [address];
      }
      return [];
    }),
  );
  return late.flat();
}
