/** Finds the last stack trace in an output, and reads its error and its place. */
import { isOwn, ownPlacesIn } from '../../parse/ownFrames';
import { indentOf } from '../../parse/stackTrace';

export interface Crash {
  readonly error: string;
  /** The error that this one has caused, if it says more. */
  readonly effect?: string | undefined;
  /** The innermost file and line that belongs to the app itself. */
  readonly place: string | undefined;
  /** The Python package in which the error was raised. */
  readonly library?: string | undefined;
  /** The index of its first line. */
  readonly start: number;
}

/** An error that ends with a colon or a bracket only announces the lines after it. */
const withSequel = (error: string, next: readonly string[]): string =>
  /[:{[]$/.test(error) ? [error, ...next].join(' ') : error;

const PYTHON_FRAME = /^ {1,40}File "([^"]{1,300})", line (\d{1,7})/;
const PYTHON_ERROR = /^[A-Za-z_][\w.]{0,200}(?::|$)/;
const PYTHON_CHAIN = /^ {0,40}(?:The above exception was the direct cause|During handling of the above exception)/;
/** How gunicorn and Python's subprocess say that something else has failed. */
const PYTHON_WRAPPER = /^(?:gunicorn\.errors\.HaltServer|subprocess\.CalledProcessError)/;

function findTraceback(lines: readonly string[]): Crash | undefined {
  let crash: Crash | undefined;
  let frames: string[] = [];
  let start = 0;
  let indent = 0;
  let isChained = false;
  for (const [index, line] of lines.entries()) {
    const [, file, number = ''] = PYTHON_FRAME.exec(line) ?? [];
    if (PYTHON_CHAIN.test(line)) isChained = true;
    if (file !== undefined) {
      if (frames.length === 0 && !isChained) start = index;
      frames.push(`${file}:${number}`);
      indent = indentOf(line);
    } else if (frames.length > 0 && indentOf(line) < indent && PYTHON_ERROR.test(line.trim())) {
      const error = withSequel(line.trim(), lines.slice(index + 1, index + 3));
      const library = /-packages\/(\w{1,80})/.exec(frames.at(-1) ?? '')?.[1];
      if (!PYTHON_WRAPPER.test(error)) crash = { error, place: frames.findLast(isOwn), library, start };
      frames = [];
      isChained = false;
    }
  }
  return crash;
}

const FRAME = /^\s{1,40}at \S/;
const THROWN =
  /(?:^|\s)((?:[\w.$]{0,100}(?:Error|Exception|Rejection)|error)(?: \[\w{1,60}\])?:(?: .{0,500}|$)|[a-z][\w.]{1,100}\.[\w$]{1,100}(?:Error|Exception)$)/;
/** How many lines an error's message may have before its frames. */
const MAX_MESSAGE_LINES = 30;

/** Node, Bun and Java print the error, and then a line with "at" for each frame. Java prints the first cause last. */
function findThrown(lines: readonly string[], placeOf = ownPlacesIn(lines)): Crash | undefined {
  const last = lines.findLastIndex((line) => FRAME.test(line));
  const first = lines.findLastIndex((line, index) => index < last && !FRAME.test(line)) + 1;
  const start = lines.findLastIndex(
    (line, index) => index < first && index >= first - MAX_MESSAGE_LINES && THROWN.test(line),
  );
  const error = THROWN.exec(lines[start] ?? '')?.[1];
  if (error === undefined) return undefined;
  // The frames of a syntax error are all Node's own, but Node prints the place above the error.
  const above = lines.slice(Math.max(0, start - 3), start).filter((line) => /^\S{1,300}\.\w{2,3}:\d{1,7}$/.test(line));
  const frames = lines.slice(first, last + 1);
  const crash = {
    error: withSequel(error, lines.slice(start + 1, Math.min(first, start + 4))),
    place: frames.map(placeOf).find((place) => place !== undefined) ?? above.find(isOwn),
    start,
  };
  const link = /^\s{0,40}(Caused by|Suppressed): /.exec(lines[start] ?? '')?.[1];
  const outer = link === undefined ? undefined : findThrown(lines.slice(0, start), placeOf);
  if (outer === undefined) return crash;
  if (link === 'Suppressed') return outer;
  const isRepeated = outer.error.includes(error.slice(error.indexOf(':') + 1));
  return {
    ...crash,
    effect: isRepeated ? undefined : outer.error,
    place: crash.place ?? outer.place,
    start: outer.start,
  };
}

