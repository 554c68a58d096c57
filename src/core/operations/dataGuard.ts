/** The one check before every change that replaces or stops processes, because the files on their own disks go with them. */
import type { App } from '../model/cluster/apps';
import { LOOK_MS, unchecked, type AppWarning } from '../model/apps/checks';
import { lossOf, type DiskLoss, type ProcessChange } from '../model/cluster/diskLoss';
import { ClusterError } from '../model/errors';
import type { OperationContext } from '../model/cluster/requests';
import type { PlatformRun } from '../ports/platform';

/** A change to what the app has already replaces no process. */
async function endsProcesses(run: PlatformRun, { id, structure }: App, change: ProcessChange): Promise<boolean> {
  if (Object.values(structure).every((count) => count === 0)) return false;
  switch (change.kind) {
    case 'scale':
      return Object.entries(change.processes).some(([type, count]) => count < (structure[type] ?? 0));
    case 'values': {
      const config = await run.platform.apps.readConfig(run, id);
      return Object.entries(change.values).some(([name, value]) => value !== (config[name] ?? null));
    }
    case 'settings': {
      const { settings } = await run.platform.apps.readDetails(run, id);
      const wanted = { ...settings, ...change.settings };
      return wanted.memoryMb !== settings?.memoryMb || wanted.healthCheck !== settings?.healthCheck;
    }
    case 'deploy':
    case 'restart':
      return true;
  }
}

const explainFailedLook = (error: unknown): AppWarning =>
  ClusterError.is(error) && error.remedy === 'updateAgents'
    ? unchecked('its nodes have old agents, which Repair Cluster replaces')
    : unchecked('the cluster did not answer');

/** What the change would erase. Undefined: the nodes have looked and found nothing, or the platform has no checks. */
export async function findDiskLoss(
  run: PlatformRun,
  name: string,
  change: ProcessChange,
): Promise<DiskLoss | undefined> {
  const { apps, checks } = run.platform;
  if (checks === undefined) return undefined;
  const limit = run.provider.clock.deadline(LOOK_MS, run.signal);
  const limited = { ...run, signal: limit.signal };
  let app: App | undefined;
  try {
    app = (await apps.list(limited)).find(({ id }) => id === name);
    if (app === undefined || !(await endsProcesses(limited, app, change))) return undefined;
    return lossOf(name, change.kind, await checks.look(limited, name, 'beforeDeploy'));
  } catch (error) {
    run.signal.throwIfAborted();
    return lossOf(name, change.kind, [...(app?.warnings ?? []), explainFailedLook(error)]);
  } finally {
    limit.dispose();
  }
}

/** Call it right before each such change, so that a copy lacks as little as possible. Rejects as a cancel if the user declines. */
export async function guardData(
  run: PlatformRun,
  app: string,
  { mayErase }: Pick<OperationContext, 'mayErase'>,
  change: ProcessChange = { kind: 'restart' },
): Promise<void> {
  if (mayErase === undefined) return;
  const loss = await findDiskLoss(run, app, change);
  if (loss !== undefined && !(await mayErase(loss))) throw new DOMException('The change was cancelled.', 'AbortError');
  run.signal.throwIfAborted();
}
