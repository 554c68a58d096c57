/** Finds the one list of Python packages that a generated Dockerfile installs, and by which the plan goes. */
import path from 'node:path';
import type { Code } from './code';
import { listPackages, PYTHON_LIST, type Package } from './packages';
import { isPlain, readAll, type Project } from './project';
import { readRanges, type Ranges } from './pythonPackages';

interface Candidate {
  /** `project` is pip with the list in pyproject.toml, and `package` is pip with the app as a package. */
  readonly tool: 'uv' | 'poetry' | 'pipenv' | 'requirements' | 'project' | 'package';
  readonly file: string;
  readonly lock?: string;
}

export interface PackageList extends Candidate {
  /** By name, the texts of the file and of the lists that it includes. */
  readonly texts: ReadonlyMap<string, string>;
  /** The packages for production that these name. */
  readonly names: readonly string[];
  /** It also has the packages of the lock file. */
  readonly ranges: Ranges;
}

/** Lists beyond this number are named, but not read. */
export const MAX_LISTS = 30;

/** The names of pip's lists, the likeliest first. Windows and macOS open a file by any spelling. */
const REQUIREMENTS = [
  /^requirements\.txt$/i,
  /^requirements[/._-](?:prod|production|deploy)\.txt$|^prod(?:uction)?[._-]requirements\.txt$/i,
  /^requirements[/._-](?:base|common|main|requirements)\.txt$/i,
  /^requirements\.in$/i,
];
const PROJECT_FILES = ['pyproject.toml', 'setup.cfg', 'setup.py'];

/** Each framework, and the packages that install it. */
export const FRAMEWORK_PACKAGES: Readonly<Record<string, RegExp>> = {
  django: /django|^(?:dj-|drf-|wagtail|channels|mezzanine|coderedcms)/,
  fastapi: /fastapi|^(?:gradio|nicegui|chainlit|langserve|litellm|chromadb|google-adk|vllm)/,
  flask: /flask|^(?:dash|connexion|eve|flasgger|mlflow|functions-framework)\b/,
  streamlit: /streamlit/,
};

async function findCandidates(project: Project): Promise<Candidate[]> {
  const { names } = project;
  const pyproject = await project.read('pyproject.toml');
  const files = [...names];
  for (const folder of files.filter((name) => /^requirements$/i.test(name)))
    files.push(...(await project.list(folder)).map((name) => `${folder}/${name}`));
  const [usual = [], ...others] = REQUIREMENTS.map((pattern) =>
    files.filter((file) => pattern.test(file)).map((file): Candidate => ({ tool: 'requirements', file })),
  );

  const found: Candidate[] = [];
  if (names.has('uv.lock')) found.push({ tool: 'uv', file: 'pyproject.toml', lock: 'uv.lock' });
  found.push(...usual);
  if (names.has('poetry.lock') || pyproject.includes('[tool.poetry'))
    found.push({ tool: 'poetry', file: 'pyproject.toml', lock: 'poetry.lock' });
  if (names.has('Pipfile')) found.push({ tool: 'pipenv', file: 'Pipfile', lock: 'Pipfile.lock' });
  if (/^[ \t]*\[project\]/m.test(pyproject)) found.push({ tool: 'project', file: 'pyproject.toml' });
  found.push(...others.flat());
  for (const [file, text] of await readAll(project, ['setup.cfg', 'setup.py']))
    if (text.includes('install_requires')) found.push({ tool: 'package', file });
  return found;
}

async function readWithIncluded(project: Project, first: string): Promise<ReadonlyMap<string, string>> {
  const texts = new Map([[first, '']]);
  for (const file of texts.keys()) {
    const text = isPlain(file) && texts.size <= MAX_LISTS ? await project.read(file) : '';
    texts.set(file, text);
    for (const [, name = ''] of text.matchAll(/^[ \t]*(?:-[rc]|--requirement|--constraint)[ =]*(\S+)/gm)) {
      const included = path.posix.join(path.posix.dirname(file), name);
      texts.set(included, texts.get(included) ?? '');
    }
  }
  return texts;
}

