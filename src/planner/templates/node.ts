import { listedForNode } from '../../core/deploy/project/frameworks/frameworks';
import { combine, NODE_TOOLS } from '../recipe/debian';
import type { NodeServerRecipe, NodeSiteRecipe } from '../recipe/node';
import type { NodeBuild } from '../recipe/nodeBuild';
import type { Manager } from '../recipe/nodePackages';
import { beginStage } from './debian';
import { listenNote, routesNote, versionNote, type Draft } from './draft';
import { NEEDS_TOOLS, type Fallback } from '../../core/deploy/drafts/fallbacks';
import { memberNote } from './member';
import {
  buildSteps,
  COREPACK_HOME,
  firstStage,
  folderOf,
  hasBuildSteps,
  imageOf,
  installBun,
  installManager,
} from './nodeBuild';
import { copyConfiguration, LIST_SENT, markHashed, nginxStage } from './site';
import { cmd, expose, HEADER_BYTES, lines } from './text';

/** The stages before the last, and what the last one copies. Packages get a layer of their own, which a change of the code leaves alone. */
interface Layout {
  readonly stages: string;
  readonly copies: readonly string[];
}

interface Upload {
  /** The folder's own .dockerignore lets node_modules in, which must not replace the installed packages. */
  readonly sendsPackages: boolean;
}

const PRUNE = 'RUN npm prune --omit=dev --ignore-scripts && mkdir -p node_modules';

const copy = (stage: string, folder: string): string => `COPY --from=${stage} --chown=node:node ${folder} ${folder}`;

const buildServer = ({ build, afterBuild }: NodeServerRecipe): string[] => [
  buildSteps(build),
  ...afterBuild.map((command) => `RUN ${command}`),
  ...(build.member === undefined ? [] : ['WORKDIR /app']),
];

const withoutBuild = ({ build, packages }: NodeServerRecipe): Layout => ({
  stages: firstStage(build, 'build', packages === 'forProduction' ? ' --omit=dev' : ''),
  copies: [copy('build', '/app'), 'COPY --chown=node:node . /app'],
});

const withoutPackages = (app: NodeServerRecipe): Layout => ({
  stages: lines`
    ${firstStage(app.build, 'build')}
    ${buildServer(app)}
    ${app.packages === 'bundled' && ["# The server's packages are bundled. Remove this if another command needs them.", 'RUN rm -rf node_modules']}
  `,
  copies: [copy('build', '/app')],
});

/** Docker need not read the packages again, because their stage stays in its cache. */
const withInstalledPackages = (app: NodeServerRecipe): Layout => ({
  stages: lines`
    ${firstStage(app.build, 'packages')}
    ${app.packages === 'forProduction' && ['', 'FROM packages AS production-packages', PRUNE]}

    FROM packages AS build
    ${buildServer(app)}
    # Remove this if the build generates files in node_modules.
    RUN rm -rf node_modules
  `,
  copies: [
    copy(app.packages === 'forProduction' ? 'production-packages' : 'packages', '/app/node_modules'),
    copy('build', '/app'),
  ],
});

/** The build may write into node_modules. Without its caches, the layer has the same files each time. */
const withBuiltPackages = (app: NodeServerRecipe): Layout => ({
  stages: lines`
    ${firstStage(app.build, 'build')}
    ${buildServer(app)}
    ${app.packages === 'forProduction' && PRUNE}
    # The packages get a layer of their own, without the caches of the build.
    RUN cd node_modules && rm -rf .cache .tmp .vite .vite-temp .nitro .astro

    FROM build AS code
    RUN rm -rf node_modules
  `,
  copies: [copy('build', '/app/node_modules'), copy('code', '/app')],
});

function chooseLayout(app: NodeServerRecipe, { sendsPackages }: Upload): Layout {
  if (!hasBuildSteps(app.build) && app.afterBuild.length === 0 && !sendsPackages) return withoutBuild(app);
  if (app.packages === 'none' || app.packages === 'bundled') return withoutPackages(app);
  return app.build.keepsPackages ? withInstalledPackages(app) : withBuiltPackages(app);
}

/** Without it, corepack would download Yarn at each start. */
const keepYarn = (manager: Manager): string | false =>
  manager.name === 'yarn' && !manager.isClassic && copy('build', COREPACK_HOME);

