import { createHash, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import * as v from 'valibot';
import type { Agent } from '../apps/agent';
import { LogQuery, sendOwnLogs } from '../apps/logs/ownLogs';
import { sendOwnData } from '../checks/copyData';
import { ReleaseQuery, selectProcesses } from '../checks/processes';
import { findOwnData } from '../checks/writtenData';
import { hasOwnRefusal, RefusalQuery } from '../apps/changes/refusedConnections';
import { readServedRevision } from '../git/keys';
import { readDisk } from '../system/files';
import { drained, signalOf } from '../system/http';
import { HOLD_MS, type Progress, type Report } from '../cluster/peers';
import { inviteOldManager } from '../nodes/rejoin';
import { findReach } from '../https/reach';
import { Domain, VERSION } from '../../protocol';
import { AppName } from '../../protocol/schemas';
import { listGates } from '../router/gates';
import { RequestKey } from '../router/goodAnswers';
import { allNames, routedSettings } from '../router/routes';
import { alignPause, MINUTE, now } from '../system/timing';
import { LogSearch, TrafficQuery } from '../../protocol/traffic';
import { answerSearch } from '../traffic/searchFiles';
import { readOwnTraffic } from '../apps/logs/trafficQueries';
import { reportIfUnexpected } from '../system/unexpected';
import { DatabaseId } from '../../protocol/database/apps';
import { writeTerminalDump } from '../backups/backupStreams';
import { PipedRestore, restoreFromPipe } from '../restore/database/fromPipe';
import { sendBytes, type Stream } from '../stream';
import { replyWithEvents } from './socketServer';

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

async function readReport(agent: Agent): Promise<Report> {
  const { freeBytes, totalBytes } = await readDisk();
  return {
    count: agent.news.count,
    time: Date.now(),
    containers: agent.containers.list,
    dockerStart: agent.containers.dockerStart,
    routedStarts: agent.router.dockerStarts,
    changes: [...agent.changes],
    freeBytes,
    totalBytes,
    isFull: await agent.images.isFull(),
    missingImages: agent.images.missing,
    recoveredAt: agent.view.known.state.cluster?.recoveredAt,
    gates: listGates(agent.view.known.state.apps),
    refusedCalls: agent.router.refusedCalls,
    isolationGaps: agent.isolationGaps,
    agentVersion: VERSION,
    rebootDueSince: agent.rebootDueSince,
    updatesFailSince: agent.updatesFailSince,
    incidents: agent.incidents.list,
    requests: agent.traffic.summarize(),
    folders: agent.folders,
    memory: agent.memory,
    database: agent.database,
    redis: agent.redis,
    alerts: agent.alerts,
  };
}

/** All readers get their reports at the same moment, so they share one. */
const SHARED_MS = 20;
const lastReports = new WeakMap<
  Agent,
  { readonly count: number; readonly at: number; readonly line: Promise<string> }
>();

function shareReport(agent: Agent) {
  const { count } = agent.news;
  const last = lastReports.get(agent);
  if (last?.count === count && now() - last.at < SHARED_MS) return last;
  const next = { count, at: now(), line: readReport(agent).then((report) => `${JSON.stringify(report)}\n`) };
  lastReports.set(agent, next);
  return next;
}

/** With `follow`, each further report is another line of the same reply, which costs both agents much less than a request. */
async function sendReports(agent: Agent, query: URLSearchParams, reply: ServerResponse): Promise<void> {
  const closed = signalOf(reply);
  let seen = Number(query.get('after'));
  do {
    await agent.news.after(seen, alignPause(HOLD_MS, HOLD_MS));
    const { count, line } = shareReport(agent);
    seen = count;
    reply.write(await line);
    await drained(reply);
  } while (query.has('follow') && !closed.aborted);
}

async function readProgress({ containers, images, router }: Agent, app: string): Promise<Progress> {
  const gitRevision = await readServedRevision();
  const { served } = router;
  const route = served?.routes.find((candidate) => candidate.app === app);
  const hosts = route === undefined ? [] : allNames(route);
  const calls = served?.calls?.find(({ target }) => target === app);
  return {
    tags: [...images.stored],
    gitRevision,
    replaced: containers.replaced,
    imageProblem: images.problem,
    routed: served && {
      domain: served.domain,
      hosts,
      ids: route?.servers.map(({ id }) => id) ?? [],
      hasHttps: served.tls?.thumbprint !== undefined,
      certificates: served.tls?.certificates.flatMap(({ host, id }) => (hosts.includes(host) ? id : [])),
      gateChangedAt: route?.gate && (route.gate.gateChangedAt ?? 0),
      settings: route && routedSettings(route.settings),
      site: calls?.site,
      callers: calls && [...calls.callers],
      trustedProxies: [...(served.trustedProxies ?? [])],
    },
  };
}

/** The router can't tell whether a good answer has followed a failure from before its last reload. */
const listFailures = ({ traffic, router }: Agent, app: string) =>
  traffic.find(app)?.failed.list.filter(({ endedAt }) => endedAt > router.reloadedAt) ?? [];

/** The reader closes the connection. If this node did, its kernel would drop the last bytes while that reader pauses. */
const replyUntilClosed = (
  reply: ServerResponse,
  work: (stream: Omit<Stream, 'body'>) => Promise<unknown>,
): Promise<void> =>
  replyWithEvents(reply, true, async (stream) => {
    await work(stream);
    stream.send({ event: 'done', result: {} });
    if (!stream.signal.aborted) await once(stream.signal, 'abort');
  });

const sendDump = (agent: Agent, id: string, reply: ServerResponse): Promise<void> =>
  replyUntilClosed(reply, (stream) =>
    writeTerminalDump(agent, id, stream.signal, (bytes) => sendBytes(stream, 'stdout', bytes)),
  );

/** The request stays open after a refusal, because closing it would cut the connection before the error is sent. */
const takeDump = (agent: Agent, input: PipedRestore, reply: ServerResponse): Promise<void> =>
  replyUntilClosed(reply, (stream) =>
    restoreFromPipe(agent, { ...stream, body: reply.req.iterator({ destroyOnReturn: false }) }, input),
  );

/** For requests that have the cluster's secret. */
async function answerTrusted(agent: Agent, { pathname, searchParams }: URL, reply: ServerResponse): Promise<void> {
  const { https } = agent.view.known.state;
  const signal = signalOf(reply);
  const query: unknown = JSON.parse(searchParams.get('query') ?? 'null');
  const send = (data: string | Buffer): Promise<void> => {
    reply.write(data);
    return drained(reply);
  };
  const processes = () =>
    selectProcesses(agent.containers.list, v.parse(ReleaseQuery, query)).map((each) => ({
      ...each,
      healthyAt: agent.containers.healthyAt(each.id),
    }));
  if (pathname === '/logs')
    await sendOwnLogs(agent, v.parse(LogQuery, Object.fromEntries(searchParams)), signal, (line) =>
      send(`${line === undefined ? '' : JSON.stringify(line)}\n`),
    );
  else if (pathname === '/traffic')
    reply.write(JSON.stringify(await readOwnTraffic(agent, v.parse(TrafficQuery, query))));
  else if (pathname === '/failures') reply.write(JSON.stringify(listFailures(agent, v.parse(AppName, query))));
  else if (pathname === '/slow')
    reply.write(JSON.stringify(agent.traffic.find(v.parse(AppName, query))?.slow.list ?? []));
  else if (pathname === '/refusals') reply.write(JSON.stringify(await hasOwnRefusal(v.parse(RefusalQuery, query))));
  else if (pathname === '/goodAnswers')
    reply.write(JSON.stringify(await agent.router.readGoodAnswers(v.parse(v.array(RequestKey), query))));
  else if (pathname === '/data')
    reply.write(JSON.stringify(await findOwnData(processes(), v.parse(ReleaseQuery, query).withOthers)));
  else if (pathname === '/copyData')
    await sendOwnData(processes(), (event) => {
      signal.throwIfAborted();
      return send(`${JSON.stringify(event)}\n`);
    });
  else if (pathname === '/dump') await sendDump(agent, v.parse(DatabaseId, query), reply);
  else if (pathname === '/restore') await takeDump(agent, v.parse(PipedRestore, query), reply);
  else if (pathname === '/search') {
    const search = v.parse(LogSearch, query);
    const open = agent.traffic.find(search.app);
    if (open !== undefined) for await (const text of answerSearch(open, search, signal)) await send(text);
  } else if (pathname === '/reach' && https !== undefined)
    reply.write(JSON.stringify(await findReach(v.parse(Domain, searchParams.get('domain')), https)));
  else if (pathname === '/invitation' && agent.view.hasQuorum) {
    const invitation = await inviteOldManager(agent.address, searchParams.get('address') ?? '');
    if (invitation === undefined) reply.statusCode = 409;
    else reply.write(JSON.stringify(invitation));
  } else reply.statusCode = 403;
}

async function answer(agent: Agent, request: IncomingMessage, reply: ServerResponse): Promise<void> {
  const url = new URL(request.url ?? '', 'http://peer');
  const secret = agent.view.known.state.cluster?.secret;
  const isTrusted =
    secret !== undefined && timingSafeEqual(digest(secret), digest(request.headers.authorization ?? ''));
  if (url.pathname === '/report') await sendReports(agent, url.searchParams, reply);
  else if (url.pathname === '/progress')
    reply.write(JSON.stringify(await readProgress(agent, url.searchParams.get('app') ?? '')));
  else if (isTrusted) await answerTrusted(agent, url, reply);
  else reply.statusCode = 403;
  reply.end();
}

/** Answers other agents. Only `/restore` changes something, and its dump may take longer than Node allows a request by default. */
export const createPeerServer = (agent: Agent): Server =>
  createServer({ requestTimeout: 0, headersTimeout: MINUTE }, (request, reply) => {
    answer(agent, request, reply).catch((error: unknown) => {
      reportIfUnexpected(error);
      reply.destroy();
    });
  });
