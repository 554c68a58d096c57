/** One check of a running app's home page and database, from any node. Each part stores what it finds in the app's record. */
import { publicPathsTo } from '../../core/model/apps/appPaths';
import { databaseIdOf, variableOf } from '../../core/model/data/databaseNames';
import { internalHost, localHost } from '../../core/model/cluster/names';
import { sumOfSteps, TRAFFIC_KEPT_MS } from '../../core/model/apps/traffic';
import type { Agent } from '../apps/agent';
import { readTraffic } from '../apps/logs/trafficQueries';
import { urlsOf } from '../cluster/databaseLinks';
import { settingsOf, type AppRecord } from '../cluster/appRecord';
import { httpsOfferOf, ordersCertificates } from '../router/httpsOffer';
import { planRoutes } from '../router/routes';
import { DAY, MINUTE } from '../system/timing';
import { inspectHomePage } from './homePage';
import type { SiteHttps } from './httpsSigns';
import { processesOn } from './processes';
import { checksOf, storeFindings } from './warnings';

export const PAGE_KINDS = [
  'debug',
  'missingFile',
  'localhost',
  'needsHttps',
  'needsCertificate',
  'redirectLoop',
  'notHttp',
];
/** An app may connect only when a page needs its database. */
const REQUESTS_WITHOUT_DATABASE = 10;
const PROBE_NOTE =
  '[deis] The cluster itself has just requested the home page, /deis-check and /static/deis-check. No app has the last two, so ignore what it prints about them.';

function originsOf({ view, router }: Agent, app: AppRecord): URL[] {
  const [route] = planRoutes({ ...view.known.state, apps: [app] }, []).routes;
  const { primaryDomain = null, isPrivate = false } = route?.settings ?? {};
  const names = isPrivate ? [internalHost(app.name)] : [primaryDomain ?? [], route?.hosts ?? []].flat();
  const isSecure = (name: string) => router.served?.tls?.certificates.some(({ host }) => host === name) === true;
  return [...new Set([...names, localHost(app.name)])].map(
    (name) => new URL(`${isSecure(name) ? 'https' : 'http'}://${name}`),
  );
}

/** Visitors also reach a private app through the paths of a public one. */
export function httpsOfferFor(agent: Agent, app: AppRecord): SiteHttps | undefined {
  const { served } = agent.router;
  const { apps } = agent.view.known.state;
  const owners = publicPathsTo(app.name, apps).map((path) => path.app);
  const entrances = settingsOf(app).isPrivate ? apps.filter(({ name }) => owners.includes(name)) : [app];
  if (entrances.length === 0 || served === undefined) return undefined;
  const offer = httpsOfferOf(served);
  if (offer === 'local' && settingsOf(app).prefersHttps === true) return 'on';
  // A trusted proxy may have a certificate of its own.
  if (offer !== 'on' || (served.trustedProxies ?? []).length > 0) return offer;
  if (entrances.every((each) => originsOf(agent, each)[0]?.protocol === 'https:')) return 'on';
  return ordersCertificates(served) ? 'uncertified' : 'off';
}

export async function checkHomePage(agent: Agent, app: AppRecord): Promise<void> {
  const [process] = agent.peers.living.flatMap((host) =>
    processesOn(agent, host, app).flatMap(({ port, health }) => (port === undefined || health ? [] : { host, port })),
  );
  if (process === undefined) return;
  const { findings, isComplete } = await inspectHomePage({
    process,
    origins: originsOf(agent, app),
    https: httpsOfferFor(agent, app),
    foreignPrefixes: settingsOf(app).paths.map(({ prefix }) => prefix),
  });
  agent.traffic.addCheckLine(app, PROBE_NOTE);
  // An app that is down for a moment has not lost its faults.
  if (isComplete || findings.length > 0)
    await storeFindings(app, PAGE_KINDS, findings, { isPageSettled: findings.length === 0 });
}

/** The variable of the app's first database, if nothing has ever connected to any of them. */
export function findUnusedVariable(agent: Agent, app: AppRecord): string | undefined {
  const names = [...urlsOf(app).keys()];
  const { databases = [] } = agent.view.known.state;
  const isUnused = (name: string): boolean =>
    databases.some((each) => each.app === databaseIdOf(app.name, name) && each.ownSessions !== undefined);
  return names[0] !== undefined && names.every(isUnused) ? variableOf(names[0]) : undefined;
}

async function hasVisitors(agent: Agent, { name, releases }: AppRecord): Promise<boolean> {
  const from = Math.max(releases[0]?.createdAt ?? 0, Date.now() - TRAFFIC_KEPT_MS);
  const query = { app: name, from, stepMinutes: DAY / MINUTE, count: TRAFFIC_KEPT_MS / DAY + 1 };
  const { apps } = await readTraffic(agent, { signal: AbortSignal.timeout(MINUTE) }, query);
  return sumOfSteps(apps[0]?.requests ?? []) >= REQUESTS_WITHOUT_DATABASE;
}

export async function checkDatabaseUse(agent: Agent, app: AppRecord): Promise<void> {
  const kind = 'unusedDatabase';
  const subject = findUnusedVariable(agent, app);
  const isKnown = checksOf(app).findings.some((each) => each.kind === kind);
  if (subject === undefined && isKnown) await storeFindings(app, [kind], []);
  if (subject === undefined || isKnown || !(await hasVisitors(agent, app))) return;
  const text = `The app gets requests, but has never connected to its database, so it probably does not read ${subject}. Make it connect to that address, or set the variable that it reads to \${{database.url}}.`;
  await storeFindings(app, [kind], [{ kind, subject, text }]);
}
