import { BuildFailure, parseDockerfile, type Instruction } from '../../../core/deploy/dockerfile/parse';
import { excerpt } from '../../../core/parse/reply';
import { splitLines } from '../../../core/parse/lines';

/** Docker before 1.12 prints no total, `Step 3 : RUN make`, and the one inside deis-builder counts from 0. */
const STEP = /^Step (\d+)\/?(\d*) : /;
const LAYER = /^ ---> ([0-9a-f]{12,64})$/;

/** Follows what `docker build` prints. */
export class BuildOutput {
  #rest = '';
  /** From 1; 0 before the first step. */
  step = 0;
  steps: number | undefined;
  #first: number | undefined;
  /** The last image that the build has made. Absent while there is only the base image. */
  layer: string | undefined;

  /** Returns whether another step has begun. */
  add(text: string): boolean {
    const before = this.step;
    const lines = (this.#rest + text).split(/\r?\n/);
    // A program may print megabytes without a line break.
    this.#rest = (lines.pop() ?? '').slice(-1000);
    for (const line of lines) {
      const step = STEP.exec(line);
      if (step !== null) {
        const number = Number(step[1]);
        this.#first ??= number;
        this.step = number - this.#first + 1;
        if (step[2] !== '') this.steps = Number(step[2]);
      }
      const layer = LAYER.exec(line)?.[1];
      if (layer !== undefined && this.step > 1) this.layer = layer;
    }
    return this.step !== before;
  }
}

/** Describes a failed build, with the line of the Dockerfile if it can be found. */
export function explainFailure(dockerfile: string, step: number, output: string): BuildFailure {
  const instructions = parseDockerfile(dockerfile);
  const reason = splitLines(output)
    .map((line) => line.replace(/^Error response from daemon: /, '').trim())
    .findLast((line) => line !== '');
  const unknown = /unknown instruction: (\S+)/i.exec(output)?.[1]?.toUpperCase();
  const parsed = /Dockerfile parse error line (\d{1,6})/i.exec(output)?.[1];
  const failed =
    unknown !== undefined
      ? instructions.find(({ name }) => name === unknown)
      : step > 0
        ? instructions[step - 1]
        : undefined;
  const line = parsed === undefined ? failed?.line : Number(parsed);
  const code = /returned a non-zero code: (\d{1,3})/.exec(output)?.[1];
  return stepFailure(line, failed, { code, reason });
}

/** `code`: the exit code of a RUN. */
export function stepFailure(
  line: number | undefined,
  failed: Instruction | undefined,
  { code, reason }: { readonly code: string | undefined; readonly reason: string | undefined },
): BuildFailure {
  const detail = reason === undefined ? 'docker gave no reason' : excerpt(reason, 200);
  if (line === undefined) return new BuildFailure(`The build failed: ${detail}.`);
  const command = failed === undefined ? '' : ` (${excerpt(failed.text, 80)})`;
  return new BuildFailure(
    `The build failed at line ${line} of the Dockerfile${command}: ${code === undefined ? detail : `exit code ${code}`}. ${code === undefined ? 'Correct' : 'The output above it says why. Correct'} it and deploy again.`,
    line,
  );
}
