import { joinNames } from '../../core/model/format';
import { internalHost } from '../../core/model/names';
import { SETTINGS_VERSION } from '../../protocol';
import { jobsIgnoredMessage, oldAgentsMessage } from '../../protocol/rules';
import { settingsOf, type AppRecord, type ReleaseData } from '../cluster/records';
import { findOlderAgents } from '../cluster/versions';
import { defaultHost } from '../router/routes';
import type { Stream } from '../stream';
import type { Agent } from './agent';
import { serviceTargets } from './services';

const CONNECTING_CHECK_VERSION = 3;
const WAITING_CHECK_VERSION = 4;
const UNBUFFERED_VERSION = 6;

/** An old agent would drop the HEALTHCHECK and the scheduled jobs. While any node has an old agent, releases use the old format. */
export function forAllAgents(agent: Agent, stream: Stream, data: ReleaseData): ReleaseData {
  if (data.build === undefined || findOlderAgents(agent, UNBUFFERED_VERSION).length === 0) return data;
  const build = { ...data.build, isUnbuffered: undefined };
  const older = findOlderAgents(agent, SETTINGS_VERSION);
  if (older.length === 0) return { ...data, build };
  if (data.build.check !== undefined)
    stream.send({
      event: 'warning',
      text: oldAgentsMessage('The HEALTHCHECK is ignored, because it', joinNames(older)),
    });
  if (data.build.cron !== undefined) stream.send({ event: 'warning', text: jobsIgnoredMessage(joinNames(older)) });
  return { ...data, build: { ...build, cron: undefined, check: undefined, waitsForChildren: undefined } };
}

const webGeneration = (app: AppRecord): string | undefined =>
  serviceTargets(app).find(({ type }) => type === 'web')?.generation;

/**
 * Brings the health check up to date if the web processes are replaced anyway. Django and Rails refuse unknown hosts, so the health path
 * is requested under the name that visitors use. An old leader would write its own check, and so restart the app.
 */
export function withCurrentCheck(agent: Agent, old: AppRecord, app: AppRecord): AppRecord {
  if (webGeneration(app) === webGeneration(old)) return app;
  const { state } = agent.view.known;
  const own = state.domains.flatMap((each) => (each.app === app.name ? each.domain : [])).sort();
  const { isPrivate, primaryDomain } = settingsOf(app);
  return {
    ...app,
    checkHost: isPrivate ? internalHost(app.name) : (primaryDomain ?? own[0] ?? defaultHost(state, app.name)),
    checkConnects: findOlderAgents(agent, CONNECTING_CHECK_VERSION).length === 0,
    checkWaits: findOlderAgents(agent, WAITING_CHECK_VERSION).length === 0,
  };
}
