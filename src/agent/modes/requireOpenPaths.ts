import type { Agent } from '../apps/agent';
import { requireAgents } from '../cluster/versions';

/** An earlier agent can't read the record of an app with an open path below /.well-known. */
export function requireOpenPaths(agent: Agent, paths: readonly string[] = []): void {
  if (paths.some((path) => path.startsWith('/.well-known/')))
    requireAgents(agent, 11, 'An open path below /.well-known');
}
