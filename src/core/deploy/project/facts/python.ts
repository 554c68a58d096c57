import path from 'node:path';
import { readDjango, type DjangoFacts } from './django';
import { parseDocument, textsAt } from './documents';
import { readPins, type Pin } from './pins';
import { readAll, type Project } from './project';
import { findPassedOver, FRAMEWORK_PACKAGES, readLists, type PackageList } from './pythonLists';
import type { Ranges } from './pythonPackages';

export interface PythonFacts {
  /** The file by which the language was recognized. */
  readonly source: string;
  readonly pins: readonly Pin[];
  /** The versions that pyproject.toml or the Pipfile allows. */
  readonly range: string;
  /** The versions that files made on the user's computer show, the most reliable first. */
  readonly inUse: readonly { readonly file: string; readonly version: string }[];
  /** The folders that hold a virtual environment. */
  readonly environments: readonly string[];
  readonly ranges: Ranges;
  readonly pyproject: string;
  readonly pipfile: string;
  /** The list of packages that is installed. */
  readonly list: PackageList | undefined;
  /** The files with further packages, which are not installed. */
  readonly passedOver: readonly string[];
  /** The package of the web framework that the app imports. */
  readonly framework: string | undefined;
  /** By name, the texts of the files that may start the app, the likeliest first. */
  readonly sources: ReadonlyMap<string, string>;
  readonly django: DjangoFacts | undefined;
}

export const PACKAGE_LISTS = ['requirements.txt', 'pyproject.toml', 'Pipfile'];
/** The usual names of a file that is run as a program. */
export const SCRIPTS = ['main.py', 'app.py', 'server.py', 'run.py', 'api.py'];

const MODULES = ['wsgi.py', 'asgi.py', ...SCRIPTS];
const NOT_THE_APP = /^(?:tests?|venv|env|docs|examples?|migrations|scripts|node_modules)$/;
const MAX_FOLDERS = 30;
const MAX_FILES = 200;

function findFramework(sources: ReadonlyMap<string, string>): string | undefined {
  const imports = new RegExp(String.raw`^(?:from|import) (${Object.keys(FRAMEWORK_PACKAGES).join('|')})\b`, 'm');
  // Other files may be tools that the app does not load.
  const modules = [...sources].filter(([file]) => [...MODULES, '__init__.py'].includes(path.posix.basename(file)));
  return modules.flatMap(([, text]) => imports.exec(text)?.[1] ?? [])[0];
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
  const folders = [...project.names].filter((name) => /^\.?[\w-]+(?:\.\d[\w-]*)*$/.test(name)).slice(0, MAX_FILES);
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

function rangeInPyproject(text: string): string {
  const document = parseDocument('pyproject.toml', text);
  // If a project has both, Poetry's lies within the other.
  const [range = ''] = ['tool.poetry.dependencies.python', 'project.requires-python'].flatMap((key) =>
    textsAt(document, key),
  );
  return range.slice(0, 200);
}

/** Pipenv accepts any patch release if it is given the interpreter. */
function rangeInPipfile(text: string): string {
  const version = /^\d(?:\.\d+)?/.exec(textsAt(parseDocument('Pipfile', text), 'requires.*')[0] ?? '')?.[0];
  return version === undefined ? '' : `${version}.*`;
}

export async function readPython(project: Project): Promise<PythonFacts | undefined> {
  const sign = [...PACKAGE_LISTS, 'manage.py', ...MODULES, '__init__.py'].find((name) => project.names.has(name));
  if (sign === undefined && ![...project.names].some((name) => /requirements|^setup\.(?:py|cfg)$/i.test(name)))
    return undefined;
  const sources = await readAll(project, await listSources(project));
  const django = await readDjango(project, sources);
  const framework = django === undefined ? findFramework(sources) : 'django';
  const lists = await readLists(project, framework);
  const [list] = lists;
  const source = list?.file ?? sign;
  if (source === undefined) return undefined;
  const pyproject = await project.read('pyproject.toml');
  const pipfile = await project.read('Pipfile');
  const environments = await readEnvironments(project);
  const pins = await readPins(project, 'python');
  // A Pipfile that is not installed may be a leftover.
  const followsPipfile = list?.tool === 'pipenv' || pins.length === 0;
  return {
    source,
    pins,
    range: rangeInPyproject(pyproject) || (followsPipfile ? rangeInPipfile(pipfile) : ''),
    inUse: await readVersionsInUse(project, environments, list?.texts ?? new Map()),
    environments: environments.map(([folder]) => folder),
    ranges: list?.ranges ?? new Map(),
    pyproject,
    pipfile,
    list,
    passedOver: findPassedOver(lists),
    framework,
    sources,
    django,
  };
}
