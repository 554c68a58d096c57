import * as vscode from 'vscode';
import type { DeploySource } from '../../core/ports/apps';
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

/** By folder: the name of the plan that was saved to be edited. deis.jsonc holds no name. */
export const plannedNames = new Map<string, string>();

/** The newest first. */
export const lastDeploys = ({ context }: State): readonly LastDeploy[] =>
  context.workspaceState.get<LastDeploy[]>(KEY) ?? [];

const dockerfileOf = (source: DeploySource): string | undefined =>
  source.kind === 'docker' ? source.dockerfile : undefined;

const isOf = (source: DeploySource, { folder, dockerfile }: LastDeploy): boolean =>
  source.kind !== 'image' && folder === source.folder && dockerfile === dockerfileOf(source);

export const findLastDeploy = (services: State, source: DeploySource): LastDeploy | undefined =>
  lastDeploys(services).find((last) => isOf(source, last));

/** Replaces what is known of this Dockerfile or folder. Without `where`, its next deploy asks again. */
export async function rememberDeploy(
  services: State,
  source: DeploySource,
  where?: Pick<LastDeploy, 'clusterId' | 'app' | 'isReleased'>,
): Promise<void> {
  if (source.kind === 'image') return;
  const { kind, folder } = source;
  plannedNames.delete(folder);
  const dockerfile = dockerfileOf(source);
  const others = lastDeploys(services).filter((last) => !isOf(source, last));
  const all = where === undefined ? others : [{ kind, folder, dockerfile, ...where }, ...others];
  await services.context.workspaceState.update(KEY, all.slice(0, MAX_KEPT));
  showDeployTo(services);
}

/** Shows Deploy App Elsewhere once a folder is remembered. Until then, Deploy App asks the same questions. */
export function showDeployTo(services: State): void {
  if (lastDeploys(services).length > 0) void vscode.commands.executeCommand('setContext', 'deis.hasDeployed', true);
}
