/** The record of the keys for git push. */
import * as v from 'valibot';
import { CALLS } from '../../protocol';
import { createRecord, update } from './recordStore';

/** The private host key is a secret. `revision` grows with each change. */
export const GitRecord = v.looseObject({
  kind: v.literal('git'),
  revision: v.number(),
  hostKey: v.object({ privateFile: v.string(), publicLine: v.string() }),
  keys: CALLS.gitAccess.result.entries.keys,
  appPort: v.optional(v.number()),
});
export type GitRecord = v.InferOutput<typeof GitRecord>;

const GIT_NAME = 'deis.git';

export const createGitRecord = (hostKey: GitRecord['hostKey']): Promise<boolean> =>
  createRecord(GIT_NAME, { kind: 'git', revision: 0, hostKey, keys: [] });

export const updateGit = (edit: (record: GitRecord) => GitRecord): Promise<GitRecord> =>
  update(GIT_NAME, GitRecord, edit);
