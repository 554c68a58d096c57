export const DEFAULT_REMOTE = 'deis';

export const remoteNameProblem = (name: string): string | undefined =>
  /^[a-z0-9][\w-]{0,63}$/i.test(name)
    ? undefined
    : 'The name of a remote can have up to 64 letters, digits, dashes and underscores, such as deis-staging.';
