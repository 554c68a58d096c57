import type { Fix } from '../../model/deploys/deployFailure';
import { excerpt } from '../../parse/reply';
import type { Crash } from './crashes';

export interface Advice {
  /** The cause, then what to do. It quotes no output except the names that `ownWords.ts` knows: those of variables, and a host. */
  readonly advice: string;
  readonly fix?: Fix;
}

/** It has `advice` if the cause is in the app's setup. */
export interface Diagnosis extends Partial<Advice> {
  /** Why it failed. It quotes the output, so a coding agent gets it only as data. */
  readonly cause: string;
  /** What to do. It has only our own words. */
  readonly nextStep: string;
}

/** The step of a build that has failed. */
export interface BuildStep {
  /** The image that its stage starts from, also through other stages, and the line of that FROM. */
  readonly base: { readonly image: string; readonly line: number } | undefined;
  /** Whether it installs the Dockerfile's BUILD_PACKAGES when it needs them, as the Dockerfiles of version 0.6.0 do. */
  readonly hasBuildPackages: boolean;
}

export interface AppFacts {
  readonly name: string;
  /** The names at which visitors ask for the app. */
  readonly hosts: readonly string[];
  /** Its home page is no server error, so only a refused name can keep it from working. */
  readonly isAnswering?: boolean;
  readonly configNames: readonly string[];
  readonly hasDatabase: boolean;
  readonly hasRedis: boolean;
  /** It has never served requests, and its process runs but opens no port. */
  readonly isNewWithoutPort?: boolean;
  /** The command of each process type. */
  readonly commands: ReadonlyMap<string, string>;
  /** The release command in its settings. */
  readonly releaseCommand?: string | undefined;
  /** Whether its folder has the migration files of Prisma. Absent: that is not known. */
  readonly hasMigrationFiles?: boolean | undefined;
  /** The variable from which the app's code fills Django's ALLOWED_HOSTS, if one is known. */
  readonly hostsVariable?: string | undefined;
}

/** What has printed an output. */
export interface Source {
  /** Absent for a process or a release command. */
  readonly step?: BuildStep;
  /** Absent for a build, and where nothing is known of the app. */
  readonly app?: AppFacts;
  /** The output is that of a release command that has failed, which the app's facts may not have yet. */
  readonly isReleaseCommand?: boolean;
  /** The output is that of one request. The process has gone on, so its last line need not be the error. */
  readonly isRequest?: boolean;
  /** Present if the image has run the same command before, so that the change has brought no new code. */
  readonly onlyChange?: 'nothing' | 'variables' | 'rollback' | undefined;
}

export interface Output extends Source {
  readonly whole: string;
  /** The output without what a process has survived before its last crash. */
  readonly text: string;
  /** The last crash and what follows it, or else the last lines. Programs survive many errors, so some count only here. */
  readonly end: string;
  readonly crash: Crash | undefined;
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

/** For a file that a tool has refused, and whose place the cause names. */
export const CORRECT = 'Correct that file, and deploy again.';

/** For an error whose cause we don't know. Neither an edit nor another deploy need help. */
export const READ_ON =
  'The cause may be in the code, in an environment variable or in a service that it uses. The lines around that error may show which.';
