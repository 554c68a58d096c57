/** Finds the last stack trace in an output, and reads its error and its place. */

export interface Crash {
  readonly error: string;
  /** The innermost file and line that belongs to the app itself. */
  readonly place: string | undefined;
  /** The Python package in which the error was raised. */
  readonly library?: string | undefined;
  /** The index of its first line. */
  readonly start: number;
}

/** Runtimes, installed packages and launchers. */
const FOREIGN =
  /^(?:<|node:|internal\/|native|runtime\/)|(?:site|dist)-packages\/|\/lib\/python\d|node_modules\/|\/bin\/[^./]{1,80}$|\/go\/(?:src|pkg)\/|@v\d|\/gems\/|\bmanage\.py$/;
const isOwn = (place: string): boolean => !FOREIGN.test(place.replace(/:\d{1,7}$/, ''));

const indentOf = (line: string): number => line.length - line.trimStart().length;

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
const FRAME_PLACE = /[( ]([^\s()]{1,300}?:\d{1,7})(?::\d{1,7})?\)?(?: \{)?$/;
const THROWN = /(?:^|\s)((?:[\w.$]{0,100}(?:Error|Exception|Rejection)|error)(?: \[\w{1,60}\])?:(?: .{0,500}|$))/;
/** How many lines an error's message may have before its frames. */
const MAX_MESSAGE_LINES = 30;

/** Node, Bun and Java print the error, and then a line with "at" for each frame. */
function findThrown(lines: readonly string[]): Crash | undefined {
  const last = lines.findLastIndex((line) => FRAME.test(line));
  const first = lines.findLastIndex((line, index) => index < last && !FRAME.test(line)) + 1;
  const start = lines.findLastIndex(
    (line, index) => index < first && index >= first - MAX_MESSAGE_LINES && THROWN.test(line),
  );
  const error = THROWN.exec(lines[start] ?? '')?.[1];
  if (error === undefined) return undefined;
  // The frames of a syntax error are all Node's own, but Node prints the place above the error.
  const above = lines.slice(Math.max(0, start - 3), start).filter((line) => /^\S{1,300}\.\w{2,3}:\d{1,7}$/.test(line));
  const places = lines.slice(first, last + 1).flatMap((line) => FRAME_PLACE.exec(line)?.[1] ?? []);
  return {
    error: withSequel(error, lines.slice(start + 1, Math.min(first, start + 4))),
    place: [...places, ...above].find(isOwn),
    start,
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
  return error === undefined ? undefined : { error, place: [place].find(isOwn), start };
}

export const findCrash = (lines: readonly string[]): Crash | undefined =>
  [findTraceback, findThrown, findPanic, findRaised]
    .flatMap((find) => find(lines) ?? [])
    .sort((a, b) => b.start - a.start)[0];