function serverDockerfile(app: NodeServerRecipe, upload: Upload): string {
  const { build } = app;
  const { stages, copies } = chooseLayout(app, upload);
  const programs = [...new Set([folderOf(build), '/app'])].map((folder) => `${folder}/node_modules/.bin`);
  return lines`
    ${stages}

    ${beginStage(imageOf(build), build.debian.libraries)}
    ${app.packages !== 'bundled' && [installManager(build), keepYarn(build.manager)]}
    ${app.needsBun && installBun(build)}
    ${copies}
    WORKDIR ${folderOf(build)}
    USER node
    ENV NODE_ENV=production HOST=0.0.0.0 PATH=${programs.join(':')}:$PATH
    ENV NODE_OPTIONS=--max-http-header-size=${HEADER_BYTES}
    ${app.running}
    ${expose(app.port)}
    ${app.isCopyOfScript && '# This is the start script without npm. Change both together.'}
    ${cmd(app.command)}
  `;
}

const siteDockerfile = (site: NodeSiteRecipe): string => lines`
  ${firstStage(site.build, 'build')}
  ${buildSteps(site.hashed === undefined ? site.build : { ...site.build, before: [...site.build.before, LIST_SENT] })}
  RUN for site in ${site.outputs.join(' ')}; do \
      if [ -f $site/index.html ] || [ -f $site/200.html ]; then exec cp -r $site /site; fi; \
    done; echo "The build made no index.html in these folders. Add its output folder to this step."; exit 1
  ${site.hashed !== undefined && markHashed(site.hashed)}

  ${nginxStage('--from=build /site', copyConfiguration(site))}
`;

const LACKS_TOOLS =
  /gyp ERR|couldn't be built|\b(?:git|make|cc|gcc|g\+\+|python3?)"?:? (?:ENOENT|(?:command |executable file )?not found)|(?:spawn|find the binary|not found:) git\b|not a git repo|\bgit (?:rev-parse|clone|ls-remote|version)|x509: certificate/i;

const LACKS_PACKAGE =
  /Cannot find (?:module|package|type)|Can't resolve|(?:Could not|failed to) resolve (?:import )?"|: not found/;

/** A member may use a package that only another member lists. */
function withAllMembers(build: NodeBuild, write: (build: NodeBuild) => string): Fallback[] {
  if (build.member?.installed === undefined) return [];
  const whole = { ...build, member: { ...build.member, installed: undefined }, lists: undefined, keepsPackages: false };
  const reason = 'The build lacks a package, so the Dockerfile now installs those of the whole workspace.';
  return [{ sign: LACKS_PACKAGE, reason, dockerfile: write(whole) }];
}

function listFallbacks(build: NodeBuild, write: (build: NodeBuild) => string): Fallback[] {
  const debian = combine(build.debian, NODE_TOOLS);
  const withTools = { sign: LACKS_TOOLS, reason: NEEDS_TOOLS, dockerfile: write({ ...build, debian }) };
  const forPackages = [withTools, ...withAllMembers(build, write)];
  if (build.withoutPages === undefined) return forPackages;
  const reason = 'A page could not be rendered during the build, so pages are now rendered when they are requested.';
  return [{ sign: build.withoutPages.sign, reason, dockerfile: write({ ...build, skipsPages: true }) }, ...forPackages];
}

const COMMON = { source: 'package.json', ignored: listedForNode((node) => node.generated) };

export const writeNodeServer = (recipe: NodeServerRecipe, upload: Upload): Draft => ({
  ...COMMON,
  kind: 'Node',
  dockerfile: serverDockerfile(recipe, upload),
  fallbacks: listFallbacks(recipe.build, (build) => serverDockerfile({ ...recipe, build }, upload)),
  entry: recipe.entry,
  notes: [
    versionNote('Node', recipe.build),
    recipe.build.member !== undefined && memberNote(recipe.build.member),
    listenNote(recipe.port),
    recipe.usesExpress && "Express recognizes HTTPS only with `app.set('trust proxy', 1)`.",
  ],
});

export const writeNodeSite = (recipe: NodeSiteRecipe): Draft => ({
  ...COMMON,
  kind: 'static files built with Node',
  dockerfile: siteDockerfile(recipe),
  fallbacks: listFallbacks(recipe.build, (build) => siteDockerfile({ ...recipe, build })),
  notes: [
    versionNote('Node', recipe.build),
    recipe.build.member !== undefined && memberNote(recipe.build.member),
    recipe.outputs.includes('.')
      ? 'Unless the build puts an `index.html` into a folder such as `dist`, every file that is sent becomes public.'
      : 'The build produces static files.',
    routesNote(recipe),
  ],
});
