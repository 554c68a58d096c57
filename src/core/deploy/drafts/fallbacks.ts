/** Only a build can show that some projects need more than the usual Dockerfile, so a draft comes with others to fall back on. */

export interface Fallback {
  /** Matches the output of a failed build that this Dockerfile may fix. */
  readonly sign: RegExp;
  /** What has failed and what changes, for the user. */
  readonly reason: string;
  readonly dockerfile: string;
}

export const NEEDS_TOOLS = 'The build needs a compiler or git, so the Dockerfile now has them in its build stage.';

/** The Dockerfile for a second build, after the draft's own has failed with these last lines. */
export function findFallback(
  draft: { readonly dockerfile: string; readonly fallbacks: readonly Fallback[] },
  lastLines: readonly string[],
): Fallback | undefined {
  return draft.fallbacks.find(
    ({ sign, dockerfile }) => dockerfile !== draft.dockerfile && lastLines.some((line) => sign.test(line)),
  );
}
