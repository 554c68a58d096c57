import type { ClusterSnapshot, NodeSnapshot } from './snapshot';
import { conditionOf, healthOf } from './units';

/** A router answers it with 200 at its HTTP port. */
export const HEALTH_CHECK_PATH = '/health-check';

/** A router answers it with 503 until it knows its cluster, and with that the apps. */
export const JOINED_PATH = `${HEALTH_CHECK_PATH}/joined`;

/** A router redirects to HTTPS with this status, whatever the state of the app. */
export const TO_HTTPS = 308;

/** By these two, the extension tells a router that turns it away from an app that does. Routers of earlier releases have them too. */
export const PASSWORD_REALM = 'Enter the password, with any user name';
export const CLOSED_TEXT = 'This site is closed for maintenance.';

export const isRouter = ({ software }: Pick<ClusterSnapshot, 'software'>, unit: string): boolean =>
  unit.split(/[@.]/)[0] === software.router;

/**
 * Tells an app's own 404 from the 404 that a router returns for an unknown host. It requests a path below the health check, which
 * the router answers with 200 for an unknown host and which no app has.
 */
export async function isKnownToRouter(ask: (path: string) => Promise<number | undefined>): Promise<boolean> {
  const status = await ask(`${HEALTH_CHECK_PATH}/app`);
  return status !== undefined && status !== 200;
}

type UnitState = Pick<ClusterSnapshot['units'][number], 'name' | 'load' | 'active' | 'sub' | 'restartingSince'>;

/** Also true while it starts. A unit that keeps crashing does not count, even if it is running at the moment. */
export const isStarted = (unit: UnitState): boolean =>
  unit.restartingSince === undefined && ['running', 'starting'].includes(conditionOf(unit));

/** The nodes on which a router runs. */
export function nodesWithRouter(cluster: Pick<ClusterSnapshot, 'software' | 'units' | 'nodes'>): NodeSnapshot[] {
  const routers = cluster.units.filter((unit) => isRouter(cluster, unit.name) && healthOf(unit) === 'running');
  return cluster.nodes.filter(({ name }) => routers.some(({ node }) => node === name));
}
