/** Says which apps run the new code after a deploy has failed. */
import { isCancelled } from '../../model/errors';
import { joinNames } from '../../model/format';

/** What the error of a deploy has in addition. */
export interface FolderFailure {
  readonly failedApp?: string;
  /** Which apps run the new code, and which the old. It is also at the end of the message. */
  readonly outcome?: string;
}

/** How far a deploy has come. */
export interface Progress {
  readonly apps: readonly string[];
  /** The app that it is working on. */
  current?: string | undefined;
  released: readonly string[];
  /** The app whose values an old agent has changed ahead of its build. */
  configured?: string | undefined;
}

const run = (names: readonly string[], what: string): string =>
  `${joinNames(names, Infinity)} ${names.length === 1 ? 'runs' : 'run'} ${what}`;

/** Undefined if the error says it all. */
function describeOutcome(error: Error, { apps, released, configured }: Progress): string | undefined {
  const others = apps.filter((app) => !released.includes(app));
  if (isCancelled(error) && released.length === 0 && configured === undefined) return undefined;
  const sentences = [];
  if (released.length > 0) sentences.push(`${run(released, 'the new code')}, and ${run(others, 'what ran before')}.`);
  else if (apps.length > 1) sentences.push('No app of the folder runs the new code.');
  if (configured !== undefined)
    sentences.push(
      `The cluster's agents are old, so ${configured} has its new values already. After Update Nodes, values wait for their image.`,
    );
  return sentences.join(' ') || undefined;
}

export function withOutcome(error: unknown, progress: Progress): unknown {
  if (!(error instanceof Error)) return error;
  const outcome = describeOutcome(error, progress);
  // The message of a cancel is read-only, and is not shown.
  if (outcome !== undefined) Reflect.set(error, 'message', `${error.message} ${outcome}`);
  return Object.assign(error, { failedApp: progress.current, outcome });
}
