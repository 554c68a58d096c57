/** Follows a file of the folder through the stages of a Dockerfile. */
import path from 'node:path';
import { flagValue, listOf, parseDockerfile, unquoted, wordsOf, type Instruction } from './parse';
import { findStage, readStages, type Stage } from './stages';

/** Stands for the working directory of a base image. */
const UNKNOWN = '/?';
const MAX_STAGES = 50;

interface Files {
  readonly workDir: string;
  /** Where the stage has the file. */
  readonly places: readonly string[];
}

/** A step that makes the file in its working directory, or removes it. Undefined: it does neither. */
type Makes = (command: string, stage: Stage) => boolean | undefined;

const argumentsOf = ({ rest }: Instruction): string[] => listOf(rest) ?? wordsOf(rest).map(unquoted);

/** Where `COPY source target` puts the file at `place`. A name with a dot is taken for a file, and any other for a folder. */
function copy(place: string, source: string, target: string, isIntoFolder: boolean): string[] {
  const [start = '', end] = source.split('*');
  const parts = place.split('/');
  const copied = source === '/' ? '' : parts.slice(0, source.split('/').length).join('/');
  if (source !== '/' && (end === undefined ? copied !== source : !copied.startsWith(start) || !copied.endsWith(end)))
    return [];
  const isFile = copied === place && isIntoFolder && (parts.at(-1) ?? '').includes('.');
  return [path.posix.join(target, isFile ? path.posix.basename(place) : place.slice(copied.length), '.')];
}

function follow(stages: readonly Stage[], file: string, makes?: Makes): Files {
  const done = new Map<Stage | undefined, Files>();
  for (const stage of stages) {
    let { workDir, places } = done.get(stage.parent) ?? { workDir: UNKNOWN, places: [] };
    for (const step of stage.instructions) {
      const words = argumentsOf(step).map((word) => stage.expand(word));
      const from = flagValue(step, 'from');
      const isMade = step.name === 'RUN' ? makes?.(step.rest, stage) : undefined;
      if (isMade !== undefined) places = isMade ? [path.posix.join(workDir, file)] : [];
      if (step.name === 'WORKDIR') workDir = path.posix.resolve(workDir, words[0] ?? '.').slice(0, 1000);
      if (step.name !== 'COPY' && step.name !== 'ADD') continue;
      const target = words.pop() ?? '';
      const given =
        from === undefined ? (makes ? [] : [`/${file}`]) : (done.get(findStage(stages, from))?.places ?? []);
      const added = words.flatMap((source) =>
        given.flatMap((place) =>
          copy(place, path.posix.resolve('/', source), path.posix.resolve(workDir, target), /[/.]$/.test(target)),
        ),
      );
      places = [...new Set([...added, ...places])].slice(0, 10);
    }
    done.set(stage, { workDir, places });
  }
  return done.get(stages.at(-1)) ?? { workDir: UNKNOWN, places: [] };
}

/** The absolute paths at which a stage has a file of the folder. */
export const placesIn = (stages: readonly Stage[], stage: Stage, file: string): readonly string[] =>
  follow(stages.slice(0, stages.indexOf(stage) + 1), file).places;

/** The stages that this one starts or copies from. */
function inputsOf({ parent, instructions }: Stage, stages: readonly Stage[]): Stage[] {
  const names = instructions.flatMap((step) => flagValue(step, 'from') ?? []);
  return [parent, ...names.map((name) => findStage(stages, name))].filter((stage) => stage !== undefined);
}

/** `inContext` is the path of the app's folder in the one that is sent. */
export function openImage(dockerfile: string, inContext = '') {
  const sent = (file: string): string => path.posix.join(inContext, file);
  const stages = readStages(parseDockerfile(dockerfile)).slice(-MAX_STAGES);
  const lineage = stages.slice(-1);
  for (const { parent } of lineage) if (parent !== undefined) lineage.push(parent);
  const instructions = lineage.reverse().flatMap((stage) => stage.instructions);
  const needed = new Set(stages.slice(-1));
  for (const stage of needed) for (const other of inputsOf(stage, stages)) needed.add(other);
  const { workDir } = follow(stages, '');
  /** The absolute paths at which the image has the file. */
  const placesOf = (file: string, makes?: Makes): readonly string[] =>
    follow(stages, makes ? file : sent(file), makes).places;
  /** The arguments of the last such instruction of the image. */
  const last = (name: string): string[] =>
    instructions
      .filter((each) => each.name === name)
      .slice(-1)
      .flatMap(argumentsOf);
  const command = [...last('ENTRYPOINT'), ...last('CMD')].join(' ');
  const base = lineage[0]?.images[0]?.name ?? '';
  return {
    text: dockerfile,
    workDir,
    placesOf,
    last,
    /** Its `ENTRYPOINT` and its `CMD`, as one line. */
    command,
    /** The image that its last stage starts from. */
    base,
    /** It only serves files, so none of the project's code runs in its processes. */
    isStatic:
      /(?:^|\/)(?:nginx(?:-unprivileged)?|caddy|httpd)(?:[:@]|$)/.test(base) ||
      /^(?:npx )?(?:serve (?:-s|dist|build)|http-server|vite preview)\b/.test(command),
    /** Whether the image has a value for this variable. */
    sets: (name: string): boolean => lineage.some(({ environment }) => environment.has(name)),
    /** Whether any stage gets the file. */
    copies: (file: string): boolean =>
      stages.some((_, index) => follow(stages.slice(0, index + 1), sent(file)).places.length > 0),
    /** Whether the last stage gets the file, or a stage that it starts or copies from. */
    isBuiltFrom: (file: string): boolean => [...needed].some((stage) => placesIn(stages, stage, sent(file)).length > 0),
    isKnown: (place: string): boolean => !place.startsWith(UNKNOWN),
  };
}

export type Image = ReturnType<typeof openImage>;
