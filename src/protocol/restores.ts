/** The part of the protocol for restores. */
import * as v from 'valibot';
import { DatabaseId } from './appDatabases';
import { Bucket } from './backups';
import type { Streams } from './declaration';

const Source = v.variant('kind', [
  /** The file follows the request. */
  v.object({ kind: v.literal('file'), bytes: v.number() }),
  v.object({
    kind: v.literal('backup'),
    id: v.pipe(v.string(), v.regex(/^[0-9a-f]{8,64}$/)),
    bucket: v.optional(Bucket),
  }),
  /** The data that the last restore has replaced. */
  v.object({ kind: v.literal('undo') }),
]);

/** `loginRejected` means a wrong passphrase. */
export const RESTORE_STREAMS = {
  /** `notes` say what was left out. */
  restoreDatabase: {
    to: 'primary',
    input: v.object({ app: DatabaseId, source: Source }),
    result: v.object({ notes: v.array(v.string()) }),
  },
} as const satisfies Streams;
