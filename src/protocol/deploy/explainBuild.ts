/** Reads the last lines of a build that has failed. The extension uses it too, to name the line of the Dockerfile. */
import { describeDiagnosis, diagnose } from '../../core/deploy/diagnosis/diagnose';
import { findFailedStep } from '../../core/deploy/diagnosis/outputOfFailure';
import { quote, READ_ON, search, type BuildStep, type Diagnosis } from '../../core/deploy/diagnosis/rule';
import type { Instruction } from '../../core/deploy/dockerfile/parse';
import { readStages } from '../../core/deploy/dockerfile/stages';

export const findBuildError = (lines: readonly string[]): string =>
  lines.findLast((line) => line.startsWith('ERROR: '))?.slice('ERROR: '.length) ?? 'see its output.';

/** BuildKit shows the lines around the failure under a heading. For a long instruction, the heading may have been cut off. */
export function findFailedLine(lines: readonly string[]): number | undefined {
  const find = (pattern: RegExp) => lines.map((text) => pattern.exec(text)?.[1]);
  const line = find(/^Dockerfile:(\d{1,6})$/).findLast(Boolean) ?? find(/^ *(\d{1,6}) \| >>> /).find(Boolean);
  return line === undefined ? undefined : Number(line);
}

/** What the step that failed has printed, without its number and the time. */
const findStepOutput = (lines: readonly string[]): string[] =>
  findFailedStep(lines).flatMap((text) => /^#\d+ \d+\.\d+ (.*)/s.exec(text)?.[1] ?? []);

/** A Dockerfile of version 0.6.0 repeats a failed install with Debian's build tools. If apt fails in between, both errors may matter. */
function findLastTry(printed: readonly string[]): readonly string[] {
  const last = printed.slice(printed.findLastIndex((text) => text.startsWith('Trying again with')) + 1);
  return last.some((text) => text.startsWith('E: ')) ? printed : last;
}

/** For an instruction that runs no command, BuildKit's own error is the cause. */
function diagnoseInstruction(reason: string): Diagnosis {
  const missing = search(reason, [
    /failed to (?:calculate checksum|compute cache key).{0,200}?"(?<name>[^"]{1,300})": not found/,
    /failed to walk .{0,200}?buildkit-mount\d{1,20}(?<name>\/[^:]{1,300}): lstat/,
  ]);
  if (missing !== undefined)
    return {
      cause: `It copies from ${quote(missing.name)}, which was not found.`,
      nextStep:
        'Check its path, and that neither .dockerignore nor git leaves it out. With --from, that stage must make it.',
    };
  const image = search(reason, [
    /resolve source metadata for (?<name>\S{1,300}): .{0,400}?(?:not found|denied|unauthorized)/i,
  ]);
  if (image !== undefined)
    return {
      cause: `The image ${image.name} does not exist, or needs a login.`,
      nextStep: 'Check its name and its tag.',
    };
  return { cause: `Docker says ${quote(reason.replace(/^(?:failed to (?:build|solve): )+/, ''))}.`, nextStep: READ_ON };
}

function findBase(instructions: readonly Instruction[], line: number): BuildStep['base'] {
  let stage = readStages(instructions.filter((each) => each.line <= line)).at(-1);
  while (stage?.parent !== undefined) stage = stage.parent;
  const from = stage?.instructions[0];
  return from && { image: stage?.images[0]?.name ?? from.rest, line: from.line };
}

export const showsLackOfMemory = (text: string): boolean =>
  /exit code: 137|heap out of memory|cannot allocate memory/i.test(text);

/** `nextStep` is the part of the message that quotes no output. */
export function explainBuild(
  lines: readonly string[],
  instructions: readonly Instruction[],
  line?: number,
  dockerfile = 'Dockerfile',
): { readonly message: string; readonly nextStep?: string | undefined } {
  const failed = `The build failed${line === undefined ? '' : ` at line ${line} of ${dockerfile === 'Dockerfile' ? 'the Dockerfile' : dockerfile}`}`;
  const reason = findBuildError(lines);
  const code = /did not complete successfully: exit code: (\d{1,3})/.exec(reason)?.[1];
  const failedLine = findFailedLine(lines) ?? 0;
  const step = {
    base: findBase(instructions, failedLine),
    hasBuildPackages: /\bwith-tools /.test(reason),
  };
  const isInstruction = code === undefined && lines.some((text) => text.startsWith('ERROR: '));
  const found = isInstruction ? diagnoseInstruction(reason) : diagnose(findLastTry(findStepOutput(lines)), { step });
  const ending = found === undefined && code !== undefined ? ` with exit code ${code}` : '';
  const advice = found === undefined ? ' Read it from the end.' : '';
  return { message: `${failed}${ending}. ${describeDiagnosis(found)}${advice}`, nextStep: found?.nextStep };
}
