import type { DeploySource } from '../../core/ports/apps';
import type { Services } from '../calls/services';

/** A deploy that has started and not ended. It is kept in the workspace's state, where the next window finds it. */
export interface UnfinishedDeploy {
  readonly clusterId: string;
  readonly app: string;
  readonly source: DeploySource;
  /** `source` is the folder of a plan. */
  readonly isPlanned?: true;
}

const KEY = 'deploy.unfinished';
const running = new Set<UnfinishedDeploy>();

/** Records the deploy until `work` has succeeded, failed or been cancelled by the user. */
export async function recordingDeploy<T>(
  { context, operator }: Services,
  deploy: UnfinishedDeploy,
  work: () => Promise<T>,
): Promise<T> {
  const save = (): Thenable<void> => context.workspaceState.update(KEY, [...running].map(withoutLogin));
  running.add(deploy);
  try {
    await save();
    return await work();
  } finally {
    running.delete(deploy);
    // A window that closes cancels its deploys, and their records must stay.
    if (!operator.isDisposed) await save();
  }
}

function withoutLogin(deploy: UnfinishedDeploy): UnfinishedDeploy {
  if (deploy.source.kind !== 'image') return deploy;
  const source = { ...deploy.source };
  delete source.login;
  return { ...deploy, source };
}

/** Returns the deploys that the previous window left unfinished, and forgets them. Call it during activation. */
export function takeInterruptedDeploys({ context }: Services): readonly UnfinishedDeploy[] {
  const deploys = context.workspaceState.get<UnfinishedDeploy[]>(KEY) ?? [];
  if (deploys.length > 0) void context.workspaceState.update(KEY, undefined);
  return deploys;
}
