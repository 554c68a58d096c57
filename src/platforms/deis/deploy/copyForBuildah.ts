import path from 'node:path';
import {
  lineFailure,
  flagValue,
  listOf,
  unquoted,
  wordsOf,
  type Instruction,
  type Words,
} from '../../../core/deploy/dockerfile/parse';

/** `--link` is a hint for BuildKit's cache. `--parents` is done with `--exclude`. */
const DROPPED = /^--(?:link|parents)(?:=|$)|^--keep-git-dir=false$/;
const WILDCARD = /[*?[]/;

/** The instructions with which buildah does a COPY or an ADD: none, one or several. `names`: what is uploaded. */
export function rewriteCopy(instruction: Instruction, names: readonly string[]): Words[] {
  const { rest, hereDocuments } = instruction;
  const flags = instruction.flags
    .filter((flag) => !DROPPED.test(flag))
    .map((flag) => flag.replace(/^--chmod=a?\+x$/, '--chmod=755'));
  const sources = listOf(rest) ?? wordsOf(rest).map(unquoted);
  const target = sources.pop();
  if (target === undefined || sources.length === 0 || hereDocuments.length > 0) return [{ flags, rest }];
  const isUploaded = (source: string): boolean => flagValue(instruction, 'from') === undefined && !/[$:]/.test(source);
  const matches = (source: string): string[] | undefined =>
    WILDCARD.test(source) && isUploaded(source) ? names.filter(matcherOf(source)) : undefined;
  // BuildKit copies nothing then, as in `COPY .npmrc* ./`. buildah fails.
  if (sources.every((source) => matches(source)?.length === 0)) return [];
  const others = flags.filter((flag) => !flag.startsWith('--exclude='));
  // BuildKit reads these patterns from each source, buildah from the top.
  const excluded = (roots: readonly string[]): string[] =>
    flags
      .filter((flag) => !others.includes(flag))
      .map((flag) => /^--exclude=(!?)(.*)/s.exec(unquoted(flag)) ?? [])
      .flatMap(([, not = '', pattern = '']) => roots.map((root) => exclude(not + relative(`${root}/${pattern}`))));
  if (!instruction.flags.some((flag) => /^--parents(?:=true)?$/.test(flag))) {
    const roots = sources.map((source) => (WILDCARD.test(source) ? path.posix.dirname(source) : source));
    return [{ flags: [...others, ...excluded(roots)], rest }];
  }
  // In `a/./b/c`, only the parents after the dot are kept.
  const rootOf = (source: string): string => /^(.*)\/\.\//.exec(source)?.[1] ?? '.';
  return [...new Set(sources.map(rootOf))].map((root) => {
    const kept = sources
      .filter((source) => rootOf(source) === root)
      .flatMap((source) => matches(source)?.flatMap(literal) ?? [withoutWildFolder(source, instruction)]);
    const only = [exclude(relative(`${root}/**`)), ...kept.map((name) => exclude(`!${name}`))];
    return { flags: [...others, ...only, ...excluded([root])], rest: JSON.stringify([root || '/', `${target}/`]) };
  });
}

const relative = (name: string): string => path.posix.join('/', name).replaceAll(/^\/|\/$/g, '') || '**';
const exclude = (pattern: string): string => (/\s/.test(pattern) ? `--exclude="${pattern}"` : `--exclude=${pattern}`);
/** In a name such as `app/[id]/a`, the brackets are no pattern. buildah enters the folder only if one pattern spells it out. */
const literal = (name: string): string[] => [
  ...new Set([name.replaceAll(/[[\]*"'$\\]/g, '?'), name.replaceAll(/[*"'$\\]/g, '?')]),
];

/** buildah does not look into an excluded folder for an exception with a wildcard, and would copy too little. */
function withoutWildFolder(source: string, { line }: Instruction): string {
  if (!WILDCARD.test(path.posix.dirname(source))) return relative(source);
  const message =
    'with --from or a variable, COPY --parents takes no wildcard in the name of a folder. Name each folder';
  throw lineFailure({ line, message });
}

function matcherOf(source: string): (name: string) => boolean {
  const wanted = relative(source).split('/');
  const expressions = wanted.map((part) => {
    const text = part.replaceAll(/[.+(){}|]/g, '\\$&').replaceAll(/\*+/g, '.*');
    try {
      return new RegExp(`^${text.replaceAll('?', '.')}$`);
    } catch {
      return /^/; // buildah says what is wrong with it.
    }
  });
  const matches = (parts: readonly string[], at: number): boolean => {
    if (wanted[at] === '**') return matches(parts, at + 1) || (parts.length > 0 && matches(parts.slice(1), at));
    if (parts[0] === undefined) return at === wanted.length;
    return expressions[at]?.test(parts[0]) === true && matches(parts.slice(1), at + 1);
  };
  return (name) => matches(name.split('/'), 0);
}
