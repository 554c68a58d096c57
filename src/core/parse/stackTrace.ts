/** Which lines of a process belong together. The rules know the stack traces of Node.js, Python, Java, .NET, Ruby, PHP, Go and Rust. */

/** One space is too few: Next.js begins every line with it. */
const INDENTED = /^(?:\t| {2})/;
const INDENTED_FRAME = /^\s+(?:at |from |File "|\S+\.go:\d)/;
/** PHP and Rails print their frames at the margin. */
const OUTER_FRAME = /^(?:#\d+ (?:\/|\{main\}|\[internal function)|\S+:\d+:in [`'][^']*'$)/;
const GO_ROUTINE = /^goroutine \d+ \[/;
const GO_FILE = /^\t\S+\.go:\d/;
const GO_CALL = /^(?:created by |[^\s(]+\(.*\)$)/;
const CONNECTIVE =
  /^(?:Caused by:|(?:PHP )?Stack trace:|\[stacktrace\]|stack backtrace:|\[signal | ---> |During handling of the above|The above exception was)/;
/** Python names the exception after the frames, each of which may have a line of source. */
const PYTHON_FRAME = /^(?: {2}File "| {4}(?!at ))/;
const EXCEPTION = /^(?:\w+\.)*[A-Z]+[a-z]\w*(?::|$)/;
/** The loggers of Python and Java print their own message before these. */
const AFTER_MESSAGE = /^(?:Traceback \(|(?:[a-z]\w*\.)+[A-Z]\w*(?:Exception|Error)\b)/;
const ERROR_MESSAGE = /error|exception|fatal|critical/i;

export const isFrame = (text: string): boolean => INDENTED_FRAME.test(text) || OUTER_FRAME.test(text);

/** Go prints a call, and its file on the next line. */
export const isGoCall = (text: string, next: string): boolean => GO_FILE.test(next) && GO_CALL.test(text);

export const indentOf = (line: string): number => line.length - line.trimStart().length;

/** `before` is the last line of the same process that was not empty. */
export function continues(before: string, text: string): boolean {
  if ([INDENTED, OUTER_FRAME, CONNECTIVE, GO_ROUTINE].some((rule) => rule.test(text))) return true;
  if (GO_ROUTINE.test(before) || GO_FILE.test(before)) return GO_CALL.test(text);
  if (INDENTED.test(before)) return text === '}' || (PYTHON_FRAME.test(before) && EXCEPTION.test(text));
  return AFTER_MESSAGE.test(text) && ERROR_MESSAGE.test(before) && !EXCEPTION.test(before);
}
