/** Answers the questions about the last days. The node that is asked collects the parts of all nodes. */

import * as v from 'valibot';
import type { IncomingMessage } from 'node:http';
import { MB } from '../../../core/model/measures';
import type { Result } from '../../../protocol';
import { Numbers, type LogSearch, type TrafficQuery } from '../../../protocol/traffic';
import type { Agent } from '../agent';
import { readJson } from '../../system/http';
import { lines } from '../../system/lines';
import { SECOND } from '../../system/timing';
import type { Stream } from '../../stream';
import type { LogGap } from '../../../core/model/apps/traffic';
import { parseAnswer } from '../../traffic/searchFiles';
import { requireKnownApp, withAttempt } from './logs';
import { askPeer } from '../../cluster/peers';
import { REQUEST_TABLE, VITALS_TABLE } from '../../traffic/minuteTable';
import { reportIfUnexpected } from '../../system/unexpected';

const PEER_MS = 30 * SECOND;
/** The limit on what one node adds to the result of a search. */
const FOUND_BYTES = 4 * MB;

const OwnTraffic = v.object({
  apps: v.array(v.object({ name: v.string(), columns: v.array(Numbers) })),
  vitals: v.array(Numbers),
});

const selectApps = ({ view }: Agent, app: string | undefined) =>
  view.known.state.apps.filter(({ name }) => app === undefined || name === app);

export async function readOwnTraffic(agent: Agent, query: TrafficQuery): Promise<v.InferOutput<typeof OwnTraffic>> {
  const { traffic } = agent;
  const apps = [];
  for (const { record, folder } of selectApps(agent, query.app).flatMap(({ name }) => traffic.find(name) ?? []))
    apps.push({ name: record.name, columns: await REQUEST_TABLE.read(folder, query) });
  return { apps, vitals: query.app === undefined ? await VITALS_TABLE.read(traffic.vitalsFolder, query) : [] };
}

/** Resolves with the names of the nodes that did not answer. */
async function askAll(
  agent: Agent,
  {
    path,
    query,
    signal,
  }: { readonly path: string; readonly query: TrafficQuery | LogSearch; readonly signal: AbortSignal },
  read: (reply: IncomingMessage, address: string) => Promise<void>,
): Promise<string[]> {
  const { members, state } = agent.view.known;
  const options = { headers: { authorization: state.cluster?.secret ?? '' }, idleMs: PEER_MS, signal };
  const answered = new Set<string>();
  const ask = async (address: string): Promise<void> => {
    await read(await askPeer(address, path, { query: JSON.stringify(query) }, options), address);
    answered.add(address);
  };
  await Promise.all(agent.peers.living.map((address) => ask(address).catch(reportIfUnexpected)));
  return members.flatMap(({ address, hostname }) => (answered.has(address) ? [] : hostname)).sort();
}

export async function readTraffic(
  agent: Agent,
  { signal }: Pick<Stream, 'signal'>,
  query: TrafficQuery,
): Promise<Result<'traffic'>> {
  const sums = new Map<string, number[][]>();
  const nodes: Result<'traffic'>['nodes'] = [];
  const missingNodes = await askAll(agent, { path: '/traffic', query, signal }, async (reply, address) => {
    const { apps, vitals } = v.parse(OwnTraffic, await readJson(reply));
    nodes.push({ address, vitals });
    for (const { name, columns } of apps) {
      const old = sums.get(name);
      sums.set(
        name,
        columns.map((steps, column) => steps.map((value, step) => value + (old?.[column]?.[step] ?? 0))),
      );
    }
  });
  const apps = selectApps(agent, query.app).map(({ name, releases }) => {
    const [requests = [], failed = [], totalMs = []] = sums.get(name) ?? [];
    return {
      name,
      requests,
      failed,
      totalMs,
      releases: releases.map(({ version, createdAt }) => ({ version, createdAt })),
    };
  });
  return { apps, nodes, missingNodes };
}

export async function searchAllLogs(agent: Agent, stream: Stream, query: LogSearch): Promise<Result<'searchLogs'>> {
  await requireKnownApp(agent, query.app);
  const truncated: string[] = [];
  const allGaps: LogGap[] = [];
  const missingNodes = await askAll(agent, { path: '/search', query, signal: stream.signal }, async (reply) => {
    let count = 0;
    let bytes = 0;
    for await (const text of lines(reply, FOUND_BYTES)) {
      const { line, gaps = [] } = parseAnswer(text);
      allGaps.push(...gaps);
      if (line === undefined) continue;
      if (line.broughtBy === undefined) count += 1;
      bytes += text.length;
      if (count > query.lines || bytes > FOUND_BYTES) {
        truncated.push(line.time);
        return;
      }
      stream.send({ event: 'log', ...withAttempt(agent, query.app, line) });
      await stream.drained();
    }
  });
  return { missingNodes, truncatedAt: truncated.sort().at(-1), gaps: allGaps };
}