/** With -trimpath, only the name of the module tells its files from those of the standard library. */
function findPanic(lines: readonly string[]): Crash | undefined {
  const start = lines.findLastIndex((line) => /^(?:panic|fatal error): /.test(line));
  const trace = lines.slice(start);
  if (start < 0 || !trace.some((line) => line.startsWith('goroutine '))) return undefined;
  const frames = trace.flatMap((line, index) => {
    const place = /^\s{1,8}(\S{1,300}\.go:\d{1,7})/.exec(line)?.[1];
    return place !== undefined && isOwn(place) ? { place, call: trace[index - 1] ?? '' } : [];
  });
  const module = frames.findLast(({ call }) => call.startsWith('main.'))?.place.split('/')[0];
  const own = frames.find(({ place }) => place.startsWith('/') || place.split('/')[0] === module);
  return { error: trace[0] ?? '', place: own?.place, start };
}

/** Ruby prints the place, the message and the class on one line. */
function findRaised(lines: readonly string[]): Crash | undefined {
  const raised = /^(\S{1,300}:\d{1,7}):in [`'][^']{1,200}': (.{1,500} \([A-Z][\w:]{1,100}\))$/;
  const start = lines.findLastIndex((line) => raised.test(line));
  const [, place = '', error] = raised.exec(lines[start] ?? '') ?? [];
  const callers = lines.slice(start + 1).flatMap((line) => /^\tfrom (\S{1,300}:\d{1,7}):in /.exec(line)?.[1] ?? []);
  return error === undefined ? undefined : { error, place: [place, ...callers].find(isOwn), start };
}

/** The message may have several lines. Apache writes the whole trace on one. */
function findFatalError(lines: readonly string[]): Crash | undefined {
  const start = lines.findLastIndex((line) => /(?:Fatal|Parse) error: /.test(line));
  if (start < 0) return undefined;
  const text = lines.slice(start, start + MAX_MESSAGE_LINES).join(' ');
  const [, error, file = '', line = ''] =
    /((?:Fatal|Parse) error: .{1,1000}?) in (\/\S{1,300}?)(?::| on line )(\d{1,7})/.exec(text) ?? [];
  const callers = [...text.matchAll(/#\d{1,4} (\/[^\s(]{1,300})\((\d{1,7})\)/g)].map((frame) =>
    frame.slice(1).join(':'),
  );
  return error === undefined ? undefined : { error, place: [`${file}:${line}`, ...callers].find(isOwn), start };
}

/** The commands of Laravel and Symfony print a title with a file or a class, and the message in a box below it. */
function findBoxed(lines: readonly string[]): Crash | undefined {
  const title = /^(?:In \S{1,100} line \d{1,7}:| {3}[A-Z][\w\\]{0,200}(?:Exception|Error))$/;
  const start = lines.findLastIndex((line) => title.test(line));
  const below = start < 0 ? [] : lines.slice(start + 1, start + MAX_MESSAGE_LINES);
  const end = below.findIndex((line) => !line.startsWith('  ') || FRAME.test(line));
  // The box breaks its lines in the middle of a word.
  const error = below
    .slice(0, end < 0 ? undefined : end)
    .map((line) => line.slice(2))
    .join('');
  const places = below.flatMap((line) => /^ {2}(?:at|\d{1,3}) {1,4}(\S{1,300}:\d{1,7})$/.exec(line)?.[1] ?? []);
  return error === '' ? undefined : { error, place: places.find(isOwn), start };
}

/** Rust prints the message below the place, and before version 1.73 in front of it. */
function findRustPanic(lines: readonly string[]): Crash | undefined {
  const panic = /^thread '.{1,100}'(?: \(\d{1,10}\))? panicked at (?:'(.{1,500})', )?(\S{1,300}:\d{1,7}):\d{1,7}:?$/;
  const start = lines.findLastIndex((line) => panic.test(line));
  const [, error = lines[start + 1], place] = panic.exec(lines[start] ?? '') ?? [];
  return error === undefined || place === undefined ? undefined : { error, place: [place].find(isOwn), start };
}

/** Spring Boot prints this report in place of a trace. */
function findReport(lines: readonly string[]): Crash | undefined {
  const start = lines.lastIndexOf('APPLICATION FAILED TO START');
  const report = start < 0 ? '' : lines.slice(start, start + MAX_MESSAGE_LINES).join('\n');
  const error = /^Description:\n([^]+?)(?:\nAction:|(?![^]))/m.exec(report)?.[1];
  return error === undefined ? undefined : { error, place: undefined, start };
}

export const findCrash = (lines: readonly string[]): Crash | undefined =>
  [findTraceback, findThrown, findPanic, findRaised, findFatalError, findBoxed, findRustPanic, findReport]
    .flatMap((find) => find(lines) ?? [])
    .sort((a, b) => b.start - a.start)[0];
