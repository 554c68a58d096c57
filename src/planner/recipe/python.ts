/** Decides how a Python app is built. */
import type { Code } from '../../core/deploy/project/facts/code';
import type { Outline } from '../facts/folder';
import { isPlain } from '../../core/deploy/project/facts/project';
import type { PythonFacts } from '../../core/deploy/project/facts/python';
import { MAX_LISTS, mayInstall, type PackageList } from '../../core/deploy/project/facts/pythonLists';
import { recognize } from '../../core/deploy/project/frameworks/frameworks';
import { lacksKnownStart } from '../../core/deploy/project/frameworks/pythonServers';
import { runsPython } from './commands';
import { chooseDebianForPython, type DebianPackages } from './debian';
import type { Misfit } from './misfit';
import { findTopFolders } from './pythonFolders';
import { choosePythonStart, listServers, type PythonStart, type WebServer } from './pythonStart';
import { choosePythonVersion, isHeldBelow } from './pythonVersion';
import type { ImageVersion } from '../../core/deploy/project/facts/versions';

export interface Installation {
  readonly tool: PackageList['tool'] | 'none';
  /** The list of packages. Empty: there is none. */
  readonly file: string;
  /** The files that are enough for it, so that the next build keeps the packages. Absent: it needs the code. */
  readonly lists: readonly string[] | undefined;
}

export interface PythonRecipe extends ImageVersion {
  readonly kind: 'python';
  /** The file by which the language was recognized. */
  readonly source: string;
  readonly debian: DebianPackages;
  /** The web servers that a command of the app may start. */
  readonly servers: readonly WebServer[];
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
  /** The files with further packages, which are not installed. */
  readonly passedOver: readonly string[];
  /** The app's framework, if nothing installs it. */
  readonly missingPackage: string | undefined;
  /** Its package.json has a build script, which the image can't run. */
  readonly hasNodeBuild: boolean;
}

const minorOf = (version: string): number => Number(version.split('.')[1]);

/** Old packages import pkg_resources without asking for it. Images have lacked it since Python 3.12, and setuptools since version 82. */
const needsOldSetuptools = ({ ranges }: PythonFacts, { version, reason }: ImageVersion): boolean =>
  minorOf(version) >= 12 &&
  !ranges.has('setuptools') &&
  (reason === 'oldPackages' || isHeldBelow(ranges, 'gunicorn', '21'));

function listRequirements(requirements: PackageList['texts']): string[] | undefined {
  const needsCode = ([file, text]: [string, string]): boolean =>
    !isPlain(file) || /^[ \t]*(?:-e|--editable|\.)|file:|\.whl\b/m.test(text);
  return requirements.size > MAX_LISTS || [...requirements].some(needsCode) ? undefined : [...requirements.keys()];
}

/** Poetry reads the licence that pyproject.toml names. */
const isLicence = (name: string): boolean => /^(?:licen[cs]e|copying)/i.test(name) && isPlain(name);

function chooseInstallation(names: ReadonlySet<string>, project: PythonFacts, version: string): Installation {
  const { pyproject, pipfile, list } = project;
  if (list === undefined) return { tool: 'none', file: '', lists: [] };
  const { tool, file } = list;
  const hasLocalPackages = /[{,] ?(?:path|file|workspace) ?=|tool\.uv\.workspace|@ ?file:/.test(pyproject + pipfile);
  const from = (...lists: string[]): Installation => ({
    tool,
    file,
    lists: hasLocalPackages ? undefined : lists.filter((name) => names.has(name)),
  });
  if (tool === 'requirements') return { tool, file, lists: listRequirements(list.texts) };
  if (tool === 'uv') return from(file, 'uv.lock', 'uv.toml');
  if (tool === 'poetry') return from(file, 'poetry.lock', 'poetry.toml', ...[...names].filter(isLicence));
  if (tool === 'pipenv') return from(file, 'Pipfile.lock');
  // Most apps are no package that pip could install. tomllib came with Python 3.11.
  if (tool === 'project' && minorOf(version) >= 11) return { tool, file, lists: [file] };
  return { tool: 'package', file, lists: undefined };
}

function findMissingPackage(python: PythonFacts, start: PythonStart, unlisted: readonly string[]): string | undefined {
  const { list } = python;
  const framework = start.framework?.name.toLowerCase() ?? python.framework;
  if (framework === undefined || [...start.packages, ...unlisted].includes(framework)) return undefined;
  return list !== undefined && mayInstall(list, framework) ? undefined : framework;
}

const startsNode = (web = ''): boolean => /^(?:node|npm|pnpm|yarn) /.test(web) && !runsPython(web);

/** A folder with an index.html is taken for a static site that only uses Python as a tool. */
const hasPage = ({ sites }: Outline): boolean => sites.some(({ root }) => root === '.' || root === 'public');

export function choosePython(folder: Outline, code: Code): PythonRecipe | Misfit | undefined {
  const { python, names, web } = folder;
  if (python === undefined || startsNode(web)) return undefined;
  const start = choosePythonStart(python, web);
  if (start === undefined) return hasPage(folder) ? undefined : (lacksKnownStart(code) ?? { misfit: 'noPythonServer' });
  const { source } = python;
  const image = choosePythonVersion(python);
  const hasList = python.list !== undefined;
  const isListUnread = code.unread.some((each) => python.list?.texts.has(each.source));
  const unlisted = hasList ? [] : recognize(code)('build').flatMap(({ value }) => value.packages ?? []);
  const installation = chooseInstallation(names, python, image.version);
  return {
    kind: 'python',
    source,
    ...image,
    debian: chooseDebianForPython(python.ranges),
    servers: listServers(python, start),
    installation,
    keepsTool: [web ?? '', ...folder.commands].some((line) => line.includes(`${installation.tool} run `)),
    isPackage: /^\[build-system\]|^package *= *true/m.test(python.pyproject),
    topFolders: findTopFolders(code),
    extras: [...start.packages, ...unlisted, ...(needsOldSetuptools(python, image) ? ["'setuptools<81'"] : [])],
    start,
    environments: python.environments,
    hasList,
    passedOver: python.passedOver,
    missingPackage: isListUnread ? undefined : findMissingPackage(python, start, unlisted),
    hasNodeBuild: folder.node?.manifest.scripts['build'] !== undefined,
  };
}
