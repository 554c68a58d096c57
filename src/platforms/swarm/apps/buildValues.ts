/** What the extension checks about an app's build values before it sends a folder. */
import type { PreparedFolder } from '../../../agent/images/packFolder';
import { SETTINGS_VERSION, type App, type NodeStatus } from '../../../agent/protocol';
import { findUses, namesOf } from '../../../core/apps/buildValues';
import { isPublicName, mayReachBuild } from '../../../core/model/buildValues';
import { joinNames } from '../../../core/model/joinNames';
import type { DeployContext } from '../../../core/ports/deployer';
import { AgentFailure } from '../client';

/** Offers the configured values that the Dockerfile takes, but that the app's setting does not list. */
export async function offerUnlisted(app: App, { instructions }: PreparedFolder, context: DeployContext): Promise<void> {
  const listed = app.settings?.buildValues ?? [];
  const uses = findUses(instructions, app.configNames).filter(({ name }) => !mayReachBuild(name, listed));
  if (uses.length > 0) await context.offerBuildValues?.(uses, listed);
}

/**
 * An old agent builds without values. A Dockerfile with its own ARGs has always been built that way there, so it only gets a warning.
 * @throws AgentFailure oldAgents
 */
export function checkBuilder(
  { agent }: NodeStatus,
  app: App | undefined,
  { instructions, publicValues }: PreparedFolder,
  warn: (text: string) => void,
): void {
  if (agent.version >= SETTINGS_VERSION) return;
  const uses = findUses(instructions, [...(app?.configNames ?? []), ...Object.keys(publicValues)].filter(isPublicName));
  if (uses.length === 0) return;
  const message = `The cluster's agents are too old to pass ${joinNames(namesOf(uses))} to a build. Run Update Nodes, then deploy again.`;
  if (uses.some(({ by }) => by === 'public')) throw new AgentFailure('oldAgents', message);
  warn(message);
}
