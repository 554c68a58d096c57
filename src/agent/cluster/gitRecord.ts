/** The record of the keys for git push. */
import * as v from 'valibot';
import { GitKey } from '../../protocol/git';
import { createRecord, update } from './recordStore';

/** The private host key is a secret. `revision` grows with each change. */
export const GitRecord = v.looseObject({
  kind: v.literal('git'),
  revision: v.number(),
  hostKey: v.object({ privateFile: v.string(), publicLine: v.string() }),
  /** Read them with `keysOf`. */
  keys: v.array(v.omit(GitKey, ['apps'])),
  /**
   * For the keys that reach only some apps. Their `line` is empty in `keys`, because an older agent ignores the limit. It lets no such key
   * log in, adds none again, and keeps this field. A key whose limit is lost stays without its line.
   */
  limits: v.optional(v.array(v.object({ fingerprint: v.string(), line: v.string(), apps: v.array(v.string()) }))),
  appPort: v.optional(v.number()),
});
export type GitRecord = v.InferOutput<typeof GitRecord>;

type Stored = Pick<GitRecord, 'keys' | 'limits'>;

export const keysOf = (record: Stored | undefined): GitKey[] =>
  (record?.keys ?? [])
    .map((key) => ({ ...key, ...record?.limits?.find(({ fingerprint }) => fingerprint === key.fingerprint) }))
    .filter(({ line }) => line !== '');

export const toStoredKeys = (keys: readonly GitKey[]): Stored => ({
  keys: keys.map(({ apps, ...key }) => (apps === undefined ? key : { ...key, line: '' })),
  limits: keys.flatMap(({ fingerprint, line, apps }) => (apps === undefined ? [] : { fingerprint, line, apps })),
});

const GIT_NAME = 'deis.git';

export const createGitRecord = (hostKey: GitRecord['hostKey']): Promise<boolean> =>
  createRecord(GIT_NAME, { kind: 'git', revision: 0, hostKey, keys: [] });

export const updateGit = (edit: (record: GitRecord) => GitRecord): Promise<GitRecord> =>
  update(GIT_NAME, GitRecord, edit);
