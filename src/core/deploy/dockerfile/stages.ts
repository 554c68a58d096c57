import { baseImageOf, flagValue, mountOf, unquoted, wordsOf, type Instruction, parseDockerfile } from './parse';

type Variables = ReadonlyMap<string, string>;

/** A FROM and what follows it. */
export interface Stage {
  /** In lower case. */
  readonly name: string | undefined;
  readonly instructions: readonly Instruction[];
  /** The stage that it starts from. */
  readonly parent: Stage | undefined;
  /** Puts the stage's variables into a word. */
  expand(word: string): string;
  /** The stages that it starts from, copies from or mounts. */
  readonly needs: readonly Stage[];
  /** The same for images. Names that only the build can work out are left out. */
  readonly images: readonly NeededImage[];
  /** The words of each EXPOSE, also of the stage that it starts from. A word whose variable is unknown keeps its `$`. */
  readonly exposed: readonly string[];
  readonly environment: Variables;
  /** Absent: that of the base image. */
  readonly user: string | undefined;
}

export interface NeededImage {
  readonly name: string;
  /** Absent: the image is deployed by its name. */
  readonly line?: number;
}

/** What a build defines on a machine. */
const PLATFORM = ['BUILD', 'TARGET'].flatMap((side): [string, string][] => [
  [`${side}PLATFORM`, 'linux/amd64'],
  [`${side}OS`, 'linux'],
  [`${side}ARCH`, 'amd64'],
]);
/** Longer values are no names and no ports. `ENV A=$A$A` would double on each line. */
const MAX_VALUE = 1000;

/** Puts in `$A`, `${A}` and `${A:-default}`. What is not known stays as it is. */
function expand(word: string, variables: Variables): string {
  const valueOf = (whole: string, plain?: string, braced?: string, fallback?: string): string => {
    const value = variables.get(plain ?? braced ?? '');
    return (value === '' ? (fallback ?? value) : value) ?? fallback ?? whole;
  };
  return unquoted(word.slice(0, MAX_VALUE))
    .replaceAll(/\$(\w+)|\$\{(\w+)(?::-([^}$]*))?\}/g, valueOf)
    .slice(0, MAX_VALUE);
}

/** `A=1 B=2`, or for ENV also `A 1`. An ARG without a value has that of the ARG before the first FROM. */
function assignments({ name, rest }: Instruction, variables: Variables, globals: Variables): [string, string][] {
  const words = wordsOf(rest);
  const [first = '', ...others] = words;
  if (name === 'ENV' && !first.includes('=')) return [[first, expand(others.join(' '), variables)]];
  return words.flatMap((word): [string, string][] => {
    const [key = '', given] = word.split(/=(.*)/s);
    const value = given === undefined ? globals.get(key) : expand(given, variables);
    return value === undefined ? [] : [[key, value]];
  });
}

export function readStages(instructions: readonly Instruction[]): Stage[] {
  const globals = new Map(PLATFORM);
  const groups: Instruction[][] = [];
  for (const instruction of instructions) {
    if (instruction.name === 'FROM') groups.push([]);
    groups.at(-1)?.push(instruction);
    if (groups.length > 0) continue;
    for (const [key, value] of assignments(instruction, globals, globals)) globals.set(key, value);
  }
  const stages: Stage[] = [];
  for (const group of groups) stages.push(readStage(group, stages, globals));
  return stages;
}

/** Names of stages ignore case. `--from` also takes a number. */
export const findStage = (stages: readonly Stage[], name: string): Stage | undefined =>
  /^\d+$/.test(name) ? stages[Number(name)] : stages.findLast((stage) => stage.name === name.toLowerCase());

function readStage(instructions: readonly Instruction[], earlier: readonly Stage[], globals: Variables): Stage {
  const needs: Stage[] = [];
  const images: NeededImage[] = [];
  const need = (name: string, line: number): Stage | undefined => {
    const stage = findStage(earlier, name);
    if (stage !== undefined) needs.push(stage);
    else if (name !== 'scratch' && name !== '' && !name.includes('$')) images.push({ name, line });
    return stage;
  };
  const [from] = instructions;
  const parent = from && need(expand(baseImageOf(from) ?? '', globals), from.line);
  const exposed = [...(parent?.exposed ?? [])];
  const environment = new Map(parent?.environment);
  const variables = new Map(environment);
  for (const instruction of instructions) {
    const { name, rest, flags, line } = instruction;
    for (const [key, value] of name === 'ARG' || name === 'ENV' ? assignments(instruction, variables, globals) : []) {
      if (name === 'ENV') environment.set(key, value);
      variables.set(key, environment.get(key) ?? value);
    }
    if (name === 'EXPOSE') exposed.push(...wordsOf(rest).flatMap((word) => wordsOf(expand(word, variables))));
    for (const source of [flagValue(instruction, 'from'), ...flags.map((flag) => mountOf(flag)?.get('from'))]) {
      if (source !== undefined) need(expand(source, variables), line);
    }
  }
  const name = /\sAS\s+(\S+)$/i.exec(from?.rest ?? '')?.[1]?.toLowerCase();
  const user = instructions.findLast((one) => one.name === 'USER')?.rest ?? parent?.user;
  return {
    name,
    parent,
    expand: (word) => expand(word, variables),
    user,
    instructions,
    needs,
    images,
    exposed,
    environment,
  };
}

/** The images that the last stage needs, each once. A stage that it does not need is not built. */
export function neededImages(stages: readonly Stage[]): NeededImage[] {
  const needed = new Set(stages.slice(-1));
  for (const stage of needed) stage.needs.forEach((other) => needed.add(other));
  const images = stages.filter((stage) => needed.has(stage)).flatMap((stage) => stage.images);
  return images.filter(({ name }, index) => images.findIndex((image) => image.name === name) === index);
}

/** The Dockerfile whose image is that of `stage`, as with Docker's `--target`. Each instruction stays on its line. */
export const withStage = (dockerfile: string, stage: string | undefined): string =>
  stage === undefined ? dockerfile : `${dockerfile}\n\nFROM ${stage}\n`;

export const hasStage = (dockerfile: string, stage: string): boolean =>
  findStage(readStages(parseDockerfile(dockerfile)), stage) !== undefined;
