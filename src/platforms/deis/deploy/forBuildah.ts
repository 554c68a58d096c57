/**
 * Dockerfiles are written for Docker's builder, BuildKit. buildah 1.39 refuses some of its syntax, and takes some changed steps from
 * its cache. This says the same in words that buildah gets right.
 */
import { createHash, randomBytes } from 'node:crypto';
import { rewriteCopy } from './copyForBuildah';
import {
  escapeOf,
  findOpenings,
  findShifts,
  mountOf,
  parseDockerfile,
  type Instruction,
  type Words,
} from '../../../core/deploy/dockerfile/parse';
import { findStage, readStages, type Stage } from '../../../core/deploy/dockerfile/stages';

export interface Rewritten {
  readonly text: string;
  /** For each stage, the original of each step. */
  readonly steps: readonly (readonly Instruction[])[];
}

/** `names`: the files and folders that are uploaded. @throws BuildFailure for what buildah can't do */
export function forBuildah(dockerfile: string, names: readonly string[]): Rewritten {
  const instructions = parseDockerfile(dockerfile);
  const stages = readStages(instructions);
  const lines = [`# escape=${escapeOf(dockerfile)}`];
  const steps: Instruction[][] = [];
  for (const instruction of instructions) {
    const { name, hereDocuments } = instruction;
    if (name === 'FROM') steps.push([]);
    const named = { ...instruction, ...withStageNames(instruction, stages.slice(0, Math.max(0, steps.length - 1))) };
    const isCopy = name === 'COPY' || name === 'ADD';
    for (const { flags, rest } of isCopy ? rewriteCopy(named, names) : [name === 'RUN' ? rewriteRun(named) : named]) {
      lines.push([name, ...flags, rest].join(' '));
      for (const document of hereDocuments) lines.push(document.lines.join('\n'));
      steps.at(-1)?.push(instruction);
    }
  }
  return { text: `${lines.join('\n')}\n`, steps };
}

/** For buildah, case counts in the name of a stage. */
function withStageNames({ name, flags, rest }: Instruction, earlier: readonly Stage[]): Words {
  const lower = (word: string): string => (findStage(earlier, word) === undefined ? word : word.toLowerCase());
  return {
    flags: flags.map((flag) => flag.replace(/(?<=[-=,]from=)[^,]+/, lower)),
    rest: name === 'FROM' ? rest.replace(/^\S+/, lower).replace(/\sAS\s+[^\s$]+$/i, (as) => as.toLowerCase()) : rest,
  };
}

function rewriteRun(instruction: Instruction): Words {
  const { hereDocuments } = instruction;
  const flags = instruction.flags.flatMap(rewriteRunFlag);
  // buildah's cache misses a change in a mounted stage, and one in a here-document after an ARG. It does see the flags, and a
  // secret that is not given mounts nothing.
  if (flags.map(mountOf).some((mount) => mount?.get('type') === 'bind' && mount.has('from'))) {
    flags.push(`--mount=type=secret,id=${randomBytes(8).toString('hex')}`);
  } else if (hereDocuments.length > 0) {
    const digest = createHash('sha256').update(JSON.stringify(hereDocuments)).digest('hex');
    flags.push(`--mount=type=secret,id=${digest.slice(0, 16)}`);
  }
  return { flags, rest: respace(instruction) };
}

/** buildah takes `<<n` for a here-document, also in `$((1 <<n))`, and never `<< EOF`. */
function respace({ rest, hereDocuments }: Instruction): string {
  const shifts = findShifts(rest).map(({ index, isIndented }) => ({ index: index - Number(isIndented), space: ' ' }));
  const openings = findOpenings(rest)
    .filter(({ word }) => hereDocuments.some(({ name }) => name === word))
    .map(({ index }) => ({ index, space: '' }));
  return [...shifts, ...openings]
    .sort((a, b) => b.index - a.index)
    .reduce((text, { index, space }) => text.slice(0, index) + space + text.slice(index).trimStart(), rest);
}

const OPPOSITE: Readonly<Record<string, string>> = { ro: 'rw', readonly: 'rw', rw: 'ro', readwrite: 'ro' };

function rewriteRunFlag(flag: string): string[] {
  if (flag === '--security=sandbox') return [];
  const mount = mountOf(flag);
  if (mount === undefined) return [flag];
  // Without the type, a change in the mounted files does not count for the cache.
  const type = mount.get('type') ?? 'bind';
  mount.delete('type');
  if (type === 'secret' || type === 'ssh') {
    // A deploy has no secrets to give. One that is required fails with its name.
    const isRequired = mount.has('required') && mount.get('required') !== 'false';
    const id = mount.get('id') ?? mount.get('env') ?? mount.get('target') ?? 'default';
    return isRequired ? [`--mount=type=${type},id=${id},required=true`] : [];
  }
  const options = [...mount].map(([key, value]) => {
    const opposite = OPPOSITE[key];
    if (opposite !== undefined) return value === 'false' ? opposite : key;
    if (key === 'sharing' && value === 'private') return 'sharing=locked';
    return value === undefined ? key : `${key === 'size' ? 'tmpfs-size' : key}=${value}`;
  });
  const text = [`type=${type}`, ...options].join(',');
  return [/\s/.test(text) ? `--mount="${text}"` : `--mount=${text}`];
}
