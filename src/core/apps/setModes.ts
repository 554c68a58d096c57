import { refuse } from '../model/apps/appRules';
import { openPathsProblem, pageProblem } from '../model/apps/modes';
import type { ChangedModes, ModeChanges } from '../model/apps/modes';
import type { OperationContext } from '../model/cluster/requests';
import type { SendRequest } from '../operations/ask';
import type { AppOperations } from './appOperations';

interface Areas {
  readonly ask: SendRequest;
  readonly apps: AppOperations;
}

/** The nodes of a cluster on this computer learn its port only with a git key. */
const withPort = (changed: ChangedModes, port: string): ChangedModes => ({
  ...changed,
  links: changed.links.map(({ app, url }) => ({ app, url: Object.assign(new URL(url), { port }).href })),
});

/** Changes an app's password, paused work and maintenance. Only the paused work is for this app alone, and not for its site. */
export async function setModes(
  areas: Areas,
  id: string,
  app: string,
  changes: ModeChanges,
  context: OperationContext,
): Promise<ChangedModes> {
  const { openPaths = [], page } = changes;
  refuse(openPathsProblem(openPaths) ?? (page === undefined ? undefined : pageProblem(page)));
  try {
    const changed = await areas.ask(id, 'appSettings', 'setModes', { app, ...changes }, context);
    const local = changed.links.length > 0 ? await areas.apps.addresses.findLocal(id, app, context.signal) : undefined;
    return local === undefined ? changed : withPort(changed, new URL(local).port);
  } finally {
    areas.apps.reread(id);
  }
}
