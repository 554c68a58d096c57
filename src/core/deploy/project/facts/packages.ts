/** The packages that a project lists, in any language. Their names are in lower case. */
import path from 'node:path';
import { entriesOf, parseDocument, textsAt, valuesAt } from './documents';

export interface Package {
  readonly name: string;
  /** The file that lists it. */
  readonly source: string;
  readonly isForDevelopment: boolean;
  /** The versions that it asks for, as the file words them. */
  readonly range?: string;
}

export const MANIFEST =
  /(?:^|\/)(?:package\.json|composer\.json|requirements(?:[^/]*|\/[^/]*)\.(?:txt|in)|pyproject\.toml|Pipfile|setup\.py|Gemfile|go\.mod|Cargo\.toml|mix\.exs|pom\.xml|build\.gradle[.kts]*|[^/]*\.csproj)$/;

/** Where a file has the packages for production, and those for development. */
const TABLES: Readonly<Record<string, readonly [string, string]>> = {
  'package.json': ['dependencies', 'devDependencies'],
  'composer.json': ['require', 'require-dev'],
  'pyproject.toml': ['tool.poetry.dependencies', 'tool.poetry.group.*.dependencies'],
  Pipfile: ['packages', 'dev-packages'],
  'Cargo.toml': ['dependencies', 'dev-dependencies'],
};

/** Python's tools take all these separators for the same. */
export const normalizePythonName = (name: string): string => name.toLowerCase().replaceAll(/[-_.]+/g, '-');

export const PYTHON_LIST = /\.(?:txt|in)$|(?:^|\/)(?:pyproject\.toml|Pipfile|setup\.(?:py|cfg))$/;

/** `celery[redis]>=5` gives `celery` and `celery[redis]`. */
export function namesInRequirement(line: string): string[] {
  const [, name, extras] = /^\s*(\w[\w.-]*)(?:\[([^\]]*)\])?/.exec(line.slice(0, 200).replaceAll('_', '-')) ?? [];
  return name === undefined ? [] : [name, ...(extras?.split(',').map((extra) => `${name}[${extra.trim()}]`) ?? [])];
}

export function isInvalidManifest(source: string, text: string): boolean {
  const file = path.posix.basename(source);
  return Object.hasOwn(TABLES, file) && text.trim() !== '' && parseDocument(file, text) === undefined;
}

/** `text` has no comments, unless it is JSON or TOML. */
export function listPackages(source: string, text: string): Package[] {
  const listed = (names: readonly string[], isForDevelopment = false): Package[] =>
    names.map((name) => ({
      name: PYTHON_LIST.test(source) ? normalizePythonName(name) : name.toLowerCase(),
      source,
      isForDevelopment,
    }));
  const required = (lines: readonly string[], isForDevelopment = false): Package[] =>
    lines.flatMap((line) => {
      const range = /[=~>]=.*/.exec(line.slice(0, 200).replace(/;.*/s, ''))?.[0] ?? '';
      return listed(namesInRequirement(line), isForDevelopment).map((each) => ({ ...each, range }));
    });
  const matches = (pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, name = '']) => name);
  const file = path.posix.basename(source);
  const tables = TABLES[file];
  if (tables !== undefined) {
    const document = parseDocument(file, text);
    const named = tables.flatMap((table, index) =>
      valuesAt(document, table)
        .flatMap(entriesOf)
        .flatMap(([name, range]) =>
          listed([name], index > 0).map((each) => ({ ...each, range: typeof range === 'string' ? range : '' })),
        ),
    );
    const [own, optional, groups] = [
      'project.dependencies',
      'project.optional-dependencies.*',
      'dependency-groups.*',
    ].map((place) => textsAt(document, place));
    return [...named, ...required(own ?? []), ...required([...(optional ?? []), ...(groups ?? [])], true)];
  }
  if (/\.(?:txt|in)$/.test(file)) return required(text.split(/[\r\n]/), /dev|test|local/.test(file));
  // An indented gem is in a group.
  if (file === 'Gemfile')
    return [
      ...[...text.matchAll(/^gem[ (]+["']([\w-]+)(?!.{0,200}groups?: )(?:["'], ["']([^"'\n]{1,40}))?/gm)].flatMap(
        ([, name = '', range = '']) => listed([name]).map((each) => ({ ...each, range })),
      ),
      ...listed(matches(/\bgem[ (]+["']([\w-]+)/g), true),
    ];
  if (file === 'go.mod') return listed(matches(/\s[\w-]{1,60}\.\w{1,9}\/(\S{1,200}?)(?:\/v\d+)? v\d/g));
  return listed(matches(/([\w.-]+)/g));
}
