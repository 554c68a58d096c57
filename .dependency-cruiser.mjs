/** The rules on import cycles and layers, checked by `npm run test:lint`. Imports of types count too. */

/** The folders of core, from the bottom up. The rule on cycles treats a subfolder as a folder of its own; this order includes it. */
const CORE =
  'defaults model ports parse hiding steps ssh provision servers preflight watch operations account alerts reservedIp dns nodes upkeep access setup units admin folders checks https apps git database redis deploy restore backups dashboard quorum practice drill lesson production'.split(
    ' ',
  );

/** What drafts a deis.jsonc. */
const DRAFTS = '^src/core/deploy/flow/draft/';

/** What applies and compares a deis.jsonc. A draft shares the types in `caller.ts` and `deployment.ts`. */
const APPLIES_FILE = {
  path: [
    '^src/core/deploy/(addresses|dockerfile|env|file|flow/file|flow/shared|release|source|sql)/',
    '^src/agent/(apps/|git/(pushedFile|readPushedFile)[.]ts$)',
  ],
  pathNot: '^src/core/deploy/flow/shared/(caller|deployment)[.]ts$',
};

/** It finds the root from which the Dockerfile of a workspace's member is built. */
const FOR_DOCKERFILES = '^src/core/deploy/project/facts/memberContext[.]ts$';

export default {
  forbidden: [
    { name: 'no-cycle-of-files', from: {}, to: { circular: true } },
    { name: 'no-cycle-of-folders', scope: 'folder', from: { path: '^(src|scripts)/' }, to: { circular: true } },
    {
      name: 'only-the-agent-imports-the-agent',
      from: { pathNot: '^src/agent/' },
      to: { path: '^src/agent/' },
    },
    {
      name: 'only-the-agent-and-swarm-import-the-protocol',
      from: { pathNot: '^src/(protocol|agent|platforms/swarm)/' },
      to: { path: '^src/protocol/' },
    },
    {
      name: 'only-the-engine-imports-the-planner',
      from: { pathNot: '^src/(planner/|engine[.]ts$)' },
      to: { path: '^src/planner/' },
    },
    {
      name: 'the-planner-has-one-entrance',
      from: { pathNot: '^src/planner/' },
      to: { path: '^src/planner/', pathNot: '^src/planner/createPlanner[.]ts$' },
    },
    {
      name: 'what-applies-deis-jsonc-guesses-nothing',
      from: APPLIES_FILE,
      to: { path: ['^src/core/deploy/project/', DRAFTS], pathNot: FOR_DOCKERFILES },
    },
    {
      name: 'deis-jsonc-and-sql-are-below-the-deploy',
      from: { path: '^src/core/deploy/(env|file|sql)/' },
      to: { path: '^src/core/deploy/(drafts|project|flow|release|diagnosis)/' },
    },
    ...CORE.map((folder, index) => ({
      name: 'core-imports-only-lower-folders',
      from: { path: `^src/core/${folder}/` },
      to: { path: '^src/core/', pathNot: `^src/core/(${CORE.slice(0, index + 1).join('|')})/` },
    })),
  ].map((rule) => ({ ...rule, severity: 'error' })),
  options: {
    includeOnly: '^(src|scripts|practice/src)/',
    tsPreCompilationDeps: true,
    parser: 'tsc',
    skipAnalysisNotInRules: true,
  },
};
