import { createHash, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import * as v from 'valibot';
import type { Agent } from '../apps/agent';
import { LogQuery, sendOwnLogs } from '../apps/ownLogs';
import { readServedRevision } from '../git/keys';
import { readDisk } from '../system/files';
import { drained, signalOf } from '../system/http';
import { HOLD_MS, type Progress, type Report } from '../cluster/peers';
import { inviteOldManager } from '../nodes/rejoin';
import { findReach } from '../https/reach';
import { Domain, VERSION } from '../../protocol';
import { routedSettings } from '../router/routes';
import { alignPause } from '../system/timing';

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
    agentVersion: VERSION,
    rebootDueSince: agent.rebootDueSince,
    incidents: agent.incidents.list,
    folders: agent.folders,
    database: agent.database,
    redis: agent.redis,
    alerts: agent.alerts,
  };
}

/** With `follow`, each further report is another line of the same reply, which costs both agents much less than a request. */
async function sendReports(agent: Agent, query: URLSearchParams, reply: ServerResponse): Promise<void> {
  const closed = signalOf(reply);
  let seen = Number(query.get('after'));
  do {
    // All readers get theirs at the same moment.
    await agent.news.after(seen, alignPause(HOLD_MS, HOLD_MS));
    const report = await readReport(agent);
    seen = report.count;
    reply.write(`${JSON.stringify(report)}\n`);
    await drained(reply);
  } while (query.has('follow') && !closed.aborted);
}

async function readProgress({ containers, images, router }: Agent, app: string): Promise<Progress> {
  const gitRevision = await readServedRevision();
  const { served } = router;
  const route = served?.routes.find((candidate) => candidate.app === app);
  return {
    tags: [...images.stored],
    gitRevision,
    replaced: containers.replaced,
    imageProblem: images.problem,
    routed: served && {
      domain: served.domain,
      hosts: [...(route?.hosts ?? [])],
      ids: route?.servers.map(({ id }) => id) ?? [],
      hasHttps: served.tls !== undefined,
      settings: route && routedSettings(route.settings),
      trustedProxies: [...(served.trustedProxies ?? [])],
    },
  };
}

async function answer(agent: Agent, request: IncomingMessage, reply: ServerResponse): Promise<void> {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://peer');
  const secret = agent.view.known.state.cluster?.secret;
  const { https } = agent.view.known.state;
  const isTrusted =
    secret !== undefined && timingSafeEqual(digest(secret), digest(request.headers.authorization ?? ''));
  if (pathname === '/report') await sendReports(agent, searchParams, reply);
  else if (pathname === '/progress')
    reply.write(JSON.stringify(await readProgress(agent, searchParams.get('app') ?? '')));
  else if (pathname === '/logs' && isTrusted)
    await sendOwnLogs(agent.incidents, v.parse(LogQuery, Object.fromEntries(searchParams)), signalOf(reply), (line) => {
      reply.write(`${line === undefined ? '' : JSON.stringify(line)}\n`);
      return drained(reply);
    });
  else if (pathname === '/reach' && isTrusted && https !== undefined)
    reply.write(JSON.stringify(await findReach(v.parse(Domain, searchParams.get('domain')), https)));
  else if (pathname === '/invitation' && isTrusted && agent.view.hasQuorum) {
    const invitation = await inviteOldManager(agent.address, searchParams.get('address') ?? '');
    if (invitation === undefined) reply.statusCode = 409;
    else reply.write(JSON.stringify(invitation));
  } else reply.statusCode = 403;
  reply.end();
}

/** Answers other agents. Nothing here changes anything. */
export const createPeerServer = (agent: Agent): Server =>
  createServer((request, reply) => void answer(agent, request, reply).catch(() => reply.destroy()));
