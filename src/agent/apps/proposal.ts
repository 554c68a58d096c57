/** What a rule of the gate judges, and what it answers. */
import type { DeployedCommit } from '../../core/model/deploys/commit';
import type { Tables } from '../../core/model/deploys/tables';
import type { ChangeKind } from './releases/changeKind';
import type { AppRecord } from '../cluster/appRecord';
import type { Build, ReleaseData } from '../cluster/releaseRecord';

/** A change of one app. */
export interface Proposal {
  readonly what: ChangeKind;
  readonly old: AppRecord;
  /** What the app would become. For a deploy, it lacks the new release. */
  readonly app: AppRecord;
  /** The variables before and after the change. Both have the running image. Absent: they stay. */
  readonly data?: { readonly before: ReleaseData; readonly after: ReleaseData } | undefined;
  readonly deploy?:
    | {
        readonly commit: DeployedCommit | undefined;
        readonly tables: Tables | undefined;
        /** Absent before the build. */
        readonly build?: Build | undefined;
      }
    | undefined;
  /** The app's database is about to get other rows. */
  readonly restore?:
    | {
        readonly database: string;
        /** The kept data that has those rows. Absent before they are loaded. */
        readonly id?: string | undefined;
        /** They are the rows that an earlier restore has replaced. */
        readonly isUndo: boolean;
      }
    | undefined;
}

export interface RuleFact {
  readonly name: string;
  /** What else consent depends on, such as the hash of a file. It may be a secret. */
  readonly detail?: string | undefined;
}

export interface Finding {
  /** The cause, in whole sentences that name the app. */
  readonly text: string;
  /** Without any, the finding is only a warning. */
  readonly facts?: readonly RuleFact[];
  /** Stores that these facts never stop a change again. Absent: they can't be dismissed. */
  readonly dismiss?: () => Promise<unknown>;
}
