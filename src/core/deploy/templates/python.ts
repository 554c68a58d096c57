import path from 'node:path';
import type { PythonRecipe } from '../recipe/python';
import { listenNote, versionNote, type Draft } from './draft';
import { cmd, expose, HEADER_BYTES, lines } from './text';
import { defineWithTools, LIBRARIES } from './withTools';

/** The app may make folders in these. */
const WRITABLE = '/app /home/app /data /media /mnt /opt /run /srv /var /var/cache /var/lib /var/log'.split(' ');
const COPY_CODE = 'COPY --chown=app:app . .';

/** As variables, the servers' settings also reach a command in the Procfile. */
const dockerfile = ({ start, ...app }: PythonRecipe): string => lines`
  FROM python:${app.version}-slim
  ENV PYTHONUNBUFFERED=1 PIP_NO_CACHE_DIR=1 PIP_DISABLE_PIP_VERSION_CHECK=1
  ${app.loadsLibpq && 'RUN apt-get -qq update && apt-get -qq install --no-install-recommends libpq5 && rm -rf /var/lib/apt/lists/*'}
  ${WITH_TOOLS}
  # The app does not run as root. If it writes to another folder, add it here.
  RUN echo 'app:x:1000:1000::/home/app:/bin/sh' >> /etc/passwd && echo 'app:x:1000:' >> /etc/group \
    && set -- ${[...WRITABLE, ...app.topFolders].join(' ')} \
    && mkdir -p "$@" && chown app:app "$@"
  WORKDIR /app
  ${install(app)}
  USER app
  ${start.framework?.steps}
  # Requests come from the router, so gunicorn and uvicorn may trust what it says about HTTPS.
  ENV FORWARDED_ALLOW_IPS="*" UVICORN_HOST=0.0.0.0 FLASK_RUN_HOST=0.0.0.0
  ENV GUNICORN_CMD_ARGS="--limit-request-field_size ${HEADER_BYTES}" UVICORN_H11_MAX_INCOMPLETE_EVENT_SIZE=${HEADER_BYTES}
  ${expose(start.port)}
  ${cmd(start.command)}
`;

/** The tools are removed in the step that has installed them, so they take no room in the image. */
const WITH_TOOLS = defineWithTools({
  packages:
    'gcc g++ make pkg-config git libpq-dev default-libmysqlclient-dev libffi-dev libjpeg-dev libxslt1-dev zlib1g-dev',
  signs: String.raw`subprocess-exited|fail.* build|build.* fail|\bgit\b`,
  after: lines`
    xargs -r apt-mark manual < ${LIBRARIES} > /dev/null
    apt-get -qq autopurge -o APT::AutoRemove::RecommendsImportant=0 -o APT::AutoRemove::SuggestsImportant=0 > /dev/null
    apt-get clean; rm -rf /var/lib/apt/lists/*
  `,
});

type Installed = Omit<PythonRecipe, 'start'>;

function install(app: Installed): string {
  const { tool, lists } = app.installation;
  if (tool === 'uv' || tool === 'poetry' || tool === 'pipenv') return installWith(tool, app);
  return lines`
    ${lists?.map((name) => `COPY ${name} ${path.posix.dirname(name)}/`) ?? COPY_CODE}
    ${tool === 'requirements' && `RUN with-tools pip install -r ${app.installation.file}`}
    ${tool === 'package' && 'RUN with-tools pip install .'}
    ${tool === 'project' && INSTALL_DEPENDENCIES}
    ${app.extras.length > 0 && `RUN pip install ${app.extras.join(' ')}`}
    ${lists && COPY_CODE}
  `;
}

const UV_SYNC = 'uv sync --frozen --no-dev --no-cache';

/** Each fills /app/.venv. With its settings, `uv run` downloads nothing when a process starts. */
const TOOLS = {
  uv: { settings: 'UV_PYTHON=/usr/local/bin/python UV_NO_SYNC=1', command: `${UV_SYNC} --no-install-project` },
  poetry: { settings: 'POETRY_VIRTUALENVS_IN_PROJECT=true', command: 'poetry install --only main --no-root' },
  pipenv: { settings: 'PIPENV_VENV_IN_PROJECT=1', command: 'pipenv install --python /usr/local/bin/python' },
};

function installWith(
  tool: keyof typeof TOOLS,
  { installation: { lists }, extras, keepsTool, isPackage }: Installed,
): string {
  const run = (command: string): string =>
    keepsTool
      ? `RUN with-tools ${command} && rm -rf /root/.cache`
      : lines`
          RUN /usr/local/bin/python -m venv /tmp/tool && /tmp/tool/bin/pip install --quiet --no-compile ${tool} \
            && with-tools /tmp/tool/bin/${command} \
            && rm -rf /tmp/tool /root/.cache
        `;
  return lines`
    ENV ${TOOLS[tool].settings}
    ${keepsTool ? `RUN pip install ${tool}` : `# No command of the app calls ${tool}, so it does not stay in the image.`}
    ${lists ? `COPY ${lists.join(' ')} ./` : COPY_CODE}
    ${run(TOOLS[tool].command)}
    ${extras.length > 0 && `RUN pip --python .venv/bin/python install ${extras.join(' ')}`}
    ENV PATH=/app/.venv/bin:$PATH
    ${lists && COPY_CODE}
    ${tool === 'uv' && isPackage && run(`${UV_SYNC} --inexact`)}
  `;
}

const INSTALL_DEPENDENCIES = lines`
  RUN python -c "import tomllib; print(*tomllib.load(open('pyproject.toml', 'rb'))['project'].get('dependencies', []), sep='\n')" > /tmp/requirements.txt \
    && with-tools pip install -r /tmp/requirements.txt
`;

export function writePython(recipe: PythonRecipe): Draft {
  const { framework, port, choosesAddress, hasOtherServer } = recipe.start;
  return {
    kind: framework === undefined ? 'Python' : `Python with ${framework.name}`,
    source: recipe.source,
    dockerfile: dockerfile(recipe),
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
      ...recipe.passedOver.map((file) => `The packages that are only in \`${file}\` are not installed.`),
    ],
    packages: { list: recipe.installation.file, missing: recipe.missingPackage },
  };
}
