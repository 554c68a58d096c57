/** The steps that install a Node project's packages and build it. */
import { BUILD_HEAP, PUBLIC_VARIABLE_LINES, PLACEHOLDER_MARK } from '../../core/model/apps/buildVariables';
import type { Cache } from '../../core/deploy/project/frameworks/framework';
import { listedForNode } from '../../core/deploy/project/frameworks/frameworks';
import type { NodeBuild } from '../recipe/nodeBuild';
import type { Lists } from '../recipe/nodePackages';
import { beginStage } from './debian';
import { copyNeededManifests, installOptionsOf, manifestsStage } from './member';
import { env, lines } from './text';

/** The newest Debian of the versions whose usual image has an older one. Some compiled modules need the C library of Debian 13. */
const DEBIANS: Readonly<Record<string, string>> = {
  12: '-bullseye',
  14: '-bullseye',
  16: '-bookworm',
  22: '-trixie',
  24: '-trixie',
  25: '-trixie',
};

export const imageOf = ({ version }: NodeBuild): string => `node:${version}${DEBIANS[version] ?? ''}-slim`;

/** Where the image has the app. */
export const folderOf = ({ member }: NodeBuild): string => (member === undefined ? '/app' : `/app/${member.folder}`);

const hasTools = ({ debian }: NodeBuild): boolean => debian.tools.length > 0;

const runsBuildScript = ({ script, member }: NodeBuild): boolean =>
  script !== undefined || (member !== undefined && member.builtFirst.length > 0);

/**
 * Begins the first stage. The default of the heap is for older agents and other builders. Without `nodedir`, node-gyp would download the
 * headers that the image has.
 */
export const firstStage = (build: NodeBuild, name: string, installOptions = ''): string => lines`
  ${build.member && build.lists && [manifestsStage(imageOf(build)), '']}
  ${beginStage(imageOf(build), [...build.debian.tools, ...build.debian.libraries], name)}
  ${hasTools(build) && 'ENV npm_config_nodedir=/usr/local'}
  ${installManager(build)}
  ${build.needsBun && installBun(build)}
  ${runsBuildScript(build) && !hasTools(build) && ROOT_CERTIFICATES}
  WORKDIR /app
  # The cluster sets this to the memory that a build may use.
  ARG ${BUILD_HEAP}=1536
  ENV NODE_OPTIONS=--max-old-space-size=$${BUILD_HEAP}
  ${build.member && [copyNeededManifests(build.member), build.lists && 'COPY --from=manifests /app .']}
  ${build.lists && [copyLists(build.lists), hasRefusedLock(build) && ABOUT_REFUSED_LOCK, `RUN ${installPackages(build)}${installOptions}`]}
`;

/** All that needs the project's code. */
export const buildSteps = (build: NodeBuild): string => lines`
  ${build.placeholders.size > 0 && '# A build has no configuration. The running app gets the real values.'}
  ${env([...build.placeholders].map(([name, value]) => `${name}=${value}`))}
  COPY . .
  ${!build.lists && [hasRefusedLock(build) && ABOUT_REFUSED_LOCK, runHook(installPackages(build), build)]}
  ${build.hasDevEngines && ALLOW_NPM}
  ${build.lists?.hooks.map((hook) => runHook(`${build.manager.name} run ${hook}`, build))}
  ${build.member && `WORKDIR ${folderOf(build)}`}
  ${build.before}
  ${runsBuildScript(build) && PUBLIC_VARIABLE_LINES}
  ${build.member?.builtFirst.map((folder) => `RUN cd /app/${folder} && ${build.manager.name} run build`)}
  ${build.script !== undefined && runBuild(`${build.manager.name} run ${build.script}`, build)}
  ${build.placeholders.size > 0 && REFUSE_PLACEHOLDERS}
`;

export function hasBuildSteps(build: NodeBuild): boolean {
  const { lists, hasDevEngines, before } = build;
  return lists === undefined || lists.hooks.length > 0 || hasDevEngines || before.length > 0 || runsBuildScript(build);
}

