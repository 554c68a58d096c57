import { excerpt } from '../../parse/reply';
import type { Crash } from './crashes';

export interface Diagnosis {
  /** Why it failed. It quotes the output, so a coding agent gets it only as data. */
  readonly cause: string;
  /** What to do. It has only our own words. */
  readonly nextStep: string;
}

/** The step of a build that has failed. */
export interface BuildStep {
  /** The image that its stage starts from, if that is known. */
  readonly base: string;
  /** Whether it installs the Dockerfile's BUILD_PACKAGES when it needs them. */
  readonly hasBuildPackages: boolean;
}

export interface Output {
  readonly text: string;
  /** The last crash and what follows it, or else the last lines. Programs survive many errors, so some count only here. */
  readonly end: string;
  readonly crash: Crash | undefined;
  /** Absent for a process or a release command. */
  readonly step: BuildStep | undefined;
}

export type Rule = (output: Output) => Diagnosis | undefined;

/** The named groups of a message. Those that it lacks are empty. */
export type Found = Readonly<Record<'name' | 'detail' | 'place', string>>;

/** The first of the messages that the text has. Each repetition in their patterns has a limit, which keeps the search linear. */
export function search(text: string, messages: readonly RegExp[]): Found | undefined {
  const match = messages.map((message) => message.exec(text)).find((each) => each !== null);
  if (match === undefined) return undefined;
  const { name = '', detail = '', place = '' } = match.groups ?? {};
  return { name, detail, place };
}

/** One kind of failure, with the message that each tool has for it. */
export const rule =
  (
    messages: readonly RegExp[],
    explain: (found: Found, output: Output) => Diagnosis | undefined,
    where: 'text' | 'end' = 'text',
  ): Rule =>
  (output) => {
    const found = search(output[where], messages);
    return found && explain(found, output);
  };

const MAX_QUOTE = 240;

/** It leaves out a final period, because our sentence has its own. */
export const quote = (text: string): string => excerpt(text.replace(/(?<=[^\s.])\.$/, ''), MAX_QUOTE);

/** A path as the user knows it: generated Dockerfiles put the project into /app or /src. */
export const inProject = (path: string): string => path.replace(/^(?:file:\/\/)?(?:\/app|\/src|\.)\//, '');

export const at = (place = ''): string => (place === '' ? '' : ` at ${inProject(place)}`);

/** For an error whose own words say more than we can. */
export const CORRECT = 'Correct that, and deploy again.';
