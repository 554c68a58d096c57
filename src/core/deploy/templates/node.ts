import { listedForNode } from '../frameworks/frameworks';
import type { NodeServerRecipe, NodeSiteRecipe } from '../recipe/node';
import type { NodeBuild } from '../recipe/nodeBuild';
import type { Manager } from '../recipe/nodePackages';
import { listenNote, routesNote, versionNote, type Draft } from './draft';
import { buildStages, COREPACK_HOME, imageOf, installBun, installManager } from './nodeBuild';
import { nginxStage } from './site';
import { cmd, expose, HEADER_BYTES, lines } from './text';
import { LIBRARIES } from './withTools';

const serverDockerfile = ({ build, ...app }: NodeServerRecipe): string => lines`
  ${buildStages(build)}
  ${app.afterBuild.map((command) => `RUN ${command}`)}
  ${cleansPackages(app.packages, build) && ['', packagesStage(app.packages, build)]}
  ${app.packages !== 'none' && ['', 'FROM build AS code', 'RUN rm -rf node_modules']}

  FROM ${imageOf(build)}
  ${build.setup}
  ${app.packages !== 'bundled' && [installManager(build), keepYarn(build.manager)]}
  ${app.needsBun && installBun(build)}
  # These packages of Debian have the libraries that compiled modules load.
  COPY --from=build ${LIBRARIES} ${LIBRARIES}
  RUN [ ! -s ${LIBRARIES} ] || { apt-get -qq update \
    && apt-get -qq install --no-install-recommends --no-upgrade $(cat ${LIBRARIES}) && rm -rf /var/lib/apt/lists/*; }
  ${copyApp(app.packages, build)}
  WORKDIR /app
  USER node
  ENV NODE_ENV=production HOST=0.0.0.0 PATH=/app/node_modules/.bin:$PATH
  ENV NODE_OPTIONS=--max-http-header-size=${HEADER_BYTES}
  ${app.running}
  ${expose(app.port)}
  ${app.isCopyOfScript && '# This is the start script without npm, which would stay in memory. Change both together.'}
  ${cmd(app.command)}
`;

type Packages = NodeServerRecipe['packages'];

const cleansPackages = (packages: Packages, { keepsPackages }: NodeBuild): boolean =>
  packages === 'forProduction' || (packages === 'all' && !keepsPackages);

/** Docker reuses a copied layer if its files are the same, but it has to read all of them if the stage is new. */
const packagesStage = (packages: Packages, { keepsPackages }: NodeBuild): string => lines`
  FROM ${keepsPackages ? 'packages' : 'build'} AS runtime-packages
  ${packages === 'forProduction' && 'RUN npm prune --omit=dev --ignore-scripts && mkdir -p node_modules'}
  ${!keepsPackages && 'RUN cd node_modules && rm -rf .cache .tmp .vite .vite-temp .nitro .astro'}
`;

const copy = (stage: string, folder: string): string => `COPY --from=${stage} --chown=node:node ${folder} ${folder}`;

/** Without it, corepack would download Yarn at each start. */
const keepYarn = (manager: Manager): string | false =>
  manager.name === 'yarn' && !manager.isClassic && copy('build', COREPACK_HOME);

function copyApp(packages: Packages, build: NodeBuild): string {
  if (packages === 'none') return copy('build', '/app');
  if (packages === 'bundled')
    return lines`
      # The build has bundled the server's packages. If another command needs node_modules, copy from the stage "build".
      ${copy('code', '/app')}
    `;
  return lines`
    # The packages have a layer of their own, so a change of the code does not ship them again.
    ${build.keepsPackages && '# If your build begins to generate files in node_modules, take them from the stage "build".'}
    ${copy(cleansPackages(packages, build) ? 'runtime-packages' : 'packages', '/app/node_modules')}
    ${copy('code', '/app')}
  `;
}

const siteDockerfile = (site: NodeSiteRecipe): string => lines`
  ${buildStages(site.build)}
  RUN for site in ${site.outputs.join(' ')}; do \
      if [ -f $site/index.html ] || [ -f $site/200.html ]; then exec cp -r $site /site; fi; \
    done; echo "The build made no index.html in these folders. Add its output folder to this step."; exit 1

  ${nginxStage('--from=build /site', site)}
`;

const COMMON = { source: 'package.json', ignored: listedForNode((node) => node.generated) };

export const writeNodeServer = (recipe: NodeServerRecipe): Draft => ({
  ...COMMON,
  kind: 'Node',
  dockerfile: serverDockerfile(recipe),
  entry: recipe.entry,
  notes: [
    versionNote('Node', recipe.build),
    listenNote(recipe.port),
    recipe.usesExpress && "Express recognizes HTTPS only with `app.set('trust proxy', 1)`.",
  ],
});

export const writeNodeSite = (recipe: NodeSiteRecipe): Draft => ({
  ...COMMON,
  kind: 'static files built with Node',
  dockerfile: siteDockerfile(recipe),
  notes: [
    versionNote('Node', recipe.build),
    recipe.outputs.includes('.')
      ? 'Unless the build puts an `index.html` into a folder such as `dist`, every file that is sent becomes public.'
      : 'The build produces static files.',
    routesNote(recipe),
  ],
});
