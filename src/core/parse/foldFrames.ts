/** Shortens stack traces, so that the exception and its causes fit into a message or into what a model gets. */
import { ownPlacesIn } from './ownFrames';
import { indentOf, isFrame, isGoCall } from './stackTrace';

/** Of a run of frames, the innermost ones stay, and the innermost of the app's own. */
const KEPT = { innermost: 2, own: 3 } as const;
/** A frame of Python has its source and a line of marks. */
const MAX_FRAME_LINES = 4;

const PYTHON_FRAME = /^\s+File "/;
const RUST_FRAME = /^\s+\d+: +(?:\S*::|<)/;
const JAVA_REST = /^\s+\.\.\. \d+ (?:more|common frames)/;

interface Line {
  readonly text: string;
  /** The lines of several processes may take turns. */
  readonly process?: string;
}

type Frame<T> = [T, ...T[]];

function belongsTo([head, ...rest]: Frame<Line>, text: string): boolean {
  const hasSequel = PYTHON_FRAME.test(head.text) || RUST_FRAME.test(head.text) || !isFrame(head.text);
  const isSequel = hasSequel && rest.length + 1 < MAX_FRAME_LINES && indentOf(text) > indentOf(head.text);
  return isSequel || JAVA_REST.test(text);
}

/** Node opens the fields of an error at the end of its last frame. */
const beginsFrame = (text: string, next = ''): boolean =>
  (isFrame(text) && !text.endsWith('{')) || RUST_FRAME.test(text) || isGoCall(text, next);

function findRuns<T extends Line>(all: readonly T[]): Frame<T>[][] {
  const runs: Frame<T>[][] = [];
  for (const process of new Set(all.map((line) => line.process))) {
    const lines = all.filter((line) => line.process === process);
    let run: Frame<T>[] = [];
    for (const [index, line] of lines.entries()) {
      const frame = run.at(-1);
      if (frame !== undefined && belongsTo(frame, line.text)) frame.push(line);
      else if (!beginsFrame(line.text, lines[index + 1]?.text)) run = [];
      else if (run.push([line]) === 1) runs.push(run);
    }
  }
  return runs;
}

/** A line that counts them takes the place of the frames that are left out. A frame stays if `isWanted` accepts one of its lines. */
export function foldFrames<T extends Line>(lines: readonly T[], isWanted: (line: T) => boolean = () => false): T[] {
  const placeOf = ownPlacesIn(lines.map(({ text }) => text));
  const replaced = new Map<T, T[]>();
  for (const run of findRuns(lines)) {
    const fromInside = PYTHON_FRAME.test(run[0]?.[0].text ?? '') ? run.toReversed() : run;
    const own = fromInside.filter((frame) => frame.some(({ text }) => placeOf(text) !== undefined));
    const kept = new Set([...fromInside.slice(0, KEPT.innermost), ...own.slice(0, KEPT.own)]);
    const gaps: Frame<T>[][] = [[]];
    for (const frame of run)
      if (kept.has(frame) || frame.some(isWanted)) gaps.push([]);
      else gaps.at(-1)?.push(frame);
    for (const gap of gaps.filter(({ length }) => length > 1))
      for (const [index, line] of gap.flat().entries())
        replaced.set(line, index === 0 ? [{ ...line, text: `    (${gap.length} frames are left out)` }] : []);
  }
  return lines.flatMap((line) => replaced.get(line) ?? [line]);
}

export const foldFramesIn = (texts: readonly string[]): string[] =>
  foldFrames(texts.map((text) => ({ text }))).map(({ text }) => text);

export function withoutFrames(texts: readonly string[]): string[] {
  const lines = texts.map((text) => ({ text }));
  const frames = new Set(findRuns(lines).flat(2));
  return lines.flatMap((line) => (frames.has(line) ? [] : line.text));
}
