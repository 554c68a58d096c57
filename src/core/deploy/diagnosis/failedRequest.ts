/** Says why a request has failed, from what its process has printed at that moment. */
import { stripColours } from '../../parse/lines';
import { isFrame } from '../../parse/stackTrace';
import { diagnose } from './diagnose';
import { nextStepAfter } from './lastError';
import { quote, type AppFacts, type Diagnosis } from './rule';

const MAX_LINE_LENGTH = 2_000;

/** Neither a path nor the name of a status says what went wrong. */
const REQUEST_WORDS = /Internal Server Error|(?<![\w.])\/[^\s"]*/gi;
/** Many apps print only the message of an error. Pino has numbers for its levels. */
const FAILURE =
  /(?:error|exception)\b(?!"?[:=] ?(?:""|null|<nil>))|\b(?:fatal|panic|fail(?:ed|s)|cannot|can't|could not|unable|invalid|must|violates|does not exist|no such|is not|undefined|denied|refused|ECONN[A-Z]{1,10})\b|"level":[56]0\b/i;
const HARMLESS = /\b(?:info|debug|notice|warn)\b|warning\b|^\[deis\]/i;
/** The fields of a line of JSON that may have the error, the most exact first. */
const MESSAGES = ['err(?:or)?', 'message', 'msg'].map(
  (name) => new RegExp(String.raw`"${name}": ?"((?:[^"\\]|\\.)+)"`),
);

/** The fields before the message would fill the quote. */
function shorten(line: string): string {
  const logged = MESSAGES.map((field) => field.exec(line)?.[1]).find((found) => found !== undefined);
  return line.startsWith('{') && logged !== undefined ? logged.replaceAll('\\"', '"') : line;
}

function isError(line: string): boolean {
  const words = line.replaceAll(REQUEST_WORDS, '');
  return FAILURE.test(words) && !HARMLESS.test(words) && !isFrame(line);
}

export function diagnoseRequest(printed: readonly string[], app: AppFacts): Diagnosis | undefined {
  const lines = printed.map((line) => stripColours(line.slice(0, MAX_LINE_LENGTH)));
  const found = diagnose(lines, { app, isRequest: true });
  const error = lines.find(isError);
  if (found !== undefined || error === undefined) return found;
  return { cause: `The output reports ${quote(shorten(error))}.`, nextStep: nextStepAfter(error) };
}

const LOST_CONNECTION =
  /closed the connection|connection (?:is |was |already |has been )?(?:closed|terminated|reset|lost)|terminating connection|conn closed|bad connection|broken pipe|unexpected EOF|EOF detected|ECONNRESET|EPIPE|read-only transaction|READONLY You/i;

export const showsLostConnection = (lines: readonly string[]): boolean =>
  lines.some((line) => LOST_CONNECTION.test(line));
