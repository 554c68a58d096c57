/** Decides how a Python app is built. */
import type { Code } from '../facts/code';
import type { Outline } from '../facts/folder';
import { isPlain } from '../facts/project';
import { MAX_LISTS, PACKAGE_LISTS, type PythonFacts } from '../facts/python';
import { recognize } from '../frameworks/frameworks';
import { runsPython } from './commands';
import type { Misfit } from './misfit';
import { findTopFolders } from './pythonFolders';
import { choosePythonStart, type PythonStart } from './pythonStart';
import { choosePythonVersion, isHeldBelow } from './pythonVersion';
import type { ImageVersion } from './versions';

export interface Installation {
  /** `project` is pip with the list in pyproject.toml, and `package` is pip with the app as a package. */
  readonly tool: 'uv' | 'poetry' | 'pipenv' | 'requirements' | 'project' | 'package' | 'none';
  /** The files that are enough for it, so that the next build keeps the packages. Absent: it needs the code. */
  readonly lists: readonly string[] | undefined;
}

export interface PythonRecipe extends ImageVersion {
  readonly kind: 'python';
  /** The file by which the language was recognized. */
  readonly source: string;
  /** It loads PostgreSQL's library only when it runs, so the build shows no sign of that. */
  readonly loadsLibpq: boolean;
  readonly installation: Installation;
  /** What is installed beside the project's list. */
  readonly extras: readonly string[];
  /** A command calls the tool of the installation, as in `uv run`. */
  readonly keepsTool: boolean;
  /** The app is a package itself, which uv installs when the code is there. */
  readonly isPackage: boolean;
  /** The folders at the top of the file system in which the app writes. */
  readonly topFolders: readonly string[];
  readonly start: PythonStart;
  /** The folders that hold an environment for the user's computer. */
  readonly environments: readonly string[];
  readonly hasList: boolean;
  /** Its package.json has a build script, which the image can't run. */
  readonly hasNodeBuild: boolean;
}

const minorOf = (version: string): number => Number(version.split('.')[1]);

/** Old packages import pkg_resources without asking for it. Images have lacked it since Python 3.12, and setuptools since version 82. */
const needsOldSetuptools = ({ ranges }: PythonFacts, { version, reason }: ImageVersion): boolean =>
  minorOf(version) >= 12 &&
  !ranges.has('setuptools') &&
  (reason === 'oldPackages' || isHeldBelow(ranges, 'gunicorn', '21'));

const loadsLibpq = ({ ranges }: PythonFacts): boolean =>
  ranges.has('psycopg') && !ranges.has('psycopg-binary') && !ranges.has('psycopg[binary]');

function listRequirements({ requirements }: PythonFacts): string[] | undefined {
  const needsCode = ([file, text]: [string, string]): boolean =>
    !isPlain(file) || /^[ \t]*(?:-e|--editable|\.)|file:|\.whl\b/m.test(text);
  return requirements.size > MAX_LISTS || [...requirements].some(needsCode) ? undefined : [...requirements.keys()];
}

/** Poetry reads the licence that pyproject.toml names. */
const isLicence = (name: string): boolean => /^(?:licen[cs]e|copying)/i.test(name) && isPlain(name);

function chooseInstallation(names: ReadonlySet<string>, project: PythonFacts, version: string): Installation {
  const { pyproject, pipfile } = project;
  const hasLocalPackages = /[{,] ?(?:path|file|workspace) ?=|tool\.uv\.workspace|@ ?file:/.test(pyproject + pipfile);
  const by = (tool: Installation['tool'], ...lists: string[]): Installation => ({
    tool,
    lists: hasLocalPackages ? undefined : lists.filter((name) => names.has(name)),
  });
  if (names.has('uv.lock')) return by('uv', 'pyproject.toml', 'uv.lock', 'uv.toml');
  if (names.has('requirements.txt')) return { tool: 'requirements', lists: listRequirements(project) };
  if (names.has('poetry.lock') || pyproject.includes('[tool.poetry'))
    return by('poetry', 'pyproject.toml', 'poetry.lock', 'poetry.toml', ...[...names].filter(isLicence));
  if (names.has('Pipfile')) return by('pipenv', 'Pipfile', 'Pipfile.lock');
  if (!/^\[project\]/m.test(pyproject)) return { tool: 'none', lists: [] };
  // Most apps are no package that pip could install. tomllib came with Python 3.11.
  return minorOf(version) < 11 ? { tool: 'package', lists: undefined } : { tool: 'project', lists: ['pyproject.toml'] };
}

const startsNode = (web = ''): boolean => /^(?:node|npm|pnpm|yarn) /.test(web) && !runsPython(web);

/** A folder with an index.html is taken for a static site that only uses Python as a tool. */
const hasPage = ({ sites }: Outline): boolean => sites.some(({ root }) => root === '.' || root === 'public');

export function choosePython(folder: Outline, code: Code): PythonRecipe | Misfit | undefined {
  const { python, names, web } = folder;
  if (python === undefined || startsNode(web)) return undefined;
  const start = choosePythonStart(python, web);
  if (start === undefined) return hasPage(folder) ? undefined : { misfit: 'noPythonServer' };
  const { source } = python;
  const image = choosePythonVersion(python);
  const hasList = PACKAGE_LISTS.includes(source);
  const unlisted = hasList ? [] : recognize(code)('build').flatMap(({ value }) => value.packages ?? []);
  const installation = chooseInstallation(names, python, image.version);
  return {
    kind: 'python',
    source,
    ...image,
    loadsLibpq: loadsLibpq(python),
    installation,
    keepsTool: [web ?? '', ...folder.commands].some((line) => line.includes(`${installation.tool} run `)),
    isPackage: /^\[build-system\]|^package *= *true/m.test(python.pyproject),
    topFolders: findTopFolders(code),
    extras: [...start.packages, ...unlisted, ...(needsOldSetuptools(python, image) ? ["'setuptools<81'"] : [])],
    start,
    environments: python.environments,
    hasList,
    hasNodeBuild: folder.node?.manifest.scripts['build'] !== undefined,
  };
}
