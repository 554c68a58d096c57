import * as v from 'valibot';
import { runningScale } from '../../../core/model/apps/modes';
import type { Container } from '../../../protocol';
import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { Labels, readDocker, removeFromDocker, callDocker, Version } from '../../docker/api';
import { LABEL, NANOSECONDS } from '../../docker/containers';
import { AgentError } from '../../errors';
import { withDatabase } from '../variables/databaseVariables';
import { mountedFolder } from './folderMount';
import { serviceSpec, type ServiceTarget } from './serviceSpec';

const Service = v.pipe(
  v.object({
    ID: v.string(),
    Version,
    Spec: v.object({
      Name: v.string(),
      Labels,
      Mode: v.object({ Replicated: v.object({ Replicas: v.number() }) }),
      TaskTemplate: v.object({ RestartPolicy: v.optional(v.object({ Delay: v.optional(v.number(), 0) }), {}) }),
    }),
  }),
  v.transform(({ ID, Version: { Index }, Spec }) => ({
    id: ID,
    index: Index,
    name: Spec.Name,
    app: Spec.Labels[LABEL.app] ?? '',
    generation: Spec.Labels[LABEL.generation],
    count: Spec.Mode.Replicated.Replicas,
    restartSeconds: Spec.TaskTemplate.RestartPolicy.Delay / NANOSECONDS,
    writtenAt: Number(Spec.Labels[LABEL.writtenAt] ?? 0),
  })),
);
export type Service = v.InferOutput<typeof Service>;

const Task = v.pipe(
  v.object({
    ID: v.string(),
    ServiceID: v.string(),
    NodeID: v.optional(v.string()),
    Slot: v.optional(v.number(), 0),
    DesiredState: v.string(),
    Spec: v.object({ ContainerSpec: v.optional(v.object({ Labels }), {}) }),
    Status: v.object({
      State: v.string(),
      Err: v.optional(v.string(), ''),
      ContainerStatus: v.optional(
        v.object({ ContainerID: v.optional(v.string(), ''), ExitCode: v.optional(v.number(), 0) }),
        {},
      ),
    }),
  }),
  v.transform(({ ID, ServiceID, NodeID, Slot, DesiredState, Spec, Status }) => ({
    id: ID,
    serviceId: ServiceID,
    nodeId: NodeID,
    /** A task that replaces another has the same slot. */
    slot: Slot,
    type: Spec.ContainerSpec.Labels[LABEL.type],
    generation: Spec.ContainerSpec.Labels[LABEL.generation],
    isWanted: DesiredState === 'running' || DesiredState === 'ready',
    /** `running` means healthy. */
    state: Status.State,
    error: Status.Err,
    containerId: Status.ContainerStatus.ContainerID.slice(0, 12),
    exitCode: Status.ContainerStatus.ExitCode,
  })),
);
export type Task = v.InferOutput<typeof Task>;

/** Lists the services of one app, or of all apps. */
export const listServices = (app?: string): Promise<Service[]> =>
  readDocker(v.array(Service), '/services', {
    filters: { label: [app === undefined ? LABEL.app : `${LABEL.app}=${app}`] },
  });

export const listTasks = (filters: Record<string, readonly string[]>): Promise<Task[]> =>
  readDocker(v.array(Task), '/tasks', { filters });

export const removeService = ({ id }: Service): Promise<void> => removeFromDocker(`/services/${id}`);

/** The services that a record asks for. A type without processes has none. */
export function serviceTargets(record: AppRecord): ServiceTarget[] {
  const { name: app, releases, scale, restarts, folder, pause, modes } = record;
  const [release] = releases;
  if (release === undefined) return [];
  const restarted = new Map(Object.entries(restarts));
  return Object.entries(runningScale(scale, modes))
    .filter(([, count]) => count > 0)
    .map(([type, count]) => ({
      // No app has an underscore in its name.
      name: `${app}_${type}`,
      app,
      type,
      count,
      version: release.version,
      ...(folder && { folder: mountedFolder({ folder, pause }) }),
      generation: `${release.id}-${restarted.get(type) ?? 0}`,
      choices: record,
    }));
}

/** Only a change that has failed leaves a process of a later version or a later restart than the record has. */
export function isRejected({ releases: [release], restarts, change }: AppRecord, process: Container): boolean {
  if (change !== undefined) return false;
  const restart = Number(process.generation?.split('-').at(-1) ?? 0);
  const current = new Map(Object.entries(restarts)).get(process.type) ?? 0;
  return process.version === release?.version ? restart > current : process.version > (release?.version ?? 0);
}

/** Whether a process runs beside a successor that `target` asks for, and that does not run yet. A write would stop that process at once. */
async function awaitsSuccessor(target: ServiceTarget): Promise<boolean> {
  const wanted = (await listTasks({ service: [target.name] })).filter(({ isWanted }) => isWanted);
  const served = new Set(wanted.filter(({ state }) => state === 'running').map(({ slot }) => slot));
  return wanted.some(
    ({ slot, state, generation }) => generation === target.generation && state !== 'running' && served.has(slot),
  );
}

/** Refuses a new count that `applyService` would leave out. @throws AgentError failed */
export async function checkScalable(app: AppRecord, counts: Readonly<Record<string, number>>): Promise<void> {
  const changed = serviceTargets(app).filter(({ type, count }) => ![0, count].includes(counts[type] ?? count));
  for (const target of changed)
    if ((await listServices(app.name)).some(({ name }) => name === target.name) && (await awaitsSuccessor(target)))
      throw new AgentError(
        'failed',
        `The ${target.type} processes are being replaced, and those of v${target.version} have not started yet. Scaling would stop the ones that still run, so nothing was changed. Try again in a minute. If the new ones keep failing, look at the app's log, and deploy a release that starts.`,
      );
}

/**
 * Writes nothing while a process awaits its successor, so the rollout or the leader has to repeat the write. Fails with a conflict if the
 * service has changed since `service` was read.
 */
export async function applyService(
  target: ServiceTarget,
  data: ReleaseData,
  service: Service | undefined,
): Promise<void> {
  const { config, build } = withDatabase(target.choices, data);
  if (build === undefined) return;
  if (service !== undefined && target.stopsOne !== true && (await awaitsSuccessor(target))) return;
  const json = serviceSpec(target, config, build);
  if (service === undefined) await callDocker('/services/create', { json });
  else await callDocker(`/services/${service.id}/update`, { query: { version: service.index }, json });
}

/** Creates and updates the services that `app` asks for. */
export async function applyServices(app: AppRecord, data: ReleaseData): Promise<void> {
  const services = await listServices(app.name);
  for (const target of serviceTargets(app)) {
    const service = services.find(({ name }) => name === target.name);
    await applyService(target, data, service);
  }
}

/** Stops one process that `target` does not ask for. Swarm starts its successor when it has ended, unless one is starting already. */
export async function stopOneProcess(target: ServiceTarget, data: ReleaseData): Promise<void> {
  const service = (await listServices(target.app)).find(({ name }) => name === target.name);
  await applyService({ ...target, stopsOne: true }, data, service);
}

/** Removes the services of `app` that are not `wanted`. */
export async function removeServices(app: string, wanted: readonly ServiceTarget[] = []): Promise<void> {
  for (const service of await listServices(app))
    if (!wanted.some(({ name }) => name === service.name)) await removeService(service);
}
