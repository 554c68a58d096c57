import path from 'node:path';
import { listFiles, readCode } from '../code/code';
import { recognize } from '../frameworks/frameworks';
import { findDjango, type Django } from './django';
import { readManifest } from '../code/manifest';
import { misfit } from '../code/outputs';
import { isPlain, type Project } from '../code/project';
import {
  command,
  findPort,
  HEADER_BYTES,
  listenNote,
  portLines,
  PYTHON_COMMAND,
  readWebCommand,
  shellCommand,
  textOf,
  type Template,
} from './project';
import { chooseVersion, readPin, unmetVersionNote } from './versions';

const VERSIONS = ['3.13', '3.12', '3.14', '3.11', '3.10', '3.9', '3.8'];
const PORT = 8000;
const FLASK_PORT = 5000;
export const PACKAGE_LISTS = ['requirements.txt', 'pyproject.toml', 'Pipfile'];
const SCRIPTS = ['wsgi.py', 'asgi.py', 'main.py', 'app.py', 'server.py', 'run.py', 'api.py', '__init__.py'];
const NOT_THE_APP = /^(?:tests?|venv|env|docs|examples?|migrations|scripts|node_modules)$/;
/** Common packages that need a compiler, git or a library, which only the large image has. */
const NEEDS_COMPILER = /\b(?:psycopg2?|mysqlclient|uwsgi)(?![\w-]|\[binary)|git\+https/i;
const MAX_FOLDERS = 30;
const MAX_FILES = 200;

/** Signs that a script starts a web server. */
const SERVES = /port\b(?<!import|export|report)|serve|listen|\.launch\(|\b(?:app|ui|uvicorn|web)\.run/i;
/** As variables, these settings also reach a command in the Procfile. */
const SERVER_SETTINGS = [
  '# Requests come from the router, so gunicorn and uvicorn may trust what it says about HTTPS.',
  'ENV FORWARDED_ALLOW_IPS="*" UVICORN_HOST=0.0.0.0 FLASK_RUN_HOST=0.0.0.0',
  `ENV GUNICORN_CMD_ARGS="--limit-request-field_size ${HEADER_BYTES}" UVICORN_H11_MAX_INCOMPLETE_EVENT_SIZE=${HEADER_BYTES}`,
];
const PROXY_NOTE =
  'The app must trust the header `X-Forwarded-Proto`, or its forms and redirects fail behind HTTPS. gunicorn and uvicorn are already configured to trust it.';

interface Start {
  readonly framework?: string;
  readonly cmd: string;
  /** Steps of the build after the installation. */
  readonly steps?: readonly string[];
  /** The packages that `cmd` runs, which the app need not list. */
  readonly server?: string | undefined;
  readonly port?: number;
  readonly notes?: readonly string[];
}

export const python: Template = async (project) => {
  const { names } = project;
  const source = [...PACKAGE_LISTS, 'manage.py', ...SCRIPTS].find((name) => names.has(name));
  if (source === undefined) return undefined;
  const isListed = PACKAGE_LISTS.includes(source);
  const web = await readWebCommand(project);
  if (web !== undefined && /^(?:node|npm|pnpm|yarn) /.test(web) && !PYTHON_COMMAND.test(web)) return undefined;
  const start = await findStart(project, web);
  if (start === undefined)
    // If the folder has an index.html, it is taken for a static site that only uses Python as a tool.
    return [...names, ...(await project.list('public'))].includes('index.html')
      ? undefined
      : misfit('a Python project in which no web server was found', 'Add a Procfile with a web line, or a Dockerfile.');
  const pyproject = await project.read('pyproject.toml');
  const pinned = (await readPin(project, 'python'))?.version;
  const range = /^(?:requires-python|python|python_version) *= *["']([^"']*)/m.exec(
    pyproject + (await project.read('Pipfile')),
  );
  const fitting = pinned?.startsWith('3.') === true ? pinned : chooseVersion(VERSIONS, pinned ?? range?.[1] ?? '');
  const version = fitting ?? '3.13';
  const listed = [pyproject, await project.read('requirements.txt'), await project.read('Pipfile')].join('\n');
  const ask = recognize(await readCode(project, isListed ? [] : await listFiles(project), false));
  const unlisted = ask('build').flatMap(({ value }) => value.packages ?? []);
  const dockerfile = textOf(
    `FROM python:${version}${NEEDS_COMPILER.test(listed) ? '' : '-slim'}`,
    'ENV PYTHONUNBUFFERED=1 PIP_NO_CACHE_DIR=1 PIP_DISABLE_PIP_VERSION_CHECK=1',
    'WORKDIR /app',
    ...(await installLines(project, pyproject, version, [start.server ?? [], unlisted].flat().join(' ') || undefined)),
    ...(start.steps ?? []),
    ...SERVER_SETTINGS,
    ...portLines(start.port ?? PORT),
    start.cmd,
  );
  return {
    kind: start.framework === undefined ? 'Python' : `Python with ${start.framework}`,
    source,
    dockerfile,
    ignored: ['.venv', 'venv', '**/__pycache__'],
    notes: [
      ...(fitting === undefined ? [unmetVersionNote('Python', version)] : []),
      ...(start.notes ?? []),
      ...((await readManifest(project))?.scripts['build'] === undefined
        ? []
        : [
            'The build script of `package.json` is not run. Run it first, and make sure that `.dockerignore` does not exclude its output.',
          ]),
      ...(isListed ? [] : ['The folder has no `requirements.txt`. If the app imports more packages, add one first.']),
    ],
  };
};

/** requirements.txt and the lists that it includes. Undefined: they name a package in the folder. */
async function listRequirementFiles(project: Project): Promise<string[] | undefined> {
  const files = new Set(['requirements.txt']);
  for (const file of files) {
    const text = await project.read(file);
    if (!isPlain(file) || files.size > MAX_FOLDERS || /^[ \t]*(?:-e|--editable|\.)|file:|\.whl\b/m.test(text))
      return undefined;
    for (const [, name = ''] of text.matchAll(/^[ \t]*(?:-[rc]|--requirement|--constraint)[ =]*(\S+)/gm))
      files.add(path.posix.join(path.posix.dirname(file), name));
  }
  return [...files];
}

async function installLines(project: Project, pyproject: string, version: string, server?: string): Promise<string[]> {
  const { names } = project;
  const withServer = (pip = 'pip'): string[] => (server === undefined ? [] : [`RUN ${pip} install ${server}`]);
  // The packages are installed before the code is copied, so that the next build keeps them, unless some of them are in the folder.
  const hasLocalPackages = /[{,] ?(?:path|file|workspace) ?=|tool\.uv\.workspace|@ ?file:/.test(
    pyproject + (await project.read('Pipfile')),
  );
  const inVenv = (tool: string, lists: readonly string[], install: string): string[] => [
    `RUN pip install ${tool}`,
    hasLocalPackages ? 'COPY . .' : `COPY ${lists.filter((name) => names.has(name)).join(' ')} ./`,
    `RUN ${install}`,
    ...withServer('pip --python .venv/bin/python'),
    'ENV PATH=/app/.venv/bin:$PATH',
    ...(hasLocalPackages ? [] : ['COPY . .']),
  ];
  if (names.has('uv.lock')) {
    const sync = 'uv sync --frozen --no-dev --no-cache';
    const lists = ['pyproject.toml', 'uv.lock', 'uv.toml'];
    return [...inVenv('uv', lists, `${sync} --no-install-project`), `RUN ${sync} --inexact --python .venv/bin/python`];
  }
  if (names.has('requirements.txt')) {
    const install = ['RUN pip install -r requirements.txt', ...withServer()];
    const lists = await listRequirementFiles(project);
    if (lists === undefined) return ['COPY . .', ...install];
    return [...lists.map((name) => `COPY ${name} ${path.posix.dirname(name)}/`), ...install, 'COPY . .'];
  }
  if (names.has('poetry.lock') || pyproject.includes('[tool.poetry'))
    return inVenv(
      'poetry',
      ['pyproject.toml', 'poetry.lock', 'poetry.toml'],
      'POETRY_VIRTUALENVS_IN_PROJECT=true poetry install --only main --no-root',
    );
  if (names.has('Pipfile'))
    return inVenv('pipenv', ['Pipfile', 'Pipfile.lock'], 'PIPENV_VENV_IN_PROJECT=1 pipenv install');
  if (!/^\[project\]/m.test(pyproject)) return [...withServer(), 'COPY . .'];
  // Most apps are no package that pip could install. tomllib came with Python 3.11.
  if (Number(version.slice(2)) < 11) return ['COPY . .', 'RUN pip install .', ...withServer()];
  return [
    'COPY pyproject.toml ./',
    `RUN python -c "import tomllib; print(*tomllib.load(open('pyproject.toml', 'rb'))['project'].get('dependencies', []), sep='\\n')" > /tmp/requirements.txt \\`,
    '  && pip install -r /tmp/requirements.txt',
    ...withServer(),
    'COPY . .',
  ];
}

async function findStart(project: Project, web: string | undefined): Promise<Start | undefined> {
  const files = await readSources(project);
  const django = await findDjango(project, files);
  if (django !== undefined) return startDjango(django, web);
  if (web !== undefined) return startProcfile(web, files.get(/\S+\.py\b/.exec(web)?.[0] ?? ''));
  for (const [file, text] of files) {
    const start = startFramework(file, text);
    if (start !== undefined) return start;
  }
  const script = SCRIPTS.slice(2, -1).find((name) => SERVES.test(files.get(name) ?? ''));
  if (script === undefined) return undefined;
  const port = findPort([files.get(script) ?? ''], PORT);
  return { cmd: command('python', script), port, notes: [listenNote(port)] };
}

/** `script`: the text of the file that the command runs. */
function startProcfile(web: string, script = ''): Start {
  const port = findPort([web, script], /\bflask .*run\b/.test(web) ? FLASK_PORT : PORT);
  const servers = [...new Set(web.match(/\b(?:gunicorn|uvicorn)\b/g))];
  const notes = [listenNote(port), ...(servers.length === 0 ? [PROXY_NOTE] : [])];
  return { cmd: shellCommand(web), server: servers.join(' ') || undefined, port, notes };
}

const gunicorn = (folder: string, app: string): string =>
  `exec gunicorn --bind 0.0.0.0:$PORT --threads 4${folder === '' ? '' : ` --chdir ${folder}`} ${app}`;

const uvicorn = (folder: string, app: string): string =>
  `exec uvicorn --host 0.0.0.0 --port $PORT${folder === '' ? '' : ` --app-dir ${folder}`} ${app}`;

/** uvicorn refuses WebSockets without a library for them. */
const WITH_WEBSOCKETS = 'uvicorn wsproto';

function startDjango({ folder, module, isAsync, collect, notes }: Django, web: string | undefined): Start {
  const steps = (otherwise = ''): string[] =>
    collect === undefined
      ? []
      : [
          `ARG DJANGO_SETTINGS_MODULE=${collect.settings}`,
          '# A build has no configuration. If the settings need a value to load, put a placeholder before the command.',
          `RUN ${[...collect.placeholders, collect.command].join(' ')}${otherwise}`,
        ];
  if (web !== undefined) {
    const start = startProcfile(web);
    const all = [...notes, ...(start.notes ?? [])];
    return { ...start, framework: 'Django', steps: web.includes('collectstatic') ? [] : steps(), notes: all };
  }
  // Settings that load only with the real configuration get another try when the process starts.
  const first =
    collect === undefined
      ? ''
      : `[ ! -e /collect-at-start ] || ${collect.command} --settings \${DJANGO_SETTINGS_MODULE:-${collect.settings}} && `;
  return {
    framework: 'Django',
    steps: steps(' || touch /collect-at-start'),
    cmd: shellCommand(
      first + (isAsync ? uvicorn(folder, `${module}.asgi:application`) : gunicorn(folder, `${module}.wsgi`)),
    ),
    server: isAsync ? WITH_WEBSOCKETS : 'gunicorn',
    notes,
  };
}

function startFramework(file: string, text: string): Start | undefined {
  if (/^(?:import|from) streamlit\b/m.test(text)) {
    const cmd = shellCommand(`exec streamlit run ${file} --server.port $PORT --server.address 0.0.0.0`);
    return { framework: 'Streamlit', cmd, server: 'streamlit' };
  }
  const [, variable, made] = /^(\w+)(?::[ \w.]+)? *= *(?:\w+\.)?(Flask|FastAPI)\(/m.exec(text) ?? [];
  const framework = made ?? /\b(Flask|FastAPI)\(/.exec(text)?.[1];
  const factory = /^def (create_app|make_app)\(/m.exec(text)?.[1];
  const name = variable ?? /^(app|application) *= *\w+\(/m.exec(text)?.[1];
  if (framework === undefined || (name ?? factory) === undefined) return undefined;
  const folder = isBelowSrc(file, text) ? 'src' : '';
  const module = file
    .slice(folder === '' ? 0 : 'src/'.length)
    .replace(/(?:\/__init__)?\.py$/, '')
    .replaceAll('/', '.');
  if (framework === 'Flask')
    return {
      framework,
      cmd: shellCommand(gunicorn(folder, name === undefined ? `'${module}:${factory ?? ''}()'` : `${module}:${name}`)),
      server: 'gunicorn',
    };
  const app = name === undefined ? `--factory ${module}:${factory ?? ''}` : `${module}:${name}`;
  return { framework, cmd: shellCommand(uvicorn(folder, app)), server: WITH_WEBSOCKETS };
}

/** `src` is no part of a module's name, unless the app imports it as a package. */
function isBelowSrc(file: string, text: string): boolean {
  const isPackage =
    /^(?:from|import) src\b/m.test(text) ||
    file === 'src/__init__.py' ||
    (/^src\/[^/]+$/.test(file) && /^from \./m.test(text));
  return file.startsWith('src/') && !isPackage;
}

/** The texts of the files that may start the app, the likeliest first: any at the top, and the usual names below it. */
async function readSources(project: Project): Promise<ReadonlyMap<string, string>> {
  const foldersIn = (names: Iterable<string>): string[] =>
    [...names].filter((name) => /^[a-z]\w*$/i.test(name) && !NOT_THE_APP.test(name)).slice(0, MAX_FOLDERS);
  const folders = [...foldersIn(project.names), ...foldersIn(await project.list('src')).map((name) => `src/${name}`)];
  const files = [
    ...SCRIPTS.slice(0, -1),
    ...[...project.names]
      .filter((name) => name.endsWith('.py') && !/^(?:test|conftest|__init__)/.test(name))
      .slice(0, MAX_FILES),
    ...folders.flatMap((folder) => ['manage.py', ...SCRIPTS].map((name) => `${folder}/${name}`)),
  ];
  const sources = new Map<string, string>();
  for (const file of new Set(files.filter(isPlain))) {
    const text = await project.read(file);
    if (text !== '') sources.set(file, text);
  }
  return sources;
}
