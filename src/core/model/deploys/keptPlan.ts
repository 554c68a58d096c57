/** What a cluster keeps of a folder's plan, so that every computer and `git push` deploy the same. It has no configuration value. */

import { describeOrigin, type Origin } from './origin';

/** What the plan has decided for one app. */
export interface PlannedApp {
  /** Absent: an image is deployed. The origin of the release that runs comes before it. */
  readonly build?: (Origin & { readonly port?: number | undefined }) | undefined;
  /** `isDeclared`: a file of the project has the command. Otherwise the plan has chosen it. */
  readonly release?: { command: string; isDeclared: boolean } | undefined;
  /** It has SQL files or a command for an empty database. */
  readonly hasInit?: boolean | undefined;
  /** The command of a worker that no file of the project declares. */
  readonly guessedWorker?: string | undefined;
  /** By process type, for the workers that need longer than usual. */
  readonly stopSeconds: Record<string, number>;
  /** The names of the variables into which the plan puts a host or an address. */
  readonly addresses: string[];
}

/** `storedPlan.ts` has the form in which it is stored. */
export interface KeptPlan {
  /** It comes from a deis.jsonc. Otherwise it was guessed. */
  readonly isFromFile: boolean;
  /** It was guessed from a Compose file. */
  readonly usesCompose: boolean;
  /** The folder's own app, whose record has the plan. */
  readonly app: string;
  /** The subfolders or services that were chosen as the folder's own app and its API. */
  readonly folders?: readonly string[] | undefined;
  /** It includes the apps that the files no longer have, as long as they exist. */
  readonly apps: Record<string, PlannedApp>;
  /** The dropped apps that were named. */
  readonly shown: string[];
}

/** An app may have the name `constructor`. */
export const plannedApp = (plan: Pick<KeptPlan, 'apps'> | undefined, app: string): PlannedApp | undefined =>
  plan !== undefined && Object.hasOwn(plan.apps, app) ? plan.apps[app] : undefined;

/** What an app of a plan is built from. The release that runs may differ from the plan, for example after a rollback. */
export function currentBuild(planned: PlannedApp | undefined, running: Origin | undefined): PlannedApp['build'] {
  if (running === undefined) return planned?.build;
  const isSameFile = describeOrigin(planned?.build) === describeOrigin(running);
  return { ...running, port: isSameFile ? planned?.build?.port : undefined };
}

/** The Dockerfile that the user has chosen for the plan's own app. Version 0.5.0 did not note that choice. */
export function chosenDockerfile({ usesCompose }: KeptPlan, build: Origin | undefined): string | undefined {
  const { isChosen = !usesCompose && build?.place === '' && build.dockerfile !== 'Dockerfile' } = build ?? {};
  return isChosen ? build?.dockerfile : undefined;
}
