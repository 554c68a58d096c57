/** How a deploy calls the code that applies SQL, which is in `database/dumps`. */
import type { SqlText } from '../../core/model/tables';
import type { Connection } from './emptyDatabase';

export interface SchemaOptions {
  readonly warn?: (text: string) => void;
}

/** Resolves with what was left out. */
export type ApplySchema = (
  connection: Connection,
  files: readonly SqlText[],
  signal: AbortSignal,
  options?: SchemaOptions,
) => Promise<string[]>;
