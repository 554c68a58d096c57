/** What the entrances share about a rollback's environment variables. */
import type { ReleaseOptions } from './releaseCommands';
import { joinNames } from '../format';

export interface RollBackOptions extends ReleaseOptions {
  /** Going back more than one release then also restores the variables that were set by hand. */
  readonly restoreVariables?: boolean | undefined;
}

export const describeKept = (names: readonly string[]): string[] =>
  names.length === 0
    ? []
    : [
        `Variables that were set or removed by hand stay as they are, because an old secret may have leaked: ${joinNames(names, Infinity)}.`,
      ];
