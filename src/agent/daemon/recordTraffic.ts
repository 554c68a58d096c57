/** The loops that fill the `TrafficStore`. */

import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { MB } from '../../core/model/measures';
import { messageOf } from '../../core/model/errors';
import type { Agent } from '../apps/agent';
import { readDisk } from '../system/files';
import { log, MINUTE, repeat, SECOND, sleep } from '../system/timing';
import { VITALS, COUNT_DELAY_MS, SLOW_PROCESS } from '../../core/model/apps/traffic';
import { parseMeminfo } from '../../core/parse/proc';
import { incidentLines } from '../apps/logs/ownLogs';
import { routeOf } from '../checks/failingPaths';
import { addCounts, type RequestCounts, parseRouterLine, ROUTER_LOG } from '../router/counting';
import { LogCollector } from '../traffic/logCollector';
import { LossWatch } from '../traffic/lossWatch';
import { VITALS_TABLE } from '../traffic/minuteTable';
import { reportIfUnexpected } from '../system/unexpected';

async function readVitals(): Promise<number[]> {
  const { totalMb, availableMb, swapUsedMb, swapTotalMb } = parseMeminfo(readFileSync('/proc/meminfo', 'utf8'));
  const { freeBytes, totalBytes } = await readDisk('/');
  const values = {
    memoryUsedMb: totalMb - availableMb,
    memoryTotalMb: totalMb,
    swapUsedMb,
    swapTotalMb,
    diskUsedMb: Math.round((totalBytes - freeBytes) / MB),
    diskTotalMb: Math.round(totalBytes / MB),
    load: loadavg()[0] ?? 0,
  };
  return VITALS.map((name) => values[name]);
}

/** Returns a function that stores the requests since its last call. */
function countRequests({ router, traffic }: Agent): () => Promise<void> {
  const pending = new Map<string, RequestCounts>();
  const add = (app: string, counts: RequestCounts): void => {
    const before = pending.get(app);
    pending.set(app, before === undefined ? counts : addCounts(before, counts));
  };
  router.onCounts = add;

  let problem = '';
  const socket = createSocket({ type: 'udp4', recvBufferSize: MB }, (message) => {
    const {
      app = '',
      processId = '',
      counts,
      failure,
      failed,
      slow,
    } = parseRouterLine(message.toString('latin1')) ?? {};
    if (counts !== undefined) add(app, counts);
    const version = router.versionOf(processId);
    try {
      if (failed !== undefined && version !== undefined)
        traffic.find(app)?.failed.add({ ...failed, processId, version });
      if (slow !== undefined) traffic.find(app)?.slow.add(routeOf(slow.request), slow.ms);
      if (failure !== undefined) traffic.addRouterLine(app, failure, version);
      else if (slow !== undefined) traffic.addRouterLine(app, slow.text, version, SLOW_PROCESS);
    } catch (error) {
      if (problem !== messageOf(error)) log(`router's log: ${messageOf(error)}`);
      problem = messageOf(error);
    }
  });
  socket.on('error', (error) => log(`router's log: ${messageOf(error)}`)).bind(ROUTER_LOG);

  return () =>
    router.readCounters().finally(() => {
      for (const [app, counts] of pending) {
        pending.delete(app);
        traffic.addCounts(app, counts);
      }
    });
}

export function recordTraffic(agent: Agent): void {
  const { view, traffic, incidents, containers, peers } = agent;
  const storeCounts = countRequests(agent);
  repeat('requests', COUNT_DELAY_MS, storeCounts);
  repeat('vitals', 30 * SECOND, async () => VITALS_TABLE.add(traffic.vitalsFolder, Date.now(), await readVitals()));

  const collector = new LogCollector(traffic);
  repeat('kept logs', 15 * SECOND, () => collector.run(), containers.hints);
  repeat('log positions', 15 * SECOND, () => collector.savePositions());
  incidents.onNew = (incident) =>
    void incidentLines(incident)
      .then((lines) => traffic.find(incident.app)?.log.append(lines))
      .catch((error: unknown) => log(`kept logs: ${messageOf(error)}`));

  const losses = new LossWatch(view, traffic);
  repeat('lost logs', 15 * SECOND, () => Promise.resolve().then(() => losses.run()));
  repeat('logs of destroyed apps', 5 * SECOND, () => traffic.removeDestroyed());
  // Without the time of most nodes nothing expires, because this node's clock may be wrong.
  repeat('expired logs', 10 * MINUTE, () => traffic.removeExpired(peers.time ?? 0));

  process.once('SIGTERM', () => {
    const saved = Promise.all([storeCounts(), collector.savePositions()].map((work) => work.catch(reportIfUnexpected)));
    void Promise.race([saved, sleep(SECOND / 2)])
      .then(() => losses.stop())
      .finally(() => process.exit());
  });
}
