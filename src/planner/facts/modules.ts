/** Which of a project's modules and functions a script uses. */
import path from 'node:path';

/** By their paths in the app's folder. */
export type Sources = ReadonlyMap<string, string>;

const OWN_IMPORT = /\b(?:from|import|require)[ (]{0,3}["']([.@~#][^"'\n]{0,200})["']/g;
/** The indentation of a function's first line, and its name in one of three forms. */
const DEFINITION =
  /^([ \t]{0,80})(?:(?:export|default|static|async|const|let|var) ){0,3}(?:(?:function|def) (\w+)|(?:\w+\.){0,3}(\w+) ?[:=] ?(?:async ?)?(?:function\b|\([^()\n]{0,200}\)[^=\n]{0,80}=>|\w+ ?=>)|(?!if|for|while|switch|catch)(\w+)\([^()\n]{0,200}\)[^{\n]{0,80}\{)/;
const TEXT = /"""[^]*?"""|"[^"\n]*"|'[^'\n]*'|`[^`]*`/g;

export const stemOf = (file: string): string => path.posix.parse(file).name;

const moduleOf = (name: string): string => path.posix.basename(name).replace(/\.[cm]?[jt]s$/, '');

/** The last parts of the names of the modules that a file imports. */
export function importsOf(file: string, text: string): string[] {
  if (file.endsWith('.py')) {
    const lines = text.match(/^[ \t]{0,40}(?:from \S+ import|import) .*/gm) ?? [];
    return lines.flatMap((line) => line.replace(/(?<=from \w\S{0,200}) import .*/, '').split(/\W+/));
  }
  return [...text.matchAll(OWN_IMPORT)].map(([, name = '']) => moduleOf(name));
}

/** A module may be a folder. */
function namesOf(file: string): string[] {
  const stem = stemOf(file);
  return [
    stem,
    /^(?:index|__init__)$/.test(stem) ? path.posix.basename(path.posix.dirname(file)) : path.posix.basename(file),
  ];
}

/** The text of a file, and of all that it imports. An import of anything but known code loses its path, so it looks like a package's. */
export function withImports(file: string, sources: Sources): string {
  const loaded = new Set([file]);
  for (const each of loaded) {
    const imports = new Set(importsOf(each, sources.get(each) ?? ''));
    for (const other of sources.keys()) if (namesOf(other).some((name) => imports.has(name))) loaded.add(other);
  }
  const known = new Set([...loaded].flatMap((each) => (each.endsWith('.json') ? [] : namesOf(each))));
  return [...loaded]
    .map((each) => sources.get(each))
    .join('\n')
    .replaceAll(OWN_IMPORT, (whole, name: string) =>
      known.has(moduleOf(name)) ? whole : whole.replace(name, 'unread'),
    );
}

/** By name. A function ends at the next line that is indented no further than its first. */
function listFunctions(code: string): Map<string, string> {
  const functions = new Map<string, string>();
  const lines = code.split('\n');
  for (const [start, line] of lines.entries()) {
    const [, indentation, ...names] = DEFINITION.exec(line) ?? [];
    if (indentation === undefined) continue;
    const isInside = (next: string): boolean => /^(?:\s|$)/.test(next.slice(indentation.length));
    let end = start + 1;
    while (end < lines.length && isInside(lines[end] ?? '')) end++;
    const name = names.join('');
    functions.set(name, `${functions.get(name) ?? ''}\n${lines.slice(start, end).join('\n')}`);
  }
  return functions;
}

/** The functions of `modules` that a script calls or passes on, and those that they call. */
export function findCalledCode(script: string, modules: string): string {
  const functions = listFunctions(modules);
  const reached = new Set([script]);
  for (const code of reached)
    for (const [name] of code.replaceAll(TEXT, '').matchAll(/\b\w+(?=\()|(?<=\()\w+(?=\))/g))
      reached.add(functions.get(name) ?? script);
  return [...reached].slice(1).join('\n');
}
