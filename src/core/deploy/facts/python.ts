import path from 'node:path';
import { readDjango, type DjangoFacts } from './django';
import { readPin } from './pins';
import { isPlain, readAll, type Project } from './project';

export interface PythonFacts {
  /** The file by which the language was recognized. */
  readonly source: string;
  /** The version, such as `3.12`, that a file such as .python-version names. */
  readonly pinned: string | undefined;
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

export async function readPython(project: Project): Promise<PythonFacts | undefined> {
  const source = [...PACKAGE_LISTS, 'manage.py', ...MODULES, '__init__.py'].find((name) => project.names.has(name));
  if (source === undefined) return undefined;
  const sources = await readAll(project, await listSources(project));
  return {
    source,
    pinned: (await readPin(project, 'python'))?.version,
    pyproject: await project.read('pyproject.toml'),
    pipfile: await project.read('Pipfile'),
    requirements: await readRequirements(project),
    sources,
    django: await readDjango(project, sources),
  };
}
