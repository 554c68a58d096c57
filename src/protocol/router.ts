import type { AppSettings } from '../core/model/appSettings';

/** The first agent that knows private apps. */
const PRIVATE_VERSION = 3;
const PATHS_VERSION = 7;
const STICKY_ON_COOKIE_VERSION = 7;
const STRIP_VERSION = 8;

/** Names the newest of these settings that older agents lack, and the first agent that has it. */
export function findNewSetting(settings: Partial<AppSettings>): { feature: string; version: number } | undefined {
  const { isPrivate, internalName, stickyOnCookie, commands = [], paths = [] } = settings;
  if (paths.some(({ strip }) => strip === true)) return { feature: "Removing a path's prefix", version: STRIP_VERSION };
  if (paths.length > 0) return { feature: 'The setting Paths', version: PATHS_VERSION };
  if (stickyOnCookie === true) return { feature: 'The choice Automatic', version: STICKY_ON_COOKIE_VERSION };
  if (isPrivate === true) return { feature: 'A private app', version: PRIVATE_VERSION };
  if (typeof internalName === 'string') return { feature: 'An internal name', version: PRIVATE_VERSION };
  return commands.length > 0 ? { feature: 'A command outside the Procfile', version: PRIVATE_VERSION } : undefined;
}

/**
 * A router serves APP.internal only on connections to one of these addresses, and no other computer can reach either. No interface has
 * `forApps`: the node's firewall redirects it, and only for the packets of containers. `forNode` is for the agent and for SSH tunnels.
 * It is not 127.0.0.1, because a user's own proxy may pass visitors on to that.
 */
export const INTERNAL_ROUTER = { forApps: '192.0.2.55', forNode: '127.0.2.55' } as const;
