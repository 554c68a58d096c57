/** One look at a running app, from any node. Each part stores what it finds in the app's record. */
import * as v from 'valibot';
import { databaseIdOf, variableOf } from '../../core/model/databaseNames';
import { folderPathProblem, isInFolder } from '../../core/model/folders';
import { internalHost, LOCAL_DOMAIN } from '../../core/model/names';
import { sumOfSteps, TRAFFIC_KEPT_MS } from '../../core/model/traffic';
import { CHECKS_VERSION, MAX_SUBJECT, type Finding } from '../../protocol/checks';
import type { Agent } from '../apps/agent';
import { readTraffic } from '../apps/trafficQueries';
import { urlsOf } from '../cluster/databaseLinks';
import type { AppRecord } from '../cluster/records';
import { findOlderAgents } from '../cluster/versions';
import { planRoutes } from '../router/routes';
import { readJson } from '../system/http';
import { DAY, MINUTE } from '../system/timing';
import { checkFirstPage } from './firstPage';
import { askNode, nodesOfRelease, processesOn } from './processes';
import { checksOf, storeFindings } from './warnings';
import { mergeData, WrittenData } from './writtenData';

export const PAGE_KINDS = ['debug', 'missingFile', 'localhost'];
/** An app may connect only when a page needs its database. */
const REQUESTS_WITHOUT_DATABASE = 10;

/** A file's name may have line breaks, or marks that turn the text around. */
const asText = (path: string): string => path.slice(0, MAX_SUBJECT).replaceAll(/\p{C}/gu, '?');

function describeDatabase({ database }: AppRecord, subject: string): Finding {
  const remedy =
    database?.url === undefined
      ? 'Run Add Database to get PostgreSQL, and make the app connect to DATABASE_URL.'
      : 'Make the app connect to DATABASE_URL, which is its PostgreSQL database.';
  const text = `The app has written the SQLite database ${subject}. Each process has its own, and the next release erases it. ${remedy}`;
  return { kind: 'sqlite', subject, text };
}

function describeData(app: AppRecord, { kind, path, holdsCode }: WrittenData, all: readonly WrittenData[]): Finding {
  const subject = asText(path);
  if (kind === 'sqlite') return describeDatabase(app, subject);
  const cause = `The app has written pictures or documents to ${subject}. Only one process sees each file, and the next release erases them.`;
  if (app.folder !== undefined)
    return { kind, subject, text: `${cause} Make the app store them in its shared folder, ${app.folder.path}.` };
  const holdsDatabase = all.some((each) => each.kind === 'sqlite' && isInFolder(path, each.path));
  return holdsCode || holdsDatabase || folderPathProblem(path) !== undefined
    ? { kind, subject, text: `${cause} Make the app store them in a folder of their own, and run Add Shared Folder.` }
    : { kind, subject, text: `${cause} Run Add Shared Folder with this path.`, folder: path };
}

/** If a node fails to answer, this rejects, and the earlier findings stay. */
export async function lookAtFiles(agent: Agent, app: AppRecord): Promise<void> {
  const answers = await Promise.all(
    nodesOfRelease(agent, app).map(async (address) =>
      v.parse(v.array(WrittenData), await readJson(await askNode(agent, address, '/data', app))),
    ),
  );
  const all = mergeData(answers.flat());
  const findings = new Map(all.map((each) => [asText(each.path), describeData(app, each, all)]));
  await storeFindings(app, ['sqlite', 'uploads'], [...findings.values()]);
}

function originsOf({ view, router }: Agent, app: AppRecord): URL[] {
  const [route] = planRoutes({ ...view.known.state, apps: [app] }, []).routes;
  const { primaryDomain = null, isPrivate = false } = route?.settings ?? {};
  const names = isPrivate ? [internalHost(app.name)] : [primaryDomain ?? [], route?.hosts ?? []].flat();
  const isSecure = (name: string) => router.served?.tls?.certificates.some(({ host }) => host === name) === true;
  return [...new Set([...names, `${app.name}.${LOCAL_DOMAIN}`])].map(
    (name) => new URL(`${isSecure(name) ? 'https' : 'http'}://${name}`),
  );
}

export async function lookAtPage(agent: Agent, app: AppRecord): Promise<void> {
  const [process] = agent.peers.living.flatMap((host) =>
    processesOn(agent, host, app).flatMap(({ port, health }) => (port === undefined || health ? [] : { host, port })),
  );
  if (process === undefined) return;
  const { findings, isComplete } = await checkFirstPage({ process, origins: originsOf(agent, app) });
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
  // An older agent beside the primary would not note a connection.
  const isWatched = findOlderAgents(agent, CHECKS_VERSION).length === 0;
  return names[0] !== undefined && isWatched && names.every(isUnused) ? variableOf(names[0]) : undefined;
}

async function hasVisitors(agent: Agent, { name, releases }: AppRecord): Promise<boolean> {
  const from = Math.max(releases[0]?.createdAt ?? 0, Date.now() - TRAFFIC_KEPT_MS);
  const query = { app: name, from, stepMinutes: DAY / MINUTE, count: TRAFFIC_KEPT_MS / DAY + 1 };
  const { apps } = await readTraffic(agent, { signal: AbortSignal.timeout(MINUTE) }, query);
  return sumOfSteps(apps[0]?.requests ?? []) >= REQUESTS_WITHOUT_DATABASE;
}

export async function lookAtDatabase(agent: Agent, app: AppRecord): Promise<void> {
  const kind = 'unusedDatabase';
  const subject = findUnusedVariable(agent, app);
  const isKnown = checksOf(app).findings.some((each) => each.kind === kind);
  if (subject === undefined && isKnown) await storeFindings(app, [kind], []);
  if (subject === undefined || isKnown || !(await hasVisitors(agent, app))) return;
  const text = `The app gets requests, but has never connected to its database, so it probably does not read ${subject}. Make it connect to that address, or set the variable that it reads to \${{database.url}}.`;
  await storeFindings(app, [kind], [{ kind, subject, text }]);
}
