import type { Remedy } from './errors';

/**
 * A command other than Resume Setup that runs steps of the guide. Running it again after a failure continues the work.
 */
export interface GuideCommand {
  /** As in the command palette. */
  readonly title: string;
  readonly remedy: Remedy;
}
