import path from 'node:path';
import { combine, PYTHON_TOOLS } from '../recipe/debian';
import type { PythonRecipe } from '../recipe/python';
import type { WebServer } from '../recipe/pythonStart';
import { beginStage } from './debian';
import { listenNote, versionNote, type Draft } from './draft';
import { NEEDS_TOOLS, type Fallback } from '../../core/deploy/drafts/fallbacks';
import { cmd, expose, HEADER_BYTES, lines } from './text';

/** The app may make folders in these. */
const WRITABLE = '/app /data /media /mnt /opt /run /srv /var /var/cache /var/lib /var/log'.split(' ');
const COPY_CODE = 'COPY --chown=app:app . .';
const PIP_SETTINGS = 'PIP_NO_CACHE_DIR=1 PIP_DISABLE_PIP_VERSION_CHECK=1';
/** The app's user can't write bytecode beside the packages, so each start would compile them again. */
const UV_SYNC = 'uv sync --frozen --no-dev --no-cache --compile-bytecode';

/** As variables, they also reach a command in the Procfile. */
const SERVER_SETTINGS: Readonly<Record<WebServer, string>> = {
  gunicorn: `GUNICORN_CMD_ARGS="--limit-request-field_size ${HEADER_BYTES}"`,
  uvicorn: `UVICORN_HOST=0.0.0.0 UVICORN_H11_MAX_INCOMPLETE_EVENT_SIZE=${HEADER_BYTES}`,
  flask: 'FLASK_RUN_HOST=0.0.0.0',
};

/** Each fills /app/.venv. With its settings, `uv run` downloads nothing when a process starts. */
const MANAGERS = [
  { name: 'uv', settings: 'UV_PYTHON=/usr/local/bin/python UV_NO_SYNC=1', command: `${UV_SYNC} --no-install-project` },
  {
    name: 'poetry',
    settings: 'POETRY_VIRTUALENVS_IN_PROJECT=true',
    command: 'poetry install --only main --no-root --compile',
  },
  { name: 'pipenv', settings: 'PIPENV_VENV_IN_PROJECT=1', command: 'pipenv install --python /usr/local/bin/python' },
];
type Manager = (typeof MANAGERS)[number];

/** Undefined: pip installs the packages. */
const managerOf = ({ installation }: PythonRecipe): Manager | undefined =>
  MANAGERS.find(({ name }) => name === installation.tool);

const installManager = ({ name, settings }: Manager): string[] => [`ENV ${settings}`, `RUN pip install ${name}`];

const imageOf = ({ version }: PythonRecipe): string => `python:${version}-slim`;

/** A build stage keeps compilers and the package manager out of the image. Without either, it would only cost time. */
function dockerfile(app: PythonRecipe): string {
  const hasBuildStage = app.debian.tools.length > 0 || managerOf(app) !== undefined;
  return lines`
    ${hasBuildStage && [buildStage(app), '']}
    ${beginStage(imageOf(app), app.debian.libraries)}
    ENV PYTHONUNBUFFERED=1 ${PIP_SETTINGS}
    # If the app writes to another folder, add it here.
    RUN useradd --create-home --user-group app && install -d -o app -g app \
      ${[...WRITABLE, ...app.topFolders].join(' ')}
    WORKDIR /app
    ${hasBuildStage ? copyBuilt(app) : installInPlace(app)}
    USER app
    ${app.start.framework?.steps}
    # Requests come from the router, so the server may trust their headers.
    ENV FORWARDED_ALLOW_IPS="*"
    ${app.servers.map((server) => `ENV ${SERVER_SETTINGS[server]}`)}
    ${expose(app.start.port)}
    ${cmd(app.start.command)}
  `;
}

function copyLists({ installation: { lists } }: PythonRecipe): string[] | undefined {
  if (lists === undefined) return undefined;
  const folderOf = (name: string): string => path.posix.dirname(name);
  return [...new Set(lists.map(folderOf))].map(
    (folder) => `COPY ${lists.filter((name) => folderOf(name) === folder).join(' ')} ${folder}/`,
  );
}

/** pip can't install the list in pyproject.toml without the project itself. */
const INSTALL_DEPENDENCIES = lines`
  RUN python -c "import tomllib; project = tomllib.load(open('pyproject.toml', 'rb'))['project']; \
    print(*project.get('dependencies', []), sep='\n')" > /tmp/requirements.txt
  RUN pip install -r /tmp/requirements.txt
`;

