import type { Building, BuildRequest } from '../../daemons/docker/build/buildTypes';
import {
  DockerfileError,
  expand,
  joinLines,
  parseInstruction,
  splitWords,
} from '../../daemons/docker/build/dockerfile';
import { isFailure, takeStep } from '../../daemons/docker/build/steps';
import { NO_CONFIG } from '../../daemons/docker/publicImages';
import { insideOf } from '../../node/inside';
import type { ProgramContext } from '../program';
import { BuildahError, find, pull } from './storage';

const HERE_DOCUMENT = /\s<<-?["']?([^\s"'<]+)["']?(.*)$[^]*?^\t*\1$/gm;
/** Those that buildah 1.39 knows and refuses. */
const REFUSED_FLAG = /\s(--(?:link|parents))(?:=true)?\s/;

/** Builds each stage with Docker's steps. Nothing is known of the files of a stage, so that a copy from one always succeeds. */
export async function buildStages(context: ProgramContext, text: string, request: BuildRequest): Promise<Building> {
  const escape = text.startsWith('# escape=`') ? '`' : '\\';
  const stages: string[][] = [[]];
  for (const { text: step } of joinLines(text.replace(HERE_DOCUMENT, ' <<$1$2').split(/\r?\n/), escape)) {
    if (/^FROM\s/i.test(step)) stages.push([]);
    stages.at(-1)?.push(step);
  }
  const globals: Record<string, string> = { BUILDPLATFORM: 'linux/amd64', TARGETARCH: 'amd64', TARGETOS: 'linux' };
  const define = (step: string, known: Readonly<Record<string, string>>): Record<string, string> =>
    Object.fromEntries(
      splitWords(step.slice('ARG'.length))
        .map((word) => word.split(/=(.*)/))
        .map(([name = '', value]) => [name, expand(value ?? globals[name] ?? '', known)]),
    );
  for (const step of stages.shift() ?? []) Object.assign(globals, define(step, globals));
  const named = new Map<string | undefined, Building>();
  let building: Building = { config: NO_CONFIG, layers: [], buildArguments: {} };
  for (const [index, steps] of stages.entries()) {
    for (const [number, step] of steps.entries()) {
      const stage = stages.length > 1 ? `[${index + 1}/${stages.length}] ` : '';
      context.stdout(`${stage}STEP ${number + 1}/${steps.length}: ${step}\n`);
      if (number === 0) {
        const name = expand(/^FROM\s+(?:--\S+\s+)?(\S*)/i.exec(step)?.[1] ?? '', globals);
        const known = name === 'scratch' ? { config: NO_CONFIG, layers: [] } : (named.get(name) ?? find(context, name));
        building = { ...(known ?? (await pull(context, name))), buildArguments: {} };
      } else if (/^ARG\s/i.test(step)) {
        const { buildArguments } = building;
        building = { ...building, buildArguments: { ...buildArguments, ...define(step, buildArguments) } };
      } else {
        building = await take(context, step, { building, request });
      }
    }
    named.set(/\sAS\s+(\S+)/i.exec(steps[0] ?? '')?.[1], building);
  }
  return building;
}

async function take(
  context: ProgramContext,
  step: string,
  { building, request }: { readonly building: Building; readonly request: BuildRequest },
): Promise<Building> {
  const failure = (message: string): BuildahError => new BuildahError(`building at STEP "${step}": ${message}`);
  if (/^(?:COPY|ADD)\s/i.test(step)) {
    const refused = REFUSED_FLAG.exec(step)?.[1];
    if (refused !== undefined) throw failure(`COPY ${refused} is not supported`);
    if (/\s(?:--from=|<<)/.test(step)) return building;
  }
  const stdout = (text: string): void => context.stdout(text.startsWith('Practice cloud') ? text : '');
  try {
    const instruction = parseInstruction(step.replace(/^(\S+)\s+--.*?\s(?=[^-\s])/, '$1 '), 0);
    const talk = { output: { stdout, stderr: stdout }, signal: context.signal };
    const result = await takeStep(insideOf(context.host), { building, instruction, request }, talk);
    if (!isFailure(result)) return result;
    throw failure(
      instruction.name === 'RUN' ? `while running runtime: exit status ${result.exitCode}` : result.problem,
    );
  } catch (error) {
    throw error instanceof DockerfileError ? failure(error.message.replace(/^.*?: /, '')) : error;
  }
}
