import { ClusterError } from '../../../core/model/errors';
import { splitLines } from '../../../core/parse/lines';
import { excerpt } from '../../../core/parse/reply';
import { BuildFailure, lineFailure, type Instruction } from '../../../core/deploy/dockerfile/parse';
import { stepFailure } from './buildOutput';
import type { Rewritten } from './forBuildah';
import type { NeededImage } from '../../../core/deploy/dockerfile/stages';

/** `[2/3] STEP 1/4: FROM …`, without the stage if there is only one. It may follow output without a line break. */
const STEP = /(?:\[(\d+)\/\d+\] )?STEP (\d+)\/\d+: /;
const HAND_OVER = 'Handing the image to Docker';
/** The exit code after SIGKILL. */
const KILLED = 137;

/** Follows what `buildah.sh build` prints. */
export class BuildahOutput {
  #rest = '';
  /** Absent before the first step and after the last. */
  instruction: Instruction | undefined;
  /** From 1, through all stages. */
  step = 0;
  readonly steps: number;
  isBuilt = false;

  constructor(private readonly stages: Rewritten['steps']) {
    this.steps = stages.flat().length;
  }

  /** Returns whether another step has begun. */
  add(text: string): boolean {
    const lines = (this.#rest + text).split('\n');
    // A program may print megabytes without a line break.
    this.#rest = (lines.pop() ?? '').slice(0, 1000);
    const before = this.instruction;
    for (const line of lines) {
      const [, stage = '1', step] = STEP.exec(line) ?? [];
      const instruction = this.stages[Number(stage) - 1]?.[Number(step) - 1];
      if (instruction !== undefined) this.step = this.stages.slice(0, Number(stage) - 1).flat().length + Number(step);
      this.isBuilt ||= line === HAND_OVER;
      this.instruction = this.isBuilt ? undefined : (instruction ?? this.instruction);
    }
    return this.instruction !== before;
  }

  /** `text`: the end of what was printed. */
  explain(text: string, exitCode: number | null): BuildFailure {
    const reason = lastError(text)
      .replace(/^building at STEP ".*?": /s, '')
      .replace(/^resolving mountpoints for container "\w+": /, '')
      .replace(/ &imagebuilder\.Step.*/s, '');
    const code = /^while running runtime: exit status (\d{1,3})$/.exec(reason)?.[1];
    if (exitCode === null || exitCode === KILLED || code === String(KILLED)) {
      const where = this.instruction === undefined ? '' : ` at line ${this.instruction.line} of the Dockerfile`;
      return new BuildFailure(
        `The build was killed${where}: the node has probably run out of memory. Build the image elsewhere and deploy it by name, or use larger nodes.`,
        this.instruction?.line,
      );
    }
    return stepFailure(this.instruction?.line, this.instruction, { code, reason });
  }
}

function lastError(text: string): string {
  const lines = splitLines(text).filter((line) => !isLog(line));
  return (lines.findLast((line) => line.includes('Error: ')) ?? lines.at(-1) ?? '').replace(/^.*?Error: /, '');
}

/** buildah's own log. */
export const isLog = (line: string): boolean => /^time="[^"]*" level=/.test(line);

/** buildah logs this before it waits for minutes. */
export const isPullLimit = (text: string): boolean => /too ?many ?requests/i.test(text);

/** Says why the registry did not give the image. `text`: the end of what `buildah.sh pull` printed. */
export function explainPull({ name, line }: NeededImage, text: string): ClusterError {
  const reason = lastError(text);
  const cause = excerpt(reason.replace(/^.*docker:\/\/\S+: /s, ''), 200);
  const failure = (code: 'notFound' | 'downloadFailed', message: string): ClusterError =>
    line === undefined
      ? new ClusterError(`Can't ${message}.`, { code })
      : lineFailure({ line, message: `can't ${message}` });
  if (isPullLimit(text)) {
    const advice = 'Try again in an hour, or use an image from another registry';
    return failure('downloadFailed', `pull ${name}: the pull limit of its registry is reached. ${advice}`);
  }
  if (/manifest unknown|name unknown|not found/i.test(reason)) {
    return failure('notFound', `find ${name}: its registry has no such name or tag. Check both`);
  }
  if (/denied|unauthorized|authentication required|forbidden|invalid username/i.test(reason)) {
    return failure('notFound', `find ${name}: it is private, or does not exist. Check its name; it must be public`);
  }
  if (reason.includes('no image found in')) {
    return failure(
      'notFound',
      `use ${name}: it is not published for linux/amd64. Build it with --platform linux/amd64`,
    );
  }
  return failure('downloadFailed', `pull ${name}: ${cause}. Check its name, and that its registry can be reached`);
}