const installWithPip = ({ installation, extras }: PythonRecipe) => [
  installation.tool === 'requirements' && `RUN pip install -r ${installation.file}`,
  installation.tool === 'package' && 'RUN pip install .',
  installation.tool === 'project' && INSTALL_DEPENDENCIES,
  extras.length > 0 && `RUN pip install ${extras.join(' ')}`,
];

const installInPlace = (app: PythonRecipe): string => lines`
  ${copyLists(app) ?? COPY_CODE}
  ${installWithPip(app)}
  ${app.installation.lists && COPY_CODE}
`;

const installsItself = ({ installation, isPackage }: PythonRecipe): boolean => installation.tool === 'uv' && isPackage;

const installWithManager = ({ command }: Manager, app: PythonRecipe): string => lines`
  RUN ${command}
  ${app.extras.length > 0 && `RUN pip --python .venv/bin/python install ${app.extras.join(' ')}`}
  ${installsItself(app) && !app.installation.lists && `RUN ${UV_SYNC} --inexact`}
`;

function buildStage(app: PythonRecipe): string {
  const manager = managerOf(app);
  return lines`
    ${beginStage(imageOf(app), app.debian.tools, 'build')}
    ${manager ? installManager(manager) : ['RUN python -m venv /opt/venv', 'ENV PATH=/opt/venv/bin:$PATH']}
    WORKDIR /app
    ${copyLists(app) ?? 'COPY . .'}
    ${manager ? installWithManager(manager, app) : installWithPip(app)}
  `;
}

/** In the last stage, this step leaves the layer of the packages as it is. */
const INSTALL_PROJECT = lines`
  RUN --mount=type=bind,from=build,source=/usr/local/bin,target=/tmp/bin \
    /tmp/bin/${UV_SYNC} --inexact --python /usr/local/bin/python
`;

function copyBuilt(app: PythonRecipe): string {
  const manager = managerOf(app);
  const environment = manager ? '/app/.venv' : '/opt/venv';
  // An installation that has the code may add files to it, so all of /app is copied then.
  const hasCode = app.installation.lists === undefined;
  return lines`
    ${app.keepsTool && manager && installManager(manager)}
    ${(!hasCode || !manager) && `COPY --from=build ${environment} ${environment}`}
    ENV PATH=${environment}/bin:$PATH
    ${hasCode ? 'COPY --from=build --chown=app:app /app /app' : COPY_CODE}
    ${installsItself(app) && !hasCode && INSTALL_PROJECT}
  `;
}

const LACKS_TOOLS =
  /subprocess-exited|metadata-generation-failed|Failed (?:to build [`\w]|building wheel)|PEP ?517 build|Command errored out|Cannot find command 'git'|Git executable not found/;

function withTools(app: PythonRecipe): PythonRecipe {
  // The app's own package may be the one with C code, and only the build stage has a compiler.
  const lists = installsItself(app) ? undefined : app.installation.lists;
  return { ...app, debian: combine(app.debian, PYTHON_TOOLS), installation: { ...app.installation, lists } };
}

function listFallbacks(app: PythonRecipe): Fallback[] {
  const forTools = { sign: LACKS_TOOLS, reason: NEEDS_TOOLS, dockerfile: dockerfile(withTools(app)) };
  if (app.start.framework?.withoutSteps === undefined) return [forTools];
  const { sign, reason, line } = app.start.framework.withoutSteps;
  const start = { ...app.start, framework: undefined, command: ['sh', '-c', line] };
  return [{ sign, reason, dockerfile: dockerfile({ ...app, start }) }, forTools];
}

export function writePython(recipe: PythonRecipe): Draft {
  const { framework, port, choosesAddress, hasOtherServer } = recipe.start;
  return {
    kind: framework === undefined ? 'Python' : `Python with ${framework.name}`,
    source: recipe.source,
    dockerfile: dockerfile(recipe),
    fallbacks: listFallbacks(recipe),
    ignored: [...new Set(['.venv', 'venv', ...recipe.environments]), '**/__pycache__'],
    notes: [
      versionNote('Python', recipe),
      ...(framework?.notes ?? []),
      choosesAddress && listenNote(port),
      hasOtherServer &&
        'The app must trust the header `X-Forwarded-Proto`, or its forms and redirects fail behind HTTPS. gunicorn and uvicorn are already configured to trust it.',
      recipe.hasNodeBuild &&
        'The build script of `package.json` is not run. Run it first, and make sure that `.dockerignore` does not exclude its output.',
      !recipe.hasList && 'The folder has no `requirements.txt`. If the app imports more packages, add one first.',
    ],
    packages: { list: recipe.installation.file, missing: recipe.missingPackage },
  };
}
