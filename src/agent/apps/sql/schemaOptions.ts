/** How a deploy calls the code that applies SQL, which is in `database/dumps`. */
import type { SqlText } from '../../../core/model/deploys/tables';
import type { Connection } from './emptyDatabase';

export interface SchemaOptions {
  readonly warn?: (text: string) => void;
  /** The lines that `sqlRecord.ts` reads afterwards. `replaces` is the checksum of the present ones. Without it, the database must be empty. */
  readonly record?: { readonly lines: readonly string[]; readonly replaces?: string };
}

/** Resolves with what was left out. */
export type ApplySchema = (
  connection: Connection,
  files: readonly SqlText[],
  signal: AbortSignal,
  options?: SchemaOptions,
) => Promise<string[]>;
