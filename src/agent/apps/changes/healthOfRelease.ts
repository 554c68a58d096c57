import { internalHost } from '../../../core/model/cluster/names';
import { settingsOf, type AppRecord } from '../../cluster/appRecord';
import { exactDomainsOf } from '../../cluster/domainRecord';
import { findOlderAgents } from '../../cluster/versions';
import { defaultHost } from '../../router/routes';
import type { Agent } from '../agent';
import { serviceTargets } from '../containers/services';

/** The first agent that answers the question of a health check, and writes a check that lingers. */
const HOLDS_VERSION = 11;

const webGeneration = (app: AppRecord): string | undefined =>
  serviceTargets(app).find(({ type }) => type === 'web')?.generation;

/**
 * Brings the health check up to date if the web processes are replaced anyway. Django and Rails refuse unknown hosts, so the health path
 * is requested under the name that visitors use. An old leader would write its own check, and so restart the app.
 * `mayAsk`: the change is one that fails if it breaks the home page.
 */
export function withCurrentCheck(agent: Agent, old: AppRecord, app: AppRecord, mayAsk = false): AppRecord {
  if (webGeneration(app) === webGeneration(old)) return app;
  const { state } = agent.view.known;
  const own = exactDomainsOf(state, app.name).sort();
  const { isPrivate, primaryDomain, healthCheck } = settingsOf(app);
  const isReplacing = webGeneration(old) !== undefined && webGeneration(app) !== undefined;
  const areAgentsNew = findOlderAgents(agent, HOLDS_VERSION).length === 0;
  const asks = mayAsk && isReplacing && healthCheck !== 'off' && areAgentsNew;
  return {
    ...app,
    checkHost: isPrivate ? internalHost(app.name) : (primaryDomain ?? own[0] ?? defaultHost(state, app.name)),
    checkConnects: true,
    checkWaits: true,
    checkLingers: areAgentsNew || undefined,
    checkAsks: asks || undefined,
  };
}