/** Such a list installs a folder or an address, and so packages that it does not name. */
const isOpenEnded = ({ texts }: PackageList): boolean =>
  [...texts.values()].some((text) =>
    /^[ \t]*(?:-e|--editable|\.|(?:-r *)?https?:)|git\+|uv\.workspace|@ ?(?:file|https?):|[{,] ?(?:path|git|workspace) ?=/m.test(
      text,
    ),
  );

export const mayInstall = (list: PackageList, framework: string): boolean =>
  list.ranges.has(framework) ||
  list.names.some((name) => FRAMEWORK_PACKAGES[framework]?.test(name)) ||
  isOpenEnded(list);

/** The one to install comes first: the likeliest that has the app's framework, or else the likeliest that has any package. */
export async function readLists(project: Project, framework = ''): Promise<PackageList[]> {
  const all: PackageList[] = [];
  for (const candidate of await findCandidates(project)) {
    const texts = await readWithIncluded(project, candidate.file);
    all.push({ ...candidate, texts, ...(await readRanges(project, texts, candidate.lock)) });
  }
  const withFramework = framework === '' ? undefined : all.find((list) => mayInstall(list, framework));
  const likeliest = withFramework ?? all.find((list) => list.names.length > 0 || isOpenEnded(list)) ?? all[0];
  if (likeliest === undefined) return [];
  // A list for production often includes the usual one, and adds to it.
  const chosen = all.find(({ file, texts }) => !likeliest.texts.has(file) && texts.has(likeliest.file)) ?? likeliest;
  return [chosen, ...all.filter(({ file }) => !chosen.texts.has(file))];
}

/** The other lists that name packages which the first one lacks. */
export function findPassedOver([chosen, ...others]: readonly PackageList[]): string[] {
  if (chosen === undefined || isOpenEnded(chosen)) return [];
  const fuller = others.filter(({ names }) => names.some((name) => !isListed(chosen, name)));
  return [...new Set(fuller.map(({ file }) => file))];
}

/** A frozen list has `celery` where its source has `celery[redis]`. */
const isListed = ({ ranges }: PackageList, name: string): boolean => ranges.has(name.replace(/\[.*/, ''));

/** Whether a Dockerfile shows that it installs this list, and no other. */
export function installsOnly(dockerfile: string, { file }: PackageList): boolean {
  const text = dockerfile.replaceAll(/^[ \t]*#.*|\\\r?\n/gm, '');
  const commands = text.match(/\bpip[\d.]* [^\n&;]*/g)?.join(' ') ?? '';
  const named = [...commands.matchAll(/\s(?:-r|--requirement)[ =]*(\S+)/g)]
    .map(([, name = '']) => name)
    // A file that a step writes is only a copy of another list.
    .filter((name) => !text.includes(`> ${name}`));
  if (/\bpipenv\b/.test(text)) named.push('Pipfile');
  if (/pyproject\.toml|setup\.py|\b(?:poetry|pdm|uv (?:sync|export))\b/.test(text) || /[ "'][./]/.test(commands))
    named.push(PROJECT_FILES.includes(file) ? file : 'pyproject.toml');
  return named.length > 0 && named.every((name) => name === file);
}

/** The code with the Python packages of this list in place of those of all lists. */
export function withPackagesOf(list: PackageList | undefined, code: Code): Code {
  if (list === undefined || isOpenEnded(list)) return code;
  const own = [...list.texts].flatMap(([file, text]) => listPackages(file, code.texts.get(file) ?? text));
  const isInstalled = ({ name, source }: Package): boolean => !PYTHON_LIST.test(source) || isListed(list, name);
  return { ...code, packages: [...own, ...code.packages.filter(isInstalled)] };
}
