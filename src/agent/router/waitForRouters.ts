import { readProgress, type Peers, type Progress } from '../cluster/peers';
import { every, SECOND } from '../system/timing';

/** Waits until the routers of all reachable nodes serve a change of `app`. Returns the addresses of those that are late. */
export async function waitForRouters(
  peers: Peers,
  app: string,
  serves: (routed: NonNullable<Progress['routed']>) => boolean,
): Promise<string[]> {
  const late = await Promise.all(
    peers.living.map(async (address) => {
      for await (const waited of every(100)) {
        const routed = (await readProgress(address, app))?.routed;
        if (!peers.answers(address) || (routed !== undefined && serves(routed))) break;
        if (waited > 12 * SECOND) return [address];
      }
      return [];
    }),
  );
  return late.flat();
}

/** The warning for the routers that `waitForRouters` has named, if there are any. */
export const describeLateRouters = (late: readonly string[]): string[] =>
  late.length === 0 ? [] : [`These routers don't serve the change yet: ${late.join(', ')}.`];
