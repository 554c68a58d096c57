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

export const HistorySchema = v.object({
  head: CommitSchema,
  ancestors: v.pipe(v.array(CommitId), v.maxLength(100), v.readonly()),
  isShallow: v.boolean(),
  isSubtree: v.optional(v.boolean()),
});

export const DeployedCommitSchema = v.object({
  from: v.picklist(['push', 'folder', 'image']),
  history: v.optional(HistorySchema),
  comparedWith: v.optional(CommitId),
});
