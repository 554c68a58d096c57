/** What a coding agent gets of the output of a failure. */
import { lastLinesOf } from '../../model/errors';
import { foldFramesIn } from '../../parse/foldFrames';

/** The lines of the step of a build that has failed. BuildKit begins each with the step's number, and cancels the other steps. */
export function findFailedStep(lines: readonly string[]): string[] {
  const step = lines.map((text) => /^(#\d+ )ERROR: process /.exec(text)?.[1]).find(Boolean);
  return step === undefined ? [] : lines.filter((text) => text.startsWith(step));
}

export function outputOfFailure(error: unknown): string[] {
  const lines = lastLinesOf(error);
  const ofStep = findFailedStep(lines);
  return foldFramesIn(ofStep.length === 0 ? lines : ofStep);
}
