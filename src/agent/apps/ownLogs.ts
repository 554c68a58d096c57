import { setMaxListeners } from 'node:events';
import * as v from 'valibot';
import { describeIncident } from '../../core/model/health';
import { openDocker } from '../docker/api';
import { describeProcess, LABEL, listContainers, logMessages, type ListedContainer } from '../docker/containers';
import { readCheckOutput } from '../health/checkSpec';
import { readListeners } from '../health/listeners';
import type { Incidents } from '../cluster/incidents';
import type { Incident, LogLine } from '../../protocol';
import { AppName } from '../../protocol/schemas';
import { SECOND, sleep } from '../system/timing';

const Time = v.pipe(v.string(), v.regex(/^[\d-]{10}T[\d:]{8}\.\d{9}Z$/));

export const logTime = (at: number): string => new Date(at).toISOString().replace('Z', '000000Z');

/** With `after`, new lines are followed. Else each container gives its last `lines`. */
export const LogQuery = v.object({
  app: AppName,
  /** Limits the logs to one container. */
  id: v.optional(v.string()),
  lines: v.optional(v.pipe(v.string(), v.digits())),
  after: v.optional(Time),
  /** Gives the output of the container's last health check instead, or the addresses on which it listens. */
  only: v.optional(v.picklist(['check', 'listeners'])),
});
export type LogQuery = v.InferOutput<typeof LogQuery>;

/** A message without a line is a heartbeat. */
type Send = (line?: LogLine) => Promise<void>;

async function sendContainer(
  container: ListedContainer,
  { lines = 'all', after, only }: LogQuery,
  signal: AbortSignal,
  send: Send,
): Promise<void> {
  const { type, number, version } = describeProcess(container);
  const process = container.Labels[LABEL.jobName] ?? `${type}.${number}`;
  if (only !== undefined) {
    for (const text of await (only === 'check' ? readCheckOutput : readListeners)(container.Id))
      await send({ time: logTime(Date.now()), process, version, text });
    return;
  }
  const range = after === undefined ? { tail: lines } : { follow: true, since: Math.floor(Date.parse(after) / SECOND) };
  const query = { stdout: true, stderr: true, timestamps: true, ...range };
  const stream = await openDocker(`/containers/${container.Id}/logs`, { query, idleMs: 0, signal });
  for await (const entry of logMessages(stream)) {
    const space = entry.indexOf(' ');
    const time = entry.slice(0, space);
    const text = entry.slice(space + 1).replace(/\r?\n$/, '');
    if (v.is(Time, time) && time > (after ?? '')) await send({ time, process, version, text });
  }
}

async function sendIncident({ id, type, number, version, kind, at, detail }: Incident, send: Send): Promise<void> {
  const output = kind === 'unhealthy' ? await readCheckOutput(id) : [];
  for (const text of [...output, `${describeIncident(kind)}: ${detail}`])
    await send({ time: logTime(at), process: `${type}.${number}`, version, text: `[deis] ${text}` });
}

/** Sends the logs of an app's containers on this node, including stopped ones. Swarm's own logs would wait for dead nodes. */
export async function sendOwnLogs(
  incidents: Incidents,
  query: LogQuery,
  signal: AbortSignal,
  send: Send,
): Promise<void> {
  setMaxListeners(0, signal);
  const seen = new Set<string>();
  for (;;) {
    const all = await listContainers([`${LABEL.app}=${query.app}`], { all: true });
    const added = all.filter(({ Id, State }) => State !== 'created' && !seen.has(Id) && Id.startsWith(query.id ?? ''));
    for (const { Id } of added) seen.add(Id);
    // Swarm may remove a container at any moment.
    const sent = Promise.allSettled(added.map((container) => sendContainer(container, query, signal, send)));
    for (const incident of query.only === undefined ? incidents.list : []) {
      const { app, id, kind, at } = incident;
      // A failed deploy asks for one container, and names its exit code itself.
      const isAsked = query.id === undefined ? app === query.app : id === query.id && kind !== 'crashed';
      if (!isAsked || logTime(at) <= (query.after ?? '') || seen.has(`${id} ${kind}`)) continue;
      seen.add(`${id} ${kind}`);
      await sendIncident(incident, send);
    }
    if (query.after === undefined) {
      await sent;
      return;
    }
    await send();
    await sleep(SECOND, signal);
  }
}
