/** The error of a deploy, and of any other change whose release fails. API callers read its fields, so they keep their names. */
import { ClusterError, isCancelled, type ErrorFacts } from '../errors';

/** What a button can do before it deploys again. */
export type Fix =
  | { readonly kind: 'addDatabase' | 'addRedis' | 'pushSchema' }
  /** Each name with the value to suggest, which may be empty. */
  | { readonly kind: 'setValues'; readonly values: Readonly<Record<string, string>> }
  | { readonly kind: 'addReleaseCommand' | 'runAsWorker'; readonly command: string };

/** `Diagnosis` in `core/deploy/diagnosis` describes it. */
interface FoundCause {
  readonly cause: string;
  readonly nextStep: string;
  readonly advice?: string;
  readonly fix?: Fix;
}

export interface WindowsScripts {
  readonly folder: string;
  readonly names: readonly string[];
}

export interface DockerfileProblem {
  readonly line: number;
  readonly message: string;
}

type Details = Partial<Omit<DeployFailure, keyof ClusterError | 'isDeployFailure'>>;

export class DeployFailure extends ClusterError {
  /** `instanceof` can't tell: the UI and the engine are two bundles, each with its own copy of this class. */
  readonly isDeployFailure = true;
  /** Undefined: the cluster or the connection has failed, and not the app. */
  readonly step: 'build' | 'releaseCommand' | 'start' | undefined;
  /** The agent's own code for it. */
  readonly reason: string | undefined;
  /** The end of that step's output. */
  readonly lines: readonly string[] | undefined;
  /** The Dockerfile whose build has failed, with the name of its folder. */
  readonly dockerfile: string | undefined;
  /** The line of the Dockerfile, from 1. */
  readonly line: number | undefined;
  /** The line of deis.jsonc that has a mistake, from 1. */
  readonly fileLine: number | undefined;
  /** That mistake without the file's name, for a draft that exists only in memory. */
  readonly fileProblem: string | undefined;
  /** What the platform can't build, found before any build. */
  readonly problems: readonly DockerfileProblem[];
  /** A cluster with Debian 13 could deploy it. */
  readonly needsDebian: boolean;
  /** The process runs, but listens on no port. */
  readonly hasNoPort: boolean;
  /** The agent's own, if `lines` no longer show the cause, because the app's values are hidden in them. */
  readonly diagnosis: FoundCause | undefined;
  /** What to do, if the output shows a known cause. */
  readonly nextStep: string | undefined;
  /** The cause and what to do, if the cause is in the app's setup. */
  readonly advice: string | undefined;
  readonly fix: Fix | undefined;
  /** The scripts that may have caused it. */
  readonly windowsScripts: WindowsScripts | undefined;
  /** The release has ended without the agent's answer. */
  readonly mayHaveGoneOn: boolean;
  readonly failedApp: string | undefined;
  /** Which apps run the new code, and which the old. It is also at the end of the message. */
  readonly outcome: string | undefined;

  constructor(message: string, facts: ErrorFacts, details: Details = {}) {
    super(message, facts);
    this.step = details.step;
    this.reason = details.reason;
    this.lines = details.lines;
    this.dockerfile = details.dockerfile;
    this.line = details.line;
    this.fileLine = details.fileLine;
    this.fileProblem = details.fileProblem;
    this.problems = details.problems ?? [];
    this.needsDebian = details.needsDebian ?? false;
    this.hasNoPort = details.hasNoPort ?? false;
    this.diagnosis = details.diagnosis;
    this.nextStep = details.nextStep;
    this.advice = details.advice;
    this.fix = details.fix;
    this.windowsScripts = details.windowsScripts;
    this.mayHaveGoneOn = details.mayHaveGoneOn ?? false;
    this.failedApp = details.failedApp;
    this.outcome = details.outcome;
  }

  /** The same error with what has been learned about it since. Its `cause` stays the first report. */
  static from(error: ClusterError, message: string, learned: Details): DeployFailure {
    const known: object = error;
    return new DeployFailure(message, { cause: error, ...error.facts }, { ...known, ...learned });
  }
}

export const isDeployFailure = (error: unknown): error is DeployFailure =>
  ClusterError.is(error) && (error as Partial<DeployFailure>).isDeployFailure === true;

/** A cancel that has come after a deploy had changed an app. */
export class LateCancel extends Error {
  override readonly name = 'AbortError';

  constructor(
    readonly outcome: string,
    cause: unknown,
  ) {
    super(`The deploy was cancelled. ${outcome}`, { cause });
  }
}

export const isLateCancel = (error: unknown): error is LateCancel =>
  isCancelled(error) && (error as Partial<LateCancel>).outcome !== undefined;
