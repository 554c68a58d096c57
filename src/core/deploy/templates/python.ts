import path from 'node:path';
import type { PythonRecipe } from '../recipe/python';
import { listenNote, versionNote, type Draft } from './draft';
import { cmd, expose, HEADER_BYTES, lines } from './text';
import { defineWithTools, LIBRARIES } from './withTools';

/** As variables, the servers' settings also reach a command in the Procfile. */
const dockerfile = ({ start, ...app }: PythonRecipe): string => lines`
  FROM python:${app.version}-slim
  ENV PYTHONUNBUFFERED=1 PIP_NO_CACHE_DIR=1 PIP_DISABLE_PIP_VERSION_CHECK=1
  ${app.loadsLibpq && 'RUN apt-get -qq update && apt-get -qq install --no-install-recommends libpq5 && rm -rf /var/lib/apt/lists/*'}
  ${WITH_TOOLS}
  WORKDIR /app
  ${install(app)}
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

const UV_SYNC = 'uv sync --frozen --no-dev --no-cache';
const IN_VENV = {
  uv: `${UV_SYNC} --no-install-project`,
  poetry: 'POETRY_VIRTUALENVS_IN_PROJECT=true poetry install --only main --no-root',
  pipenv: 'PIPENV_VENV_IN_PROJECT=1 pipenv install --python /usr/local/bin/python',
};

function install({ installation: { tool, lists }, extras }: Pick<PythonRecipe, 'installation' | 'extras'>): string {
  if (tool === 'uv' || tool === 'poetry' || tool === 'pipenv')
    return lines`
      RUN pip install ${tool}
      COPY ${lists ? `${lists.join(' ')} ./` : '. .'}
      RUN with-tools env ${IN_VENV[tool]}
      ${extras.length > 0 && `RUN pip --python .venv/bin/python install ${extras.join(' ')}`}
      ENV PATH=/app/.venv/bin:$PATH
      ${lists && 'COPY . .'}
      ${tool === 'uv' && `RUN ${UV_SYNC} --inexact --python .venv/bin/python`}
    `;
  return lines`
    ${lists?.map((name) => `COPY ${name} ${path.posix.dirname(name)}/`) ?? 'COPY . .'}
    ${tool === 'requirements' && 'RUN with-tools pip install -r requirements.txt'}
    ${tool === 'package' && 'RUN with-tools pip install .'}
    ${tool === 'project' && INSTALL_DEPENDENCIES}
    ${extras.length > 0 && `RUN pip install ${extras.join(' ')}`}
    ${lists && 'COPY . .'}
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
    ],
  };
}