const ROOT_CERTIFICATES = lines`
  # Build tools other than Node need root certificates too.
  RUN mkdir -p /etc/ssl/certs \
    && node -p "tls.rootCertificates.join('\n')" >> /etc/ssl/certs/ca-certificates.crt
`;

/** Installers of git's hooks fail without a repository. */
const runHook = (command: string, build: NodeBuild): string =>
  hasTools(build) ? `RUN git init -q && ${command} && rm -rf .git` : `RUN ${command}`;

const copyLists = ({ files, hasPatches, hooks }: Lists): string => lines`
  COPY ${files.join(' ')} ./
  ${hasPatches && 'COPY patches patches'}
  ${hooks.length > 0 && "# The project's own scripts need its code, so they run later."}
  ${hooks.length > 0 && `RUN npm pkg delete --force ${hooks.map((hook) => `scripts.${hook}`).join(' ')}`}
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

/** Each release supports only the versions of Node of its time. */
function corepackFor({ version }: NodeBuild): string {
  if (Number(version) < 18) return 'corepack@0.17';
  return Number(version) < 22 ? 'corepack@0.33' : 'corepack@0.34';
}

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
    : [
        `ENV YARN_NODE_LINKER=node-modules COREPACK_HOME=${COREPACK_HOME}`,
        installGlobally(`--force ${corepackFor(build)}`),
      ];
}

/** npm 11, which came with Node 24, refuses such a lock file in `npm ci`, but keeps to its versions in `npm install`. */
const hasRefusedLock = ({ manager, version }: NodeBuild): boolean =>
  manager.name === 'npm' && manager.lacksOptional && Number(version) >= 24;

const ABOUT_REFUSED_LOCK =
  '# The lock file lacks optional packages, so only npm 10 can check it. Once it has them, "npm ci" is enough.';

function installPackages(build: NodeBuild): string {
  const { manager, member } = build;
  const ofMember = member === undefined ? [] : installOptionsOf(member, manager);
  const forMember = (command: string): string => [command, ...ofMember].join(' ');
  if (hasRefusedLock(build))
    return `${forMember('npx --yes npm@10 ci --dry-run --ignore-scripts')} && ${forMember('npm install')}`;
  if (manager.name === 'npm') return forMember(manager.isLocked ? 'npm ci' : 'npm install');
  const options = [
    manager.isLocked && (manager.name === 'yarn' && !manager.isClassic ? '--immutable' : '--frozen-lockfile'),
    manager.name === 'pnpm' && manager.runsAllScripts && '--config.dangerously-allow-all-builds=true',
  ];
  return [manager.name, 'install', ...options, ...ofMember].filter(Boolean).join(' ');
}

const ALLOW_NPM = lines`
  # With this field, npm and npx would refuse to run here.
  RUN npm pkg delete devEngines --force
`;

const run = (cache: Cache | undefined, folder: string, command: string): string =>
  cache === undefined
    ? `RUN ${command}`
    : lines`
        RUN --mount=type=cache,target=${folder}/${cache.folder} \
          ${cache.stale !== undefined && `rm -rf ${cache.folder}/${cache.stale};`} \
          ${command}
      `;

function runBuild(command: string, build: NodeBuild): string {
  const { cache, withoutPages, skipsPages } = build;
  const folder = folderOf(build);
  if (withoutPages === undefined || !skipsPages) return run(cache, folder, command);
  return lines`
    # A build has no database and no keys, so pages are rendered on request.
    ${withoutPages.commands(command).map((each, index) => run(index === 0 ? cache : undefined, folder, each))}
  `;
}

const BUNDLES = [
  'build',
  'dist',
  ...listedForNode((node) => [node.bundles ?? []])
    .reverse()
    .flat(),
];

const REFUSE_PLACEHOLDERS = lines`
  RUN if grep -rls ${PLACEHOLDER_MARK} ${BUNDLES.join(' ')} | grep .; then \
    echo "Error: the build copied a placeholder into these files. Make the app read its values when it runs."; exit 1; fi
`;
