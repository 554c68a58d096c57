/** What a cluster keeps of a folder's plan, so that every computer and `git push` deploy the same. It has no configuration value. */

/** What the plan has decided for one app. */
export interface PlannedApp {
  /** Absent: an image is deployed. `place` is empty, or a subfolder with a slash at its end. */
  readonly build?:
    { place: string; dockerfile: string; stage?: string | undefined; port?: number | undefined } | undefined;
  /** `isDeclared`: a file of the project has the command. Otherwise the plan has chosen it. */
  readonly release?: { command: string; isDeclared: boolean } | undefined;
  /** By process type, for the workers that need longer than usual. */
  readonly stopSeconds: Record<string, number>;
  /** The names of the values into which the plan puts a host or an address. */
  readonly addresses: string[];
  /** A hash of what the files said when the user last decided, by keys such as `value/NAME` and `command/TYPE`. */
  readonly hashes: Record<string, string>;
}

export interface KeptPlan {
  /** The folder's own app, whose record has the plan. */
  readonly app: string;
  /** False: the app was released without a plan, so it is deployed from the folder's Dockerfile alone. */
  readonly isPlanned: boolean;
  readonly usesCompose: boolean;
  /** Whether each line was chosen, by its id. */
  readonly choices: Record<string, boolean>;
  /** Whether the cluster has each app, database and Redis of the plan, by the id of its line. */
  readonly parts: Record<string, boolean>;
  readonly apps: Record<string, PlannedApp>;
  /** Hashes of the notes that the user has been shown. */
  readonly shown: string[];
}

/** How long a worker may take to stop. */
export const STOP_SECONDS = { usual: 30, max: 600 } as const;

/** An app may have the name `constructor`. */
export const plannedApp = (plan: KeptPlan | undefined, app: string): PlannedApp | undefined =>
  plan !== undefined && Object.hasOwn(plan.apps, app) ? plan.apps[app] : undefined;
