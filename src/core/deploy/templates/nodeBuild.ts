/** The stages that install a Node project's packages and build it. */
import { BUILD_HEAP, PUBLIC_VALUE_LINES } from '../../model/buildValues';
import type { Cache } from '../frameworks/framework';
import { listedForNode } from '../frameworks/frameworks';
import type { NodeBuild } from '../recipe/nodeBuild';
import type { Lists, Manager } from '../recipe/nodePackages';
import { HOST, MARK } from '../recipe/placeholders';
import { lines } from './text';
import { defineWithTools } from './withTools';

/** The usual images of these versions are Debian 10, whose packages are no longer on the mirrors. */
const DEBIANS: Readonly<Record<string, string>> = { 12: '-bullseye', 14: '-bullseye', 16: '-bookworm' };

export const imageOf = ({ version }: NodeBuild): string => `node:${version}${DEBIANS[version] ?? ''}-slim`;

/** The default of the heap is for older agents and other builders. */
export const buildStages = (build: NodeBuild): string => lines`
  FROM ${imageOf(build)} AS ${build.lists ? 'packages' : 'build'}
  ${build.setup}
  ${installManager(build)}
  ${build.needsBun && installBun(build)}
  ${WITH_TOOLS}
  # The image has no root certificates for programs other than Node.
  RUN mkdir -p /etc/ssl/certs && node -p "require('tls').rootCertificates.join('\n')" >> /etc/ssl/certs/ca-certificates.crt
  WORKDIR /app
  # Node's own heap limit is too low on a small server. The cluster sets this value to what a build may use.
  ARG ${BUILD_HEAP}=1536
  ENV NODE_OPTIONS=--max-old-space-size=$${BUILD_HEAP}
  ${build.lists && installFromLists(build.lists, build.manager)}
  ${build.placeholders.size > 0 && '# A build has no configuration. The running app gets the real values.'}
  ${[...build.placeholders].map(([name, value]) => `ENV ${name}=${value}`)}
  COPY . .
  ${!build.lists && `RUN with-tools ${installPackages(build.manager)}`}
  ${build.hasDevEngines && ALLOW_NPM}
  ${build.lists?.hooks.map((hook) => `RUN with-tools ${build.manager.name} run ${hook}`)}
  ${build.before}
  ${build.script !== undefined && [PUBLIC_VALUE_LINES, runBuild(`with-tools ${build.manager.name} run ${build.script}`, build)]}
  ${build.placeholders.size > 0 && REFUSE_PLACEHOLDERS}
`;

/** node-gyp would download the headers that the image has. Installers of git's hooks fail without a repository. */
const WITH_TOOLS = defineWithTools({
  packages: 'gcc g++ make python3 pkg-config git ca-certificates libpq-dev',
  signs: String.raw`gyp ERR|spawn.* ENOENT|: (command )?not found|\bgit\b|be built`,
  before: 'export npm_config_nodedir=/usr/local; git init -q -b main',
  after: 'rm -rf .git',
});

const installFromLists = ({ files, hasPatches, hooks }: Lists, manager: Manager): string => lines`
  COPY ${files.join(' ')} ./
  ${hasPatches && 'COPY patches patches'}
  ${hooks.length > 0 && "# The project's own scripts need its code, so they run later."}
  ${hooks.length > 0 && `RUN npm pkg delete --force ${hooks.map((hook) => `scripts.${hook}`).join(' ')}`}
  RUN with-tools ${installPackages(manager)}

  FROM packages AS build
`;

export const COREPACK_HOME = '/opt/corepack';

const installGlobally = (words: string, leftovers = '/root/.npm'): string =>
  `RUN npm install --global ${words} && rm -rf ${leftovers}`;

/** Bun's install script chooses one of several programs that npm has downloaded. npm 12 runs it only on request. */
export const installBun = ({ version }: NodeBuild, bun = '1'): string =>
  installGlobally(
    `${Number(version) > 26 ? '--allow-scripts=bun ' : ''}bun@${bun}`,
    '/root/.npm "$(npm root --global)/bun/node_modules"',
  );

export function installManager(build: NodeBuild): string[] {
  const { manager } = build;
  if (manager.name === 'npm') return [];
  if (manager.name === 'bun') return [installBun(build, manager.version)];
  // Before a script, pnpm would install what it takes for outdated.
  if (manager.name === 'pnpm')
    return ['ENV pnpm_config_verify_deps_before_run=false', installGlobally(`pnpm@${manager.version}`)];
  // Images up to Node 25 have Yarn 1 already, later ones have neither.
  return manager.isClassic
    ? [installGlobally('--force yarn@1')]
    : [`ENV YARN_NODE_LINKER=node-modules COREPACK_HOME=${COREPACK_HOME}`, installGlobally('--force corepack')];
}

function installPackages(manager: Manager): string {
  if (manager.name === 'npm') return manager.isLocked ? 'npm ci' : 'npm install';
  const options = [
    manager.isLocked && (manager.name === 'yarn' && !manager.isClassic ? '--immutable' : '--frozen-lockfile'),
    manager.name === 'pnpm' && manager.runsAllScripts && '--config.dangerously-allow-all-builds=true',
  ];
  return [manager.name, 'install', ...options].filter(Boolean).join(' ');
}

const ALLOW_NPM = lines`
  # With this field, npm and npx would refuse to run here.
  RUN npm pkg delete devEngines --force
`;

const run = (cache: Cache | undefined, command: string): string =>
  cache === undefined
    ? `RUN ${command}`
    : lines`
        RUN --mount=type=cache,target=/app/${cache.folder} \
          ${cache.stale !== undefined && `rm -rf ${cache.folder}/${cache.stale};`} \
          ${command}
      `;

/** Without the second build, a page that catches the database's error would be published empty. */
const runBuild = (command: string, { cache, withoutPages }: NodeBuild): string =>
  withoutPages === undefined
    ? run(cache, command)
    : lines`
        # A build has no database and no keys. If a page needs them, pages are rendered when they are requested.
        ${run(cache, `{ ${command} || touch /tmp/failed; } 2>&1 | tee /tmp/log;`)} \
          if grep -qE '${HOST}|${withoutPages.signs}' /tmp/log; then \
            ${withoutPages.command.replaceAll(' && ', ' && \\\n    ')}; \
          else [ ! -e /tmp/failed ]; fi
      `;

const BUNDLES = [
  'build',
  'dist',
  ...listedForNode((node) => [node.bundles ?? []])
    .reverse()
    .flat(),
];

const REFUSE_PLACEHOLDERS = lines`
  RUN if grep -rl ${MARK} $(ls -d ${BUNDLES.join(' ')} 2>/dev/null) /dev/null; then \
    echo "Error: the build copied a placeholder into these files. Make the app read its values when it runs."; exit 1; fi
`;
