import type { Readable } from 'node:stream';
import type { Bucket } from '../model/backups';
import type { Run } from './step';

/** `undo` is the data that the last restore has replaced. */
export type StoredData =
  { readonly kind: 'backup'; readonly id: string; readonly bucket?: Bucket | undefined } | { readonly kind: 'undo' };

export interface Restores {
  /** The app keeps its old data until the new data is complete. Resolves with notes on what was left out. */
  restore(
    run: Run,
    app: string,
    source: StoredData | { readonly kind: 'file'; readonly bytes: number; readonly open: () => Readable },
  ): Promise<readonly string[]>;
}
