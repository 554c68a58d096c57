/** The rules on import cycles and layers, checked by `npm run test:lint`. Imports of types count too. */

/** The folders of core, from the bottom up. The rule on cycles treats a subfolder as a folder of its own; this order includes it. */
const CORE =
  'model ports parse steps ssh provision servers preflight watch operations account alerts reservedIp dns nodes upkeep access setup units admin folders checks https apps git database redis tools deploy restore backups dashboard quorum practice drill lesson production'.split(
    ' ',
  );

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
      name: 'what-applies-deis-jsonc-guesses-nothing',
      from: { path: '^src/core/deploy/(file|sql)/' },
      to: { path: '^src/core/deploy/(guess|flow|release|diagnosis)/' },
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
