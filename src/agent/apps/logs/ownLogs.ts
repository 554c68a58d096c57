import { setMaxListeners } from 'node:events';
import * as v from 'valibot';
import { describeIncident } from '../../../core/model/apps/health';
import { hasLog, LABEL, listContainers, type ListedContainer } from '../../docker/containers';
import { readCheckOutput } from '../../health/checkSpec';
import { readListeners } from '../../health/listeners';
import type { Incidents } from '../../cluster/incidents';
import type { Incident, LogLine } from '../../../protocol';
import { AppName } from '../../../protocol/schemas';
import { SECOND, sleep } from '../../system/timing';
import type { Agent } from '../agent';
import { logTime } from '../../../core/parse/appLog';
import { LOG_TIME, logSourceOf, readContainerLog, UnreadableLogError } from '../../docker/containerLog';
import { reportIfUnexpected } from '../../system/unexpected';
import { belongsTo } from '../../traffic/belongsTo';

const Time = v.pipe(v.string(), v.regex(LOG_TIME));

/** With `after`, new lines are followed. Else each container gives its last `lines`. */
export const LogQuery = v.object({
  app: AppName,
  /** Limits the logs to one container. */
  id: v.optional(v.string()),
  lines: v.optional(v.pipe(v.string(), v.digits())),
  after: v.optional(Time),
  /** Adds the router's last lines about failed requests. */
  router: v.optional(v.literal('true')),
  /** Gives the output of the container's last health check instead, or the addresses on which it listens. */
  only: v.optional(v.picklist(['check', 'listeners'])),
});
export type LogQuery = v.InferOutput<typeof LogQuery>;

/** A message without a line is a heartbeat. */
type Send = (line?: LogLine) => Promise<void>;

async function sendContainer(
  container: ListedContainer,
  query: LogQuery,
  signal: AbortSignal,
  send: Send,
): Promise<void> {
  if (query.only !== undefined) {
    for (const text of await (query.only === 'check' ? readCheckOutput : readListeners)(container.Id))
      await send({ time: logTime(Date.now()), ...logSourceOf(container), text });
    return;
  }
  try {
    for await (const lines of readContainerLog(container, query, signal)) for (const line of lines) await send(line);
  } catch (error) {
    if (!(error instanceof UnreadableLogError)) throw error;
    await send({ time: logTime(Date.now()), ...logSourceOf(container), text: `[deis] ${error.message}` });
  }
}

export async function incidentLines({ id, type, number, version, kind, at, detail }: Incident): Promise<LogLine[]> {
  const output = kind === 'unhealthy' ? await readCheckOutput(id) : [];
  const source = { time: logTime(at), process: `${type}.${number}`, version };
  return [...output, `${describeIncident(kind)}: ${detail}`].map((text) => ({ ...source, text: `[deis] ${text}` }));
}

function selectIncidents({ list }: Incidents, query: LogQuery, appCreatedAt = 0): Incident[] {
  // A failed deploy asks for one container, and names its exit code itself.
  const isAsked = ({ app, id, kind, at }: Incident) =>
    query.id === undefined ? app === query.app && at >= appCreatedAt : id === query.id && kind !== 'crashed';
  return query.only === undefined ? list.filter((each) => isAsked(each) && logTime(each.at) > (query.after ?? '')) : [];
}

/** Sends the logs of an app's containers on this node, including stopped ones. Swarm's own logs would wait for dead nodes. */
export async function sendOwnLogs(
  { incidents, traffic }: Agent,
  query: LogQuery,
  signal: AbortSignal,
  send: Send,
): Promise<void> {
  setMaxListeners(0, signal);
  const seen = new Set<string>();
  let notes: readonly LogLine[] = [];
  for (;;) {
    const all = await listContainers([`${LABEL.app}=${query.app}`], { all: true });
    const { record, routerLines = [], checkLines = [] } = traffic.find(query.app) ?? {};
    const added = all
      .filter(hasLog)
      .filter(({ Id }) => !seen.has(Id) && Id.startsWith(query.id ?? ''))
      .filter((container) => query.id !== undefined || (record !== undefined && belongsTo(record, container)));
    for (const { Id } of added) seen.add(Id);
    // Swarm may remove a container at any moment.
    const sent = Promise.all(
      added.map((container) => sendContainer(container, query, signal, send).catch(reportIfUnexpected)),
    );
    for (const incident of selectIncidents(incidents, query, record?.createdAt)) {
      if (seen.has(`${incident.id} ${incident.kind}`)) continue;
      seen.add(`${incident.id} ${incident.kind}`);
      for (const line of await incidentLines(incident)) await send(line);
    }
    const before = notes;
    notes = [...(query.router === undefined ? [] : routerLines), ...(query.id === undefined ? checkLines : [])];
    for (const line of notes.filter((each) => !before.includes(each) && each.time > (query.after ?? '')))
      await send(line);
    if (query.after === undefined) {
      await sent;
      return;
    }
    await send();
    await sleep(SECOND, signal);
  }
}
