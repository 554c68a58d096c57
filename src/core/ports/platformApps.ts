import type { AppRules } from '../model/appRules';
import type { App, AppDetails, ConfigChanges } from '../model/apps';
import type { ErrorCode } from '../model/errors';
import type { ClusterSnapshot } from '../model/snapshot';
import type { ShellChannel } from './nodeConnection';
import type { Run } from './step';

/** The apps of a cluster. Calls reject with `notFound` for an unknown app, and with `loginRejected` if a login is missing. */
export interface PlatformApps {
  /** What users may type. */
  readonly rules: AppRules;
  /** The codes with which the platform itself turns a change down. */
  readonly refusals: readonly ErrorCode[];

  list(run: Run): Promise<App[]>;
  readDetails(run: Run, app: string): Promise<AppDetails>;
  /** The process types that can be scaled. None: the app was never deployed. */
  readProcessTypes(run: Run, app: string): Promise<readonly string[]>;
  /** The values may be secrets. */
  readConfig(run: Run, app: string): Promise<Readonly<Record<string, string>>>;
  readLogs(run: Run, app: string, lines: number): Promise<string>;
  /** Begins with the last `lines`. */
  followLogs(app: string, lines: number): LogFollower;
  /** Repeats a read while the platform starts. Absent: it is ready whenever its nodes are. */
  whenReady?<T>(run: Run, read: () => Promise<T>): Promise<T>;

  /** Without a name, the platform chooses one. */
  create(name: string | undefined): AppChange<App>;
  destroy(app: string): AppChange;
  /** Other process types keep their number. */
  scale(app: string, processes: App['structure']): AppChange;
  /** Makes a new release, or keeps the earlier configuration. Resolves with what is still wrong with the new one. */
  setConfig(app: string, values: ConfigChanges): AppChange<string | undefined>;
  addDomain(app: string, domain: string): AppChange;
  removeDomain(app: string, domain: string): AppChange;
  /** Makes a new release with the image and the configuration of an earlier one. */
  rollBack(app: string, version: number): AppChange;

  /** Runs a command in a new container of the app. */
  run(run: Run, command: AppCommand): Promise<CommandOutput>;
}

/** Called again after a transient error: it must not repeat what it has done. `signal` is the user's own cancel. */
export type AppChange<T = void> = (
  run: Run,
  request: { readonly title: string; readonly signal: AbortSignal },
) => Promise<T>;

/** Writes the lines that it has not written yet, perhaps none, for as long as it can. Then it is called again. */
export type LogFollower = (run: Run, write: (lines: readonly string[]) => void) => Promise<void>;

export interface AppCommand {
  readonly app: string;
  readonly command: string;
  /** With it, the output goes only there, and the command can ask questions. */
  readonly terminal: CommandTerminal | undefined;
  /** What ran where when the cluster was last seen. */
  readonly units: ClusterSnapshot['units'];
}

export interface CommandOutput {
  readonly exitCode: number;
  /** stdout and stderr. */
  readonly output: string;
}

/** Shows a command while it runs, and sends it what the user types. */
export interface CommandTerminal {
  readonly size: { readonly columns: number; readonly rows: number };
  attach(shell: ShellChannel): void;
}
