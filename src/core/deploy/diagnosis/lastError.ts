/** Quotes the error with which an output ends, if no rule knows it. */
import { at, quote, READ_ON, search, type Rule } from './rule';

/** What package managers, make and our own wrapper add after the error of the program that they ran. */
const TRAILER =
  /^\s{0,8}(?:ELIFECYCLE|(?:error )?[Cc]ommand (?:failed|sh -c)|error: script "|info Visit|A complete log|Lifecycle script|(?:code|path|workspace|location) |make(?:\[\d\])?: \*\*\*|exit status \d|npm notice|\[deis\])/;

const MAVEN_HELP = /^\[ERROR\](?: ?$| (?:To see the full|Re-run Maven|For more information|\[Help \d))/;

/** How a tool begins its error. A hint of a few lines may follow. */
const STATEMENT =
  /^(?:(?:error|fatal|failed|E)(?: \w{1,20})?: {1,8}\S|no Go files in |go: (?!downloading|finding|found|added))/i;
const MAX_HINT_LINES = 4;
/** Java's launcher names the exception below its statement. */
const REASON = /\n(?:\t|Caused by: )(?<detail>[a-z][\w.]{1,200}(?:Error|Exception): .{1,500})$/;

/** A log's line, in any format, whose level is that of an error. */
const LOGGED = /\b(?:error|fatal|ftl|panic)\b["\]]?[:\s",]/i;
/** log.Fatal prints only the time before its text, so the text has to sound like a failure. */
const GO_FATAL =
  /^\d{4}\/\d\d\/\d\d [\d:.]{8,15} .{0,500}?\b(?:error|fail|cannot|can't|could not|couldn't|unable|invalid|missing|required|must|no such|not (?:set|found)|denied|refused)/i;
const HARMLESS = /\b(?:warn(?:ing)?|info|debug|notice)\b|(?<![:.])\b\d{1,6} errors?\b/i;

/** These say only that something else has failed. */
const CONSEQUENCE =
  /subprocess-exited|exited with|exit (?:code|status)|failed to (?:boot|load)\.$|Shutting down|startup failed|build failed|Aborting/i;

function findErrorLine(text: string, end: string): string | undefined {
  const lines = end.split('\n').filter((line) => !TRAILER.test(line) && !MAVEN_HELP.test(line));
  const last = lines.slice(-1).find((line) => (LOGGED.test(line) || GO_FATAL.test(line)) && !HARMLESS.test(line));
  return (
    // npm prints the code of its own error, and then the message.
    search(text, [/^code E[A-Z\d_]{2,40}\n(?:(?:syscall|path|errno) .{1,300}\n){0,3}(?<detail>.{1,500})/m])?.detail ??
    search(end, [REASON])?.detail ??
    lines.slice(-1 - MAX_HINT_LINES).find((line) => STATEMENT.test(line)) ??
    last
  );
}

const NO_COLUMN = /\bcolumn .{1,300} does not exist/;

/** What to do about an error that is only quoted. */
export const nextStepAfter = (error: string): string =>
  NO_COLUMN.test(error)
    ? 'Unless the query has a wrong name, a change of the tables has not run. A deploy from VS Code offers new SQL files, and other migrations belong in the release command.'
    : READ_ON;

export const lastError: Rule = ({ text, end, crash, isRequest }) => {
  const error = crash?.error ?? (isRequest ? undefined : findErrorLine(text, end));
  if (error === undefined || (crash === undefined && CONSEQUENCE.test(error))) return undefined;
  const effect = crash?.effect === undefined ? '' : ` That has caused ${quote(crash.effect)}.`;
  return { cause: `The output reports ${quote(error)}${at(crash?.place)}.${effect}`, nextStep: nextStepAfter(error) };
};
