/** The versions of packages that a Python project asks for. */
import { textsAt, parseDocument, entriesOf, valuesAt } from './documents';
import { namesInRequirement } from './packages';
import type { Project } from './project';

/** By the package's name in lower case. A lock file or markers can give one several ranges. */
export type Ranges = ReadonlyMap<string, readonly string[]>;
type Range = readonly [name: string, range: string];

const inRequirement = (line: string): Range[] =>
  namesInRequirement(line).map((name) => [name, /^[^;#@=<>~!]*([=<>~!][^;#\\]*)/.exec(line.slice(0, 200))?.[1] ?? '']);

const inTable = (document: unknown, table: string): Range[] =>
  valuesAt(document, table)
    .flatMap(entriesOf)
    .map(([name, value]) => [name, typeof value === 'string' ? value : (textsAt(value, 'version')[0] ?? '')]);

/** Lock files are too large for a parser that runs with each plan. */
const LOCKED = {
  'uv.lock': /^name = "([\w.-]+)"\r?\nversion = "([\w.]+)"/gm,
  'poetry.lock': /^name = "([\w.-]+)"\r?\nversion = "([\w.]+)"/gm,
  'Pipfile.lock': /^ {8}"([\w.-]+)": \{[^{}]*?"version": "==([\w.]+)"/gm,
};

async function readLocked(project: Project): Promise<Range[]> {
  const ranges: Range[] = [];
  for (const [file, pattern] of Object.entries(LOCKED))
    for (const [, name = '', version = ''] of (await project.read(file)).matchAll(pattern))
      ranges.push([name, `==${version}`]);
  return ranges;
}

/** `requirements` are the texts of pip's lists. A locked version replaces the range that it was chosen from. */
export async function readRanges(project: Project, requirements: readonly string[]): Promise<Ranges> {
  const pyproject = parseDocument('pyproject.toml', await project.read('pyproject.toml'));
  const group = (ranges: readonly Range[]): Ranges => {
    const groups = new Map<string, string[]>();
    for (const [given, range] of ranges) {
      const name = given.toLowerCase().replaceAll('_', '-');
      groups.set(name, [...(groups.get(name) ?? []).slice(-9), range]);
    }
    return groups;
  };
  const declared = group([
    ...textsAt(pyproject, 'project.dependencies').flatMap(inRequirement),
    ...inTable(pyproject, 'tool.poetry.dependencies'),
    ...inTable(parseDocument('Pipfile', await project.read('Pipfile')), 'packages'),
  ]);
  const listed = group(requirements.flatMap((text) => text.split('\n')).flatMap(inRequirement));
  return new Map([...declared, ...group(await readLocked(project)), ...listed]);
}
