import { setMaxListeners } from 'node:events';
import * as v from 'valibot';
import type { Agent } from '../agent';
import { askPeer } from '../../cluster/peers';
import { noSuchApp } from '../../cluster/appRecord';
import type { Stream } from '../../stream';
import { LogLine, type Input } from '../../../protocol';
import { jsonLines } from '../../system/lines';
import { SECOND, sleep } from '../../system/timing';
import { type LogQuery } from './ownLogs';
import { lastByTime, logTime, markFailedAttempt } from '../../../core/parse/appLog';
import { reportIfUnexpected } from '../../system/unexpected';

async function* nodeLines(
  { view }: Agent,
  address: string,
  query: LogQuery,
  signal?: AbortSignal,
): AsyncGenerator<LogLine> {
  const headers = { authorization: view.known.state.cluster?.secret ?? '' };
  const search = Object.fromEntries(
    Object.entries(query).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])),
  );
  const reply = await askPeer(address, '/logs', search, { headers, waitsForReader: true, ...(signal && { signal }) });
  for await (const value of jsonLines(reply)) yield v.parse(LogLine, value);
}

/** Collects the logs from all reachable nodes. */
export async function readLastLines(
  agent: Agent,
  query: LogQuery,
  count: number,
  onSilent?: (address: string) => void,
): Promise<LogLine[]> {
  let lines: LogLine[] = [];
  const read = async (address: string): Promise<void> => {
    for await (const line of nodeLines(agent, address, { ...query, lines: `${count}` }))
      if (lines.push(line) > 2 * count) lines = lastByTime(lines, count);
  };
  await Promise.all(
    agent.peers.living.map((address) =>
      read(address).catch((error: unknown) => {
        reportIfUnexpected(error);
        onSilent?.(address);
      }),
    ),
  );
  return lastByTime(lines, count).map((line) => withAttempt(agent, query.app, line));
}

export const withAttempt = <Line extends LogLine>({ view }: Agent, app: string, line: Line): Line =>
  markFailedAttempt(line, view.known.state.apps.find(({ name }) => name === app)?.releases);

const isKnown = ({ view }: Agent, app: string): boolean => view.known.state.apps.some(({ name }) => name === app);

/** It needs no quorum if this node has seen the app. */
export async function requireKnownApp(agent: Agent, app: string): Promise<void> {
  if (!isKnown(agent, app)) await agent.view.refresh();
  if (!isKnown(agent, app)) throw noSuchApp(app);
}

export async function sendLogs(agent: Agent, stream: Stream, { app, lines, follow }: Input<'logs'>): Promise<void> {
  await requireKnownApp(agent, app);
  const send = (line: LogLine): Promise<void> => {
    stream.send({ event: 'log', ...line });
    return stream.drained();
  };

  const start = logTime(Date.now());
  const warn = (address: string): void =>
    stream.send({ event: 'warning', text: `The logs of the node ${address} are missing: it did not answer.` });
  // The advice after a deploy reads the last lines, and must get only the app's own.
  const query: LogQuery = follow ? { app, router: 'true' } : { app };
  // Following begins at `start`, so later lines would come twice.
  for (const line of await readLastLines(agent, query, lines, warn))
    if (!follow || line.time <= start) await send(line);
  if (follow) await followLines(agent, query, start, stream.signal, send);
}

/** Passes on the lines after `start` from all nodes, until `signal` aborts or the app is destroyed. */
export async function followLines(
  agent: Agent,
  query: LogQuery,
  start: string,
  signal: AbortSignal,
  send: (line: LogLine) => Promise<void>,
): Promise<void> {
  setMaxListeners(0, signal);
  const newest = new Map<string, string>();
  const followed = new Set<string>();
  const followNode = async (address: string): Promise<void> => {
    for await (const line of nodeLines(agent, address, { ...query, after: newest.get(address) ?? start }, signal)) {
      if (line.time > (newest.get(address) ?? '')) newest.set(address, line.time);
      await send(line);
    }
  };
  // When a node returns or joins, following resumes after the last line received from it.
  while (isKnown(agent, query.app)) {
    for (const address of agent.peers.living.filter((living) => !followed.has(living))) {
      followed.add(address);
      void followNode(address)
        .catch(reportIfUnexpected)
        .finally(() => followed.delete(address));
    }
    await sleep(SECOND, signal);
  }
}
