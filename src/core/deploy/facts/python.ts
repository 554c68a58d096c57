import path from 'node:path';
import { readDjango, type DjangoFacts } from './django';
import { readPin } from './pins';
import { isPlain, readAll, type Project } from './project';
import { readRanges, type Ranges } from './pythonPackages';

export interface PythonFacts {
  /** The file by which the language was recognized. */
  readonly source: string;
  /** The version, such as `3.12`, that a file such as .python-version names. */
  readonly pinned: string | undefined;
  /** The versions that pyproject.toml or the Pipfile allows. */
  readonly range: string;
  /** The versions that files made on the user's computer show, the most reliable first. */
  readonly inUse: readonly { readonly file: string; readonly version: string }[];
  /** The folders that hold a virtual environment. */
  readonly environments: readonly string[];
  readonly ranges: Ranges;
  readonly pyproject: string;
  readonly pipfile: string;
  /** By name, the texts of requirements.txt and of the lists that it includes. */
  readonly requirements: ReadonlyMap<string, string>;
  /** By name, the texts of the files that may start the app, the likeliest first. */
  readonly sources: ReadonlyMap<string, string>;
  readonly django: DjangoFacts | undefined;
}

export const PACKAGE_LISTS = ['requirements.txt', 'pyproject.toml', 'Pipfile'];
/** The usual names of a file that is run as a program. */
export const SCRIPTS = ['main.py', 'app.py', 'server.py', 'run.py', 'api.py'];
/** Lists beyond this number are named, but not read. */
export const MAX_LISTS = 30;

const MODULES = ['wsgi.py', 'asgi.py', ...SCRIPTS];
const NOT_THE_APP = /^(?:tests?|venv|env|docs|examples?|migrations|scripts|node_modules)$/;
const MAX_FOLDERS = 30;
const MAX_FILES = 200;

async function readRequirements(project: Project): Promise<ReadonlyMap<string, string>> {
  const lists = new Map([['requirements.txt', '']]);
  for (const file of lists.keys()) {
    const text = isPlain(file) && lists.size <= MAX_LISTS ? await project.read(file) : '';
    lists.set(file, text);
    for (const [, name = ''] of text.matchAll(/^[ \t]*(?:-[rc]|--requirement|--constraint)[ =]*(\S+)/gm)) {
      const included = path.posix.join(path.posix.dirname(file), name);
      lists.set(included, lists.get(included) ?? '');
    }
  }
  return lists;
}

/** Any file at the top, and the usual names below it. */
async function listSources(project: Project): Promise<string[]> {
  const foldersIn = (names: Iterable<string>): string[] =>
    [...names].filter((name) => /^[a-z]\w*$/i.test(name) && !NOT_THE_APP.test(name)).slice(0, MAX_FOLDERS);
  const folders = [...foldersIn(project.names), ...foldersIn(await project.list('src')).map((name) => `src/${name}`)];
  return [
    ...MODULES,
    ...[...project.names]
      .filter((name) => name.endsWith('.py') && !/^(?:test|conftest|__init__)/.test(name))
      .slice(0, MAX_FILES),
    ...folders.flatMap((folder) => ['manage.py', ...MODULES, '__init__.py'].map((name) => `${folder}/${name}`)),
  ];
}

/** By the name of each folder that has one, the text of its pyvenv.cfg. */
async function readEnvironments(project: Project): Promise<[string, string][]> {
  const folders = [...project.names].filter((name) => /^\.?[\w-]+$/.test(name)).slice(0, MAX_FILES);
  const texts = await Promise.all(folders.map((folder) => project.read(`${folder}/pyvenv.cfg`)));
  return folders.flatMap((folder, index): [string, string][] => (texts[index] ? [[folder, texts[index]]] : []));
}

async function readVersionsInUse(
  project: Project,
  environments: readonly [string, string][],
  requirements: ReadonlyMap<string, string>,
): Promise<PythonFacts['inUse']> {
  const shownBy = (file: string, version: string | undefined) => (version === undefined ? [] : { file, version });
  // Files from before Python 3.10 were more likely committed by accident, years ago.
  const compiled = (await project.list('__pycache__')).flatMap((name) => /\.cpython-3(\d\d)\./.exec(name)?.[1] ?? []);
  return [
    ...environments.flatMap(([folder, text]) =>
      shownBy(`${folder}/pyvenv.cfg`, /^version(?:_info)? *= *(3\.\d{1,2})\b/m.exec(text)?.[1]),
    ),
    ...[...requirements].flatMap(([file, text]) =>
      shownBy(file, /^#.* by pip-compile with python (3\.\d{1,2})\b/im.exec(text.slice(0, 500))?.[1]),
    ),
    ...compiled
      .sort()
      .slice(-1)
      .flatMap((minor) => shownBy('__pycache__', `3.${minor}`)),
  ];
}

/** Pipenv accepts any patch release if it is given the interpreter. */
const rangeIn = (pyproject: string, pipfile: string): string =>
  /^(?:requires-python|python) *= *["']([^"'\n]{0,200})/m.exec(pyproject)?.[1] ??
  /^python_(?:full_)?version *= *["'](\d(?:\.\d+)?)/m.exec(pipfile)?.[1] ??
  '';

export async function readPython(project: Project): Promise<PythonFacts | undefined> {
  const source = [...PACKAGE_LISTS, 'manage.py', ...MODULES, '__init__.py'].find((name) => project.names.has(name));
  if (source === undefined) return undefined;
  const sources = await readAll(project, await listSources(project));
  const pyproject = await project.read('pyproject.toml');
  const pipfile = await project.read('Pipfile');
  const requirements = await readRequirements(project);
  const environments = await readEnvironments(project);
  return {
    source,
    pinned: (await readPin(project, 'python'))?.version,
    range: rangeIn(pyproject, pipfile),
    inUse: await readVersionsInUse(project, environments, requirements),
    environments: environments.map(([folder]) => folder),
    ranges: await readRanges(project, [...requirements.values()]),
    pyproject,
    pipfile,
    requirements,
    sources,
    django: await readDjango(project, sources),
  };
}
