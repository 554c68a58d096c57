import * as vscode from 'vscode';
import type { Services } from '../calls/services';

/** Where a folder was deployed. It is in the workspace's state, never in the folder. */
export interface LastDeploy {
  readonly kind: 'docker' | 'git';
  readonly folder: string;
  /** Absent: `Dockerfile`. Each file of a folder has its own app, as `Dockerfile.prod` and `Dockerfile.test` may. */
  readonly dockerfile?: string | undefined;
  readonly clusterId: string;
  readonly app: string;
  /** False: the deploy has failed or still runs, so the app need not exist. */
  readonly isReleased: boolean;
}

type State = Pick<Services, 'context'>;

const KEY = 'deploy.last';
const MAX_KEPT = 100;

/** The newest first. */
export const lastDeploys = ({ context }: State): readonly LastDeploy[] =>
  context.workspaceState.get<LastDeploy[]>(KEY) ?? [];

export async function rememberDeploy(services: State, deploy: LastDeploy): Promise<void> {
  const others = lastDeploys(services).filter(
    ({ folder, dockerfile }) => folder !== deploy.folder || dockerfile !== deploy.dockerfile,
  );
  await services.context.workspaceState.update(KEY, [deploy, ...others].slice(0, MAX_KEPT));
  showDeployTo(services);
}

/** Until a folder is remembered, Deploy App asks too, so menus need only that. */
export function showDeployTo(services: State): void {
  if (lastDeploys(services).length > 0) void vscode.commands.executeCommand('setContext', 'deis.hasDeployed', true);
}
