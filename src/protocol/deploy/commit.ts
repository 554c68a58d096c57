/** `core/model/deploys/commit.ts` describes the fields. */
import * as v from 'valibot';
import { text } from '../schemas';

export const CommitId = v.pipe(v.string(), v.regex(/^[\da-f]{7,64}$/));

export const CommitSchema = v.object({
  id: CommitId,
  time: v.optional(v.number()),
  firstParent: v.optional(CommitId),
  clone: v.optional(text(100)),
  hasChanges: v.optional(v.boolean()),
});
