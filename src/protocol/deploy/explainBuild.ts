/** Reads the last lines of a build that has failed. The extension uses it too, to name the line of the Dockerfile. */
import { stripColours } from '../../core/parse/lines';

export const findBuildError = (lines: readonly string[]): string =>
  lines.findLast((line) => line.startsWith('ERROR: '))?.slice('ERROR: '.length) ?? 'see its output.';

/** BuildKit shows the lines around the failure under a heading. For a long instruction, the heading may have been cut off. */
export function findFailedLine(lines: readonly string[]): number | undefined {
  const find = (pattern: RegExp) => lines.map((text) => pattern.exec(text)?.[1]);
  const line = find(/^Dockerfile:(\d{1,6})$/).findLast(Boolean) ?? find(/^ *(\d{1,6}) \| >>> /).find(Boolean);
  return line === undefined ? undefined : Number(line);
}

const MAX_QUOTE = 300;
/** What package managers and bundlers add around the error of the program that they ran. */
const NOISE =
  /^(?:npm (?:error|ERR!) (?:code|path|command|A complete|Lifecycle|workspace|location)|ELIFECYCLE|error Command failed|at |throw |error during build|> |\^|Traceback|File ")/;

/** What the step that failed has printed about the cause. BuildKit begins each line with the step's number and the time. */
function findOwnError(lines: readonly string[]): string | undefined {
  const step = lines.map((text) => /^#(\d+) ERROR: /.exec(text)?.[1]).findLast(Boolean);
  const printed = lines
    .flatMap((text) =>
      text.startsWith(`#${step ?? ''} `) ? (/^#\d+ \d+\.\d+ +(\S.*)/.exec(stripColours(text))?.[1] ?? []) : [],
    )
    .filter((text) => !NOISE.test(text));
  const named = printed.findIndex((text) =>
    /(?:^|[\s[.])\w{0,40}(?:Error|Exception|Improperly\w{1,20})(?: \[\w+\])?:|\berror(?: \w+)?:|^(?:ERROR|FATAL|E:|npm error)|❌/.test(
      text,
    ),
  );
  const [first, ...rest] = printed.slice(named);
  return first && (/[:{[]$/.test(first) ? [first, ...rest.slice(0, 3)].join(' ') : first).slice(0, MAX_QUOTE);
}

export const showsLackOfMemory = (text: string): boolean =>
  /exit code: 137|heap out of memory|cannot allocate memory/i.test(text);

/** Released extensions insert the line after the words "The build failed", so the agent keeps these words and names no line. */
export function explainBuild(lines: readonly string[], line?: number): string {
  // An older agent overlooks this if a long stack trace follows it.
  if (lines.some(showsLackOfMemory)) return 'The build ran out of memory. Run Update Nodes, and deploy again.';
  return `The build failed${line === undefined ? '' : ` at line ${line} of the Dockerfile`}: ${findOwnError(lines) ?? findBuildError(lines)}`;
}
