/** Tells a build its commit, under the name that Heroku uses. */
import { ALL_PUBLIC } from '../../core/model/apps/buildVariables';
import type { Commit } from '../../core/model/deploys/commit';
import { runProgram } from '../system/program';
import type { BuildInputs } from './buildInputs';

const NAME = 'SOURCE_VERSION';
/** A generated Dockerfile has this line between the installation and the build. */
const BEFORE_BUILD = new RegExp(String.raw`^ARG .*\b${ALL_PUBLIC}\b`, 'gm');

async function isMentioned(context: string, signal: AbortSignal): Promise<boolean> {
  const command = ['grep', '-rqswIF', '--exclude-dir=node_modules', NAME, context];
  return (await runProgram(command, { signal, env: { LC_ALL: 'C' } })) === 0;
}

/** Each new commit repeats the steps after the ARG, so it is added only for a project that has a use for it. */
export async function withSourceVersion(
  inputs: BuildInputs,
  commit: Commit | undefined,
  context: string,
  signal: AbortSignal,
): Promise<BuildInputs> {
  if (commit === undefined) return inputs;
  const declared = inputs.dockerfile.replaceAll(BEFORE_BUILD, `$& ${NAME}`);
  const isWanted = declared !== inputs.dockerfile && (await isMentioned(context, signal));
  return {
    ...inputs,
    dockerfile: isWanted ? declared : inputs.dockerfile,
    // The last flag counts, so a build-time variable of that name wins.
    flags: [`--build-arg=${NAME}=${commit.id}`, ...inputs.flags],
  };
}
