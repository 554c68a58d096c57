/** When apps are looked at: around a deploy by the node that is asked, and later by the leader. */
import type { AppWarning } from '../../core/model/apps/checks';
import type { Input } from '../../protocol';
import type { Agent, Handlers } from '../apps/agent';
import { readApp, type AppRecord } from '../cluster/appRecord';
import { hasCode, messageOf } from '../errors';
import { log, MINUTE, now, SECOND, sleep } from '../system/timing';
import { copyData } from './copyData';
import { findUnusedVariable, httpsOfferFor, checkDatabaseUse, checkHomePage, PAGE_KINDS } from './checkRunningApp';
import { checkWrittenFiles } from './checkWrittenFiles';
import { checksOf, dismissWarning, storeFindings, warningsOf } from './warnings';

/** How long a deploy waits. The check after it goes on, and what it finds later appears under the app's row. */
const WAIT_MS = { beforeDeploy: 7 * SECOND, afterDeploy: 1.6 * SECOND } as const;
/** The pause grows with the age of the release, because data comes with the first visitor. */
const PAUSE_MS = { first: 15 * SECOND, last: 5 * MINUTE } as const;

type Check = (agent: Agent, app: AppRecord) => Promise<unknown>;

const runChecks = (agent: Agent, app: AppRecord, checks: readonly Check[]): Promise<unknown> =>
  Promise.all(
    checks.map((check) =>
      check(agent, app).catch((error: unknown) => log(`checks of ${app.name}: ${messageOf(error)}`)),
    ),
  );

/** The warnings that are known after a short wait, including the dismissed ones. */
export async function checkApp(agent: Agent, { app, moment }: Input<'checkApp'>): Promise<AppWarning[]> {
  try {
    const record = await readApp(app);
    if (Object.keys(record.scale).length === 0) return [];
    if (moment === 'beforeDeploy') {
      const silent = await checkWrittenFiles(agent, record, WAIT_MS.beforeDeploy);
      return [...warningsOf(await readApp(app)), ...silent];
    }
    await Promise.race([runChecks(agent, record, [checkWrittenFiles, checkHomePage]), sleep(WAIT_MS.afterDeploy)]);
    return warningsOf(await readApp(app));
  } catch (error) {
    if (hasCode(error, 'notFound')) return [];
    throw error;
  }
}

/** A page with a fault is asked again, so that its warning can end. That is rare, and stops when the user has dismissed it. */
function isPageDue(app: AppRecord, pauseMs: number): boolean {
  const known = warningsOf(app).filter(({ kind }) => PAGE_KINDS.includes(kind));
  if (known.length === 0) return !checksOf(app).isPageSettled;
  return pauseMs === PAUSE_MS.last && known.some(({ isDismissed }) => isDismissed !== true);
}

/** The leader's loop. */
export class AppChecks {
  /** By the id of the release. */
  #dueAt = new Map<string, number>();

  constructor(private readonly agent: Agent) {}

  async run(): Promise<void> {
    const { agent } = this;
    const apps = agent.view.isLeader ? agent.view.known.state.apps : [];
    const before = this.#dueAt;
    this.#dueAt = new Map();
    for (const app of apps) {
      const [release] = app.releases;
      if (release === undefined || Object.keys(app.scale).length === 0) continue;
      const dueAt = before.get(release.id) ?? now() + PAUSE_MS.first;
      const isDue = now() >= dueAt && app.change === undefined;
      const pauseMs = Math.min(PAUSE_MS.last, Math.max(PAUSE_MS.first, Date.now() - release.createdAt));
      this.#dueAt.set(release.id, isDue ? now() + pauseMs : dueAt);
      if (isDue)
        await runChecks(agent, app, [
          checkWrittenFiles,
          checkDatabaseUse,
          ...(isPageDue(app, pauseMs) ? [checkHomePage] : []),
        ]);
      else if (hasConnected(agent, app)) await runChecks(agent, app, [checkDatabaseUse]);
      else if (hasGotCertificate(agent, app)) await runChecks(agent, app, [endCertificateWarning]);
    }
  }
}

const hasConnected = (agent: Agent, app: AppRecord): boolean =>
  checksOf(app).findings.some(({ kind }) => kind === 'unusedDatabase') && findUnusedVariable(agent, app) === undefined;

const hasGotCertificate = (agent: Agent, app: AppRecord): boolean =>
  checksOf(app).findings.some(({ kind }) => kind === 'needsCertificate') && httpsOfferFor(agent, app) === 'on';

/** A new app's certificate usually comes within seconds, so the warning does not wait for the next check. */
const endCertificateWarning: Check = (_, app) => storeFindings(app, ['needsCertificate'], []);

export const CHECK_HANDLERS = {
  checkApp: async (agent, _, input) => ({ warnings: await checkApp(agent, input) }),
  dismissWarning: (_agent, _stream, input) => dismissWarning(input),
  copyData,
} satisfies Partial<Handlers>;
