/** Which variables of an app may reach its build. */

/** Frameworks copy the variables with these prefixes into the page, where every visitor can read them. */
const PUBLIC_PREFIX =
  /^(?:VITE|GATSBY|STORYBOOK|PUBLIC|(?:NEXT|NUXT|EXPO)_PUBLIC|(?:REACT|VUE|NG|PREACT)_APP)_(?=\w+$)/;

export const isPublicName = (name: string): boolean => PUBLIC_PREFIX.test(name);

export const withoutPublicPrefix = (name: string): string => name.replace(PUBLIC_PREFIX, '');

/** An ARG of this name stands for an ARG of every public name. Any other builder takes it for an unused ARG. */
export const ALL_PUBLIC = 'DEIS_PUBLIC_VALUES';

/** For a written Dockerfile, before the step that builds the page. */
export const PUBLIC_VARIABLE_LINES: readonly string[] = [
  "# This declares the app's public values, such as VITE_* and NEXT_PUBLIC_*.",
  `ARG ${ALL_PUBLIC}`,
];

/** An ARG of this name gets the megabytes of heap that the node allows a build. */
export const BUILD_HEAP = 'DEIS_BUILD_HEAP_MB';

/** `listed` is the app's setting. */
export const mayReachBuild = (name: string, listed: readonly string[]): boolean =>
  isPublicName(name) || listed.includes(name);

/** A place where a Dockerfile takes a variable. */
export interface VariableUse {
  readonly name: string;
  readonly line: number;
  /** `public` is the ARG that stands for all public names. */
  readonly by: 'arg' | 'public' | 'secret';
  /** The name of the ARG, or the id of the secret. */
  readonly id: string;
  readonly hasDefault?: boolean;
}

/** Whether the name is that of a password, a key or a token. */
export const isSecretName = (name: string): boolean =>
  /(?:PASSWORD|PASSWD|SECRET|TOKEN|SALT|APIKEY|(?:^|_|DB)(?:PASS|PWD|KEYS?)|KEY_BASE|KEY_ID)$/i.test(name) &&
  !/PUBLIC|PUBLISHABLE/i.test(name) &&
  !isPublicName(name);

/** Every stand-in for a variable that a written Dockerfile gives its build contains this text. */
export const PLACEHOLDER_MARK = 'build-placeholder';
