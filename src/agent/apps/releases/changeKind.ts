/** What changes an app. Its lock stores the word, and a user who has to wait for that lock reads it. */
export type ChangeKind =
  | 'deploy'
  | 'rollback'
  | 'config'
  | 'settings'
  | 'scale'
  | 'restart'
  | 'restore'
  | 'destroy'
  | 'database'
  | 'Redis'
  | 'shared folder';
