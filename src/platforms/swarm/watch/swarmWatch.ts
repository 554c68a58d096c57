import { isFailingNow } from '../../../core/model/cluster/apps';
import * as v from 'valibot';
import { withoutDismissed } from '../../../core/model/apps/checks';
import type { UnitReading, UnitWatch } from '../../../core/ports/units';
import { UNITS, type App, type NodeStatus, type Part } from '../../../protocol';
import { recentEnds } from '../../../protocol/recentEnds';
import { callAgent, failedWith, readStatus, readStatusInQuorum } from '../client';
import { DatabaseSeen } from '../database/describeDatabase';
import { describeUnits } from './describeUnits';
import { readUpkeep, NOTHING_SEEN, swarmSeen, toStored, type Report, type SwarmSeen } from './swarmSeen';
import { toProcessId } from './unitNames';

/** Without quorum, Docker answers only 25 to 38 s after a boot. */
const BOOT_MS = 45_000;

export const swarmWatch: UnitWatch<SwarmSeen> = {
  schema: swarmSeen,
  toStored,
  readCluster,
  readNode,
  describe: describeUnits,
};

/** Two calls, however many apps there are. */
async function readCluster(reading: UnitReading<SwarmSeen>): Promise<void> {
  const { connection, signal } = reading;
  const [{ members }, { apps, alerts, production }] = await Promise.all([
    readStatusInQuorum(connection, signal),
    callAgent(connection, 'apps', {}, signal),
  ]);
  const machines = members.filter(({ answers }) => answers).map(({ id, address }) => ({ id, primaryIp: address }));
  reading.update((seen = NOTHING_SEEN, { at }) => {
    const wanted = apps.flatMap(({ name, processes, incidents = [] }) =>
      processes.map((process) => ({
        id: toProcessId(name, process),
        isDown: process.state === 'down',
        hasCrashed: recentEnds(incidents, name, process.type, at).length > 0,
      })),
    );
    return { ...seen, machines, wanted, alerts, production, apps: summarizeApps(apps) };
  });
}

function summarizeApps(apps: readonly App[]): SwarmSeen['apps'] {
  const failingApps = apps.filter(isFailingNow).map(({ name }) => name);
  const recoveredApps = apps.flatMap((app) => (app.requestFailures && !isFailingNow(app) ? app.name : []));
  const appWarnings = apps.flatMap(({ name, warnings }) =>
    withoutDismissed(warnings).map((warning) => ({ app: name, ...warning })),
  );
  return {
    ...(failingApps.length > 0 && { failingApps }),
    ...(recoveredApps.length > 0 && { recoveredApps }),
    ...(appWarnings.length > 0 && { appWarnings }),
  };
}

async function readNode(reading: UnitReading<SwarmSeen>): Promise<void> {
  const { instanceId } = reading.node;
  const status = await readStatus(reading.connection, reading.signal).catch((error: unknown) => {
    if (failedWith(error, 'agentDown')) return undefined;
    reading.update((seen = NOTHING_SEEN) => {
      const last = seen.reports[instanceId];
      return last === undefined
        ? seen
        : { ...seen, reports: { ...seen.reports, [instanceId]: { ...last, isOld: true } } };
    });
    throw error;
  });
  const upkeep = status && (await readUpkeep(status));
  reading.update((seen = NOTHING_SEEN, { on, away }) => {
    const reports = Object.entries(seen.reports).map(([id, report]): [string, Report] => [
      id,
      away.includes(report.machineId ?? '') ? { ...report, isOld: true } : report,
    ]);
    const own = { ...toReport(status, seen.reports[instanceId], on), upkeep };
    return { ...seen, reports: { ...Object.fromEntries(reports), [instanceId]: own } };
  });
}

function toReport(status: NodeStatus | undefined, before: Report | undefined, now: number): Report {
  const down =
    status === undefined
      ? [UNITS.agent]
      : Object.entries(UNITS).flatMap(([part, unit]) => (status.parts[part as Part] ? [] : unit));
  const downSince = down.length === 0 ? undefined : ((before?.isOld === false ? before.downSince : undefined) ?? now);
  return {
    machineId: status?.nodeId ?? before?.machineId,
    isOld: false,
    hasAgent: status !== undefined,
    down,
    downSince,
    isLongDown: now - (downSince ?? now) >= BOOT_MS,
    processes:
      status?.containers.map((container) => ({
        id: toProcessId(container.app, container),
        state: container.state,
        isFailing: container.health === 'failing' && container.state !== 'stopping',
      })) ??
      before?.processes ??
      [],
    database:
      status === undefined ? before?.database : (status.database ?? status.backups) && v.parse(DatabaseSeen, status),
    redis: status === undefined ? before?.redis : status.redis,
    missingImages: status?.missingImages ?? 0,
    unreadableRecords: status?.unreadableRecords,
  };
}
