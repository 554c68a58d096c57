import type { Unread } from '../../facts/code';
import type { Note } from '../../frameworks/framework';

/** What the reading of a folder has passed over. `source` is the file. */
export type Skipped = { readonly source: string } & (
  | Unread
  | { readonly kind: 'missingEnvFile' | 'otherComposeFile' }
  | { readonly kind: 'unreadableFile'; readonly problem: string }
  /** Without `service`, they are keys of the file itself. */
  | { readonly kind: 'unusedKeys'; readonly keys: readonly string[]; readonly service?: string }
  /** A framework, or the reader of another host's file, has worded it. */
  | ({ readonly kind: 'note' } & Note)
);
