/** Says why a build, a release command, a start or a running app fails. A wrong cause costs more than none, so each rule knows a tool's message. */
import { hideInCause } from '../../hiding/hideInCause';
import { splitLines } from '../../parse/lines';
import { CODE_RULES } from './codeRules';
import { findCrash } from './crashes';
import { INSTALL_RULES } from './installRules';
import { lastError } from './lastError';
import { NATIVE_RULES } from './nativeRules';
import { quote, type Diagnosis, type Output, type Rule, type Source } from './rule';
import {
  advise,
  mayBeWorker,
  missingVariables,
  refusedHost,
  SETUP_RULES,
  TABLE_RULES,
  unknownService,
} from './setupRules';
import { SERVICE_RULES } from './serviceRules';
import { lacksGitHistory } from './gitHistory';

const atRunTime =
  (rule: Rule): Rule =>
  (output) =>
    output.step === undefined ? rule(output) : undefined;

/** An app may log what it lacks long before it fails. A build that goes on has done without it. */
const asEarlierError =
  (rule: Rule): Rule =>
  (output) =>
    rule({ ...output, text: output.step === undefined ? output.whole : output.end });

/** The first rule that fits counts, so causes come before the errors that follow from them. */
const RULES = [
  ...SETUP_RULES.map(atRunTime),
  ...INSTALL_RULES,
  lacksGitHistory,
  ...NATIVE_RULES,
  ...CODE_RULES,
  ...[...SERVICE_RULES, unknownService].map(atRunTime),
  ...SETUP_RULES.map(asEarlierError),
  lastError,
  mayBeWorker,
];

/** pip lists hundreds of versions on one line. */
const MAX_LINE_LENGTH = 16_000;

/** How many lines count as the end of an output that has no stack trace. */
const END_LINES = 12;

/** What npm and Pipenv put before each line of another program, and the frame around a group of Python's exceptions. */
const PREFIX = /^(?:npm (?:error|ERR!)|\[[\w.]{1,40}(?:Error|Exception)\]:| {1,8}\|)(?: |$)/;

/** Pipenv breaks its lines at 80 characters, and leaves the space at their end. */
const unwrap = (text: string): string =>
  /Pipfile|Couldn't install package/.test(text) ? text.replaceAll(/ \n(?=\S)/g, ' ') : text;

const NO_KNOWN_ERROR = 'The output shows no known error.';

function readOutput(printed: readonly string[], source: Source): Output {
  const lines = splitLines(unwrap(printed.join('\n')))
    .map((line) => line.slice(0, MAX_LINE_LENGTH).replace(PREFIX, ''))
    .filter((line) => line !== '');
  const crash = findCrash(lines);
  const whole = lines.join('\n');
  const end = lines.slice(crash?.start ?? -END_LINES).join('\n');
  // A process has survived what it printed before its last crash. In a build, the crash may be that of the tool around the compiler.
  const text = source.step === undefined && crash !== undefined ? end : whole;
  return { ...source, whole, text, end, crash };
}

const quoteError = (output: Output): string =>
  lastError(output)?.cause ?? `Its last line is ${quote(output.end.split('\n').at(-1) ?? '')}.`;

const SUSPECTS = {
  nothing:
    'This change keeps the image and the variables, so check the services that the app uses, such as its database.',
  variables: 'This change keeps the image, so check the variables that it sets or removes, and what they point to.',
  rollback:
    'This image has run before, so check what has changed since: the tables of its database, a variable, or a service that it uses.',
};

/** Most rules blame the code, its packages or the app's setup. A change that keeps all of those can't be fixed there. */
function fitToChange(found: Diagnosis, output: Output): Diagnosis {
  const { onlyChange } = output;
  if (onlyChange === undefined) return found;
  // A variable may lead to a database that lacks the tables.
  const stillTrue = [...SERVICE_RULES, ...(onlyChange === 'variables' ? TABLE_RULES : [])];
  if (stillTrue.some((rule) => rule(output)?.cause === found.cause)) return found;
  const isMissing = missingVariables(output)?.cause === found.cause;
  const nextStep = SUSPECTS[onlyChange];
  if (isMissing) return advise(found.cause, nextStep);
  return { cause: found.advice === undefined ? found.cause : quoteError(output), nextStep };
}

export function diagnose(printed: readonly string[], source: Source = {}): Diagnosis | undefined {
  const output = readOutput(printed, source);
  for (const rule of source.app?.isAnswering ? [asEarlierError(refusedHost)] : RULES) {
    const found = rule(output);
    if (found !== undefined) return fitToChange(found, output);
  }
  return undefined;
}

/** How Django, Prisma, Rails and Alembic announce a migration. */
const MIGRATION =
  /(?:Applying (?:migration `)?(?=\S{0,100}\d)|^== (?=\d+ \w+: migrating)|Running upgrade \w{0,64} -> )(\w+(?:\.\w+)?)/gm;

/**
 * Advice quotes no output, so the report of a failed release command gets the error beside it. The app's values must be hidden in
 * `printed` already.
 */
export function withQuote(report: string, printed: readonly string[], found: Diagnosis | undefined): string {
  if (found?.advice === undefined) return report;
  const output = readOutput(printed, {});
  const migration = [...output.whole.matchAll(MIGRATION)].at(-1)?.[1];
  const place = migration === undefined ? '' : ` The last migration that it began is ${migration}.`;
  return `${report} ${hideInCause(quoteError(output), (text) => text)}${place}`;
}

export const describeDiagnosis = (found: Diagnosis | undefined): string =>
  found === undefined ? NO_KNOWN_ERROR : `${found.cause} ${found.nextStep}`;

/** Adds the cause to an agent's report. A container that Docker could not start has no output, and the report quotes Docker. */
export const withDiagnosis = (report: string, output: readonly string[], found: Diagnosis | undefined): string =>
  found === undefined && output.length === 0 ? report : `${report} ${describeDiagnosis(found)}`;

/** For a cause that was found in the app's files: the message up to where it says that none is known. */
export const withoutUnknownCause = (message: string): string =>
  // eslint-disable-next-line local/no-reading-messages -- git's hook gets the agent's explanation only as text
  message.split(` ${NO_KNOWN_ERROR}`)[0] ?? message;
