/** The versions of packages that a Python project asks for. */
import { textsAt, parseDocument, entriesOf, valuesAt } from './documents';
import { namesInRequirement, normalizePythonName } from './packages';
import type { Project } from './project';

/** By the package's name in lower case. A lock file or markers can give one several ranges. */
export type Ranges = ReadonlyMap<string, readonly string[]>;
type Range = readonly [name: string, range: string];

const inRequirement = (line: string): Range[] =>
  namesInRequirement(line).map((name) => [
    name,
    /^[^;#@=<>~!]*([=<>~!][^;#\\)-]*)/.exec(line.slice(0, 200))?.[1] ?? '',
  ]);

const inTable = (document: unknown, table: string): Range[] =>
  valuesAt(document, table)
    .flatMap(entriesOf)
    .map(([name, value]) => [name, typeof value === 'string' ? value : (textsAt(value, 'version')[0] ?? '')]);

/** Lock files are too large for a parser that runs with each plan. */
const LOCKED: Readonly<Record<string, RegExp>> = {
  'uv.lock': /^name = "([\w.-]+)"\r?\nversion = "([\w.]+)"/gm,
  'poetry.lock': /^name = "([\w.-]+)"\r?\nversion = "([\w.]+)"/gm,
  'Pipfile.lock': /^ {8}"([\w.-]+)": \{[^{}]*?"version": "==([\w.]+)"/gm,
};

async function readLocked(project: Project, lock: string): Promise<Range[]> {
  const pattern = LOCKED[lock];
  if (pattern === undefined) return [];
  return [...(await project.read(lock)).matchAll(pattern)].map(([, name = '', version = '']) => [name, `==${version}`]);
}

function inList([file, text]: [string, string]): Range[] {
  if (file === 'Pipfile') return inTable(parseDocument(file, text), 'packages');
  // This one is a program, so any of its strings may be a requirement.
  if (file === 'setup.py')
    return [...text.matchAll(/(["'])(.*?)\1/g)].flatMap(([, , line = '']) => inRequirement(line));
  if (file !== 'pyproject.toml')
    return text
      .replace(/^install_requires *=/m, '')
      .split(/[\r\n]/)
      .flatMap(inRequirement);
  const pyproject = parseDocument(file, text);
  return [
    ...textsAt(pyproject, 'project.dependencies').flatMap(inRequirement),
    ...inTable(pyproject, 'tool.poetry.dependencies').filter(([name]) => name !== 'python'),
  ];
}

function groupByName(ranges: readonly Range[]): Ranges {
  const groups = new Map<string, string[]>();
  for (const [given, range] of ranges) {
    const name = normalizePythonName(given);
    groups.set(name, [...(groups.get(name) ?? []).slice(-9), range]);
  }
  return groups;
}

/** `texts` are the lists by their names. A locked version replaces the range that it was chosen from. */
export async function readRanges(project: Project, texts: ReadonlyMap<string, string>, lock = '') {
  const declared = groupByName([...texts].flatMap(inList));
  const locked = groupByName(await readLocked(project, lock));
  return { names: [...declared.keys()], ranges: new Map([...declared, ...locked]) };
}
