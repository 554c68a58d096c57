/**
 * All test suites, in the order in which they start. The columns:
 *   name      for `npm run test:suite -- NAME`
 *   part      how it runs (part.mjs)
 *   list      'quick': `npm test`, which is a part of 'ci': every run. 'release' adds to those, and 'extended' (the default) is the rest.
 *   files     its test files and folders. A file belongs to the suite with the longest path that matches it.
 *   covers    the sources whose change should make it run
 *   needs     browser: Chromium. machines: Linux, root, systemd-nspawn and debootstrap. servers, go, programs: further images of the rig.
 *             svelte, t3, next, nest: projects that their generators make.
 *             NAME:TAG, such as node:24-trixie-slim: a replica of that official image, with the package registries. It needs micromamba.
 *             history: earlier releases in git. qemu. clients: programs that Debian lacks.
 *             newest: the newest VS Code. bun: Bun from npm. wine: Wine, and micromamba, which Debian lacks.
 *   mayRetry  `--retry` gives a failed file a second try. Never set it for a suite that checks rows, backups, job runs or an upgrade:
 *             a race that loses data must fail the run.
 *   takesOver the suite whose cluster it uses if that one has run just before it
 *   replaces  a suite that checks only a part of what this one does, and so need not run with it
 *   isDrill   `npm test -- drills` runs it
 */

const DATABASE = 'src/agent/database src/core/database src/platforms/swarm/database';
const BACKUPS = 'src/agent/backups src/core/backups src/platforms/swarm/backups';
const RESTORE = 'src/agent/restore src/core/restore src/platforms/swarm/restore';
const APPS = 'src/agent/apps src/core/apps src/core/deploy src/platforms/swarm/apps src/platforms/swarm/deploy';
const NODES = 'src/agent/cluster src/agent/nodes src/core/nodes src/platforms/swarm/nodes src/platforms/swarm/upkeep';
const ALERTS = 'src/agent/alerts src/core/alerts src/platforms/swarm/alerts';
const SERVERS = 'src/providers/servers src/core/servers';
const UPGRADE = 'src/protocol src/agent/daemon src/agent/setup src/platforms/swarm/setup';
const BUILDS =
  'src/core/deploy scripts/cluster/replicas.mjs scripts/cluster/replicas.sh test/cluster/builds test/fixtures/real';
const TEXTS = 'docs README.md CHANGELOG.md CONTRIBUTING.md';
const CODE = 'src practice scripts test';

// prettier-ignore
export const SUITES = [
  ...inPart('lint', {}, [{ name: 'lint', list: 'ci', covers: `${CODE} eslint.config.mjs knip.json .dependency-cruiser.mjs` }]),
  ...inPart('unit', {}, [{ name: 'unit', list: 'quick', files: 'test/unit', covers: `src scripts package.json test/fixtures ${TEXTS}` }]),
  ...inPart('types', {}, [{ name: 'types', list: 'ci', covers: `${CODE} tsconfig.json` }]),

  ...inPart('ui', { folder: 'test/ui', needs: 'browser', mayRetry: true }, [
    { name: 'guide', list: 'ci', needs: 'newest', files: 'guide cursor',
      covers: 'src/ui src/platforms/deis' },
    { name: 'ui-lesson', files: 'lesson guideWatches',
      covers: 'src/ui/lesson src/ui/drill src/core/lesson media/walkthrough' },
    { name: 'ui-create', files: 'story account preflight input platform',
      covers: 'src/ui/setup src/ui/account src/ui/admin src/ui/nodes src/ui/units src/ui/terminals src/core/steps src/core/preflight' },
    { name: 'ui-apps', files: 'appsStory',
      covers: 'src/ui/apps src/ui/deploy media/sample' },
    { name: 'ui-views', files: 'tree dashboard quorum',
      covers: 'src/ui/tree src/ui/rows src/ui/dashboard src/ui/quorum src/pages src/rows.ts test/ui/recipes.mjs' },
    { name: 'ui-production', files: 'production access',
      covers: 'src/ui/production src/ui/tree src/ui/access src/core/production' },
    { name: 'ui-start', list: 'release', files: 'start startDesktop startPackage',
      covers: 'scripts/serve scripts/build src/extension.ts package.json' },
    { name: 'ui-servers', files: 'servers',
      covers: 'src/ui/servers src/adapters/ssh' },
    { name: 'ui-faults', isDrill: true, files: 'breakSomething lostNode resume',
      covers: 'src/ui/practice src/core/practice' },
  ]),

  ...inPart('host', { needs: 'browser', mayRetry: true }, [
    { name: 'host', list: 'quick', files: 'test/host',
      covers: 'src/ui package.json' },
    { name: 'host-clusters', files: 'test/host/cluster test/host/twoComputers',
      covers: 'src/ui src/core/access src/commands.ts src/services.ts' },
  ]),

  ...inPart('desktop-host', {}, [{ name: 'desktop', list: 'quick', covers: 'src/adapters/ssh src/providers/practice scripts/serve' }]),

  ...inPart('runtimes', { folder: 'test/runtimes', mayRetry: true }, [
    { name: 'bun', list: 'ci', needs: 'bun', files: 'bun',
      covers: 'src/adapters src/core/ssh src/providers/practice practice/src test/runtimes' },
    { name: 'windows', list: 'release', needs: 'wine', files: 'windows',
      covers: 'src/adapters src/core/steps src/core/folders src/providers/practice practice/src/state test/runtimes' },
  ]),

  ...inPart('format', {}, [{ name: 'format', list: 'ci', covers: `${CODE} ${TEXTS}` }]),

  ...inPart('integration', { folder: 'test/integration', mayRetry: true }, [
    { name: 'compat', list: 'ci', mayRetry: false, files: 'compat',
      covers: 'src/core src/providers/practice practice/src/state test/fixtures/compat' },
    { name: 'create', list: 'quick', files: 'core/create',
      covers: 'src/core src/platforms/deis' },
    { name: 'compose', needs: 'machines', mayRetry: false, files: 'compose',
      covers: 'src/core/deploy/plan src/core/parse/envFile.ts test/fixtures/compose' },
    { name: 'engine', files: 'core',
      covers: 'src/core src/engine.ts src/platforms/deis' },
    { name: 'adapters', files: 'adapters reservedIp dns',
      covers: 'src/adapters src/providers src/core/dns src/core/reservedIp src/core/ssh' },
    { name: 'deis-apps', files: 'admin apps deploy',
      covers: 'src/platforms/deis/admin src/platforms/deis/apps src/platforms/deis/deploy src/core/apps src/core/deploy src/adapters/folder src/adapters/git' },
    { name: 'deis-nodes', files: 'deisctl etcd nodes practice',
      covers: 'src/platforms/deis/bases src/platforms/deis/clients src/platforms/deis/nodes src/providers/practice' },
    { name: 'deis-lesson', files: 'drill lesson quorum',
      covers: 'src/core/drill src/core/lesson src/core/quorum src/core/dashboard src/platforms/deis/drill src/platforms/deis/watch' },
    { name: 'api-faults', list: 'release', files: 'faults',
      covers: 'src/core/provision src/core/setup src/providers/digitalocean' },
    { name: 'node-faults', isDrill: true, files: 'faults/brokenCreates faults/brokenNodes faults/ssh faults/userData',
      covers: 'src/core/provision src/platforms/deis/setup src/platforms/deis/repair src/adapters/ssh' },
    { name: 'deis-members', isDrill: true, files: 'nodes/changeNodes',
      covers: 'src/core/nodes src/platforms/deis/nodes' },
  ]),

  ...inPart('practice', { folder: 'practice/test', mayRetry: true }, [
    { name: 'practice-unit', mayRetry: false, files: 'unit',
      covers: 'practice/src' },
    { name: 'practice-cloud', files: 'integration',
      covers: 'practice/src practice/traces practice/test/truth' },
    { name: 'practice-outages', isDrill: true, files: 'integration/memory integration/timelines',
      covers: 'practice/src/node practice/src/daemons/etcd practice/src/daemons/fleet practice/test/truth' },
  ]),

  ...inPart('faults', {}, [
    { name: 'faults', list: 'release', covers: 'src/core/provision src/core/setup src/providers/digitalocean test/faults' },
  ]),

  ...inPart('base', { needs: 'machines', mayRetry: true }, [
    { name: 'deis-on-debian', files: 'test/base',
      covers: 'src/platforms/deis/bases src/platforms/deis/deploy scripts/base' },
  ]),

  ...inPart('cluster', { folder: 'test/cluster', needs: 'machines' }, [
    { name: 'outages', list: 'ci', files: 'outages',
      covers: 'src/agent src/protocol src/platforms/swarm src/core/database src/core/nodes test/cluster/observers test/cluster/rig' },
    { name: 'long-outages', list: 'release', replaces: 'outages', files: 'outages/longOutages',
      covers: `${ALERTS} ${BACKUPS} test/cluster/observers` },
    { name: 'upgrade', list: 'ci', needs: 'history', files: 'upgrade/fromLastRelease',
      covers: 'src/agent src/protocol src/platforms/swarm test/cluster/upgrade' },
    { name: 'swarm-story', list: 'release', needs: 'browser newest', files: 'window/story',
      covers: `src/ui ${APPS} ${DATABASE} test/cluster/window` },
    { name: 'backup-lab', list: 'release', files: 'backups/lab',
      covers: 'src/agent/database src/agent/backups src/agent/restore/database' },
    { name: 'first-deploy', list: 'release', needs: 'svelte', files: 'deploy/svelteKit',
      covers: 'src/core/deploy' },

    { name: 'month', list: 'release', needs: 'browser svelte', files: 'window/month',
      covers: 'src/core/deploy src/ui/deploy src/agent/apps' },
    { name: 'real-django', needs: 'browser python:3.13-slim', files: 'window/realDjango',
      covers: 'src/core/deploy src/ui/deploy src/agent/deploy' },
    { name: 'real-site', needs: 'browser node:24-trixie-slim', files: 'window/realSite',
      covers: 'src/core/deploy src/ui/deploy src/ui/checks src/agent/checks src/agent/router' },
    { name: 'last-night', list: 'release', needs: 'browser', files: 'window/lastNight',
      covers: 'src/agent/traffic src/agent/router/counting.ts src/ui/dashboard src/pages/dashboard src/ui/traffic' },
    { name: 'generators', needs: 't3 next nest', files: 'deploy/generators',
      covers: 'src/core/deploy scripts/cluster/generators.mjs test/fixtures/generated' },
    { name: 'real-builds', list: 'release', needs: 'browser node:24-trixie-slim python:3.13-slim golang:1.23-alpine', files: 'builds/selection',
      covers: `${BUILDS} src/agent/deploy` },
    { name: 'real-python', needs: 'python:3.13-slim python:3.11-slim', takesOver: 'real-builds', files: 'builds/python',
      covers: BUILDS },
    { name: 'real-node', needs: 'node:24-trixie-slim', takesOver: 'real-python', files: 'builds/node',
      covers: BUILDS },
    { name: 'app-backups', list: 'release', files: 'backups/lab/apps',
      covers: 'src/agent/backups src/agent/restore/cluster' },
    { name: 'retention', files: 'backups/lab/retention',
      covers: 'src/agent/backups src/core/model/backups.ts' },
    { name: 'machines', mayRetry: true, files: 'setup/machines',
      covers: 'src/providers/local src/platforms/swarm/setup scripts/cluster test/cluster/rig' },
    { name: 'router', mayRetry: true, files: 'router',
      covers: 'src/agent/router' },
    { name: 'kept-log', files: 'traffic/keptLog',
      covers: 'src/agent/traffic src/agent/docker/containerLog.ts src/agent/apps/keepFailure.ts' },
    { name: 'old-upgrade', needs: 'history', files: 'upgrade/upgrade',
      covers: UPGRADE },
    { name: 'upgrade-03', needs: 'history', files: 'upgrade/fromVersion03',
      covers: UPGRADE },
    { name: 'upgrade-04', needs: 'history', files: 'upgrade/fromVersion04',
      covers: UPGRADE },
    { name: 'upgrade-keys', needs: 'history', files: 'upgrade/accessKeys',
      covers: 'src/agent/access src/core/access' },
    { name: 'swarm-window', needs: 'browser', files: 'window/window',
      covers: 'src/ui/apps src/ui/alerts src/ui/database src/ui/deploy src/ui/drill src/core/deploy' },
    { name: 'droplets', list: 'release', mayRetry: true, files: 'setup/digitalOcean',
      covers: 'src/providers/digitalocean src/platforms/swarm/setup src/agent/reservedIp src/agent/upkeep src/core/reservedIp' },
    { name: 'killed-setup', mayRetry: true, isDrill: true, files: 'setup/killedWindow',
      covers: 'src/core/provision src/platforms/swarm/setup' },
    { name: 'apps', list: 'release', mayRetry: true, files: 'apps/apps deploy/builds deploy/killedWindow',
      covers: `${APPS} src/agent/deploy` },
    { name: 'git-push', list: 'release', takesOver: 'apps', files: 'git/git deploy/failures',
      covers: 'src/core/deploy/diagnosis src/agent/git src/agent/jobs src/core/git' },
    { name: 'templates', needs: 'go', mayRetry: true, takesOver: 'git-push', files: 'deploy/templates',
      covers: 'src/core/deploy test/fixtures/frameworks' },
    { name: 'agent', mayRetry: true, takesOver: 'templates', files: 'setup/shared apps/agent router/stalePorts',
      covers: 'src/agent src/protocol src/platforms/swarm' },
    // No suite can take this cluster over, because the test flushes the rules by which its nodes resolve names.
    { name: 'private-apps', takesOver: 'agent', files: 'router/private',
      covers: 'src/agent/router src/agent/setup/firewall.ts src/agent/limits/limitFiles.ts src/agent/apps/settings.ts' },
    { name: 'later-deploys', mayRetry: true, files: 'deploy/laterDeploys',
      covers: 'src/agent/apps src/agent/git src/core/deploy/flow src/core/deploy/merge src/core/deploy/release src/core/deploy/plan src/providers/local/front.ts' },
    { name: 'app-checks', needs: 'browser go', files: 'checks/window checks/guard checks/apps checks/database',
      covers: 'src/agent/checks src/agent/database/apps/firstConnection.ts src/core/checks src/ui/checks test/fixtures/checks' },
    { name: 'app-health', mayRetry: true, files: 'health/health',
      covers: 'src/agent/health src/agent/apps' },
    { name: 'limits', mayRetry: true, files: 'limits/fullDisk limits/limits',
      covers: 'src/agent/limits src/agent/docker' },
    { name: 'laptop', list: 'release', files: 'limits/laptop',
      covers: 'src/agent/limits src/agent/deploy' },
    { name: 'https', list: 'release', mayRetry: true, files: 'https/https',
      covers: 'src/agent/https src/agent/router src/core/https src/platforms/swarm/https' },
    { name: 'watch', mayRetry: true, isDrill: true, files: 'watch/faults',
      covers: 'src/core/watch src/platforms/swarm/watch' },
    { name: 'members', mayRetry: true, isDrill: true, takesOver: 'watch', files: 'nodes/members',
      covers: NODES },
    { name: 'servers', list: 'release', needs: 'servers', mayRetry: true, files: 'servers/firewalls servers/oneServer servers/servers',
      covers: `${SERVERS} src/agent/access src/adapters/ssh/login` },
  ]),

  ...inPart('cluster', { folder: 'test/cluster', needs: 'machines', isDrill: true }, [
    { name: 'app-databases', list: 'release', files: 'database/appDatabases',
      covers: DATABASE },
    { name: 'redis', files: 'redis/redis',
      covers: 'src/agent/redis src/core/redis src/platforms/swarm/redis' },
    { name: 'redis-nodes', list: 'release', files: 'redis/redisNodes',
      covers: 'src/agent/redis src/platforms/swarm/redis' },
    { name: 'redis-log', list: 'release', files: 'redis/damagedLog',
      covers: 'src/agent/redis' },
    { name: 'redis-upgrade', needs: 'history', files: 'redis/redisUpgrade',
      covers: 'src/agent/redis src/platforms/swarm/nodes' },
    { name: 'restore-test', files: 'backups/restoreTest',
      covers: 'src/agent/backups src/core/access' },
    { name: 'backups', takesOver: 'restore-test', files: 'backups/backups',
      covers: `${BACKUPS} ${RESTORE}` },
    { name: 'restore-cluster', list: 'release', files: 'restore/restoreCluster',
      covers: `${BACKUPS} ${RESTORE} src/agent/apps/pause.ts` },
    { name: 'done-before', list: 'release', files: 'restore/doneBefore',
      covers: 'src/agent/restore/cluster src/core/restore src/agent/database/apps' },
    { name: 'move-apps', needs: 'servers', files: 'restore/moveApps',
      covers: 'src/agent/restore/cluster src/core/restore' },
    { name: 'backups-window', needs: 'browser', files: 'backups/backupsWindow',
      covers: 'src/ui/database src/ui/backups src/ui/restore src/ui/alerts' },
    { name: 'two-computers', needs: 'history', files: 'access/twoComputers',
      covers: 'src/agent/access src/core/operations src/core/access' },
    { name: 'certificates', mayRetry: true, files: 'https/certificates',
      covers: 'src/agent/https' },
    { name: 'company-network', needs: 'history', files: 'setup/companyNetwork',
      covers: 'src/providers/local' },
    { name: 'database-load', files: 'database/databaseLoad',
      covers: 'src/agent/database/server src/agent/limits' },
    { name: 'database-nodes', list: 'release', files: 'database/databaseNodes',
      covers: `${DATABASE} ${NODES}` },
    { name: 'database-servers', needs: 'servers', files: 'database/databaseServers',
      covers: `src/agent/database/server ${SERVERS}` },
    { name: 'guarded-servers', needs: 'servers', mayRetry: true, files: 'servers/guardedServers',
      covers: SERVERS },
    { name: 'large-database', files: 'database/largeDatabase',
      covers: 'src/agent/database' },
    { name: 'ageing', files: 'ageing',
      covers: `${ALERTS} ${BACKUPS} docs/restore.md` },
    { name: 'quorum-alerts', mayRetry: true, files: 'alerts/lostQuorumAlerts',
      covers: ALERTS },
    { name: 'new-cluster', files: 'restore/newCluster',
      covers: `${BACKUPS} ${RESTORE} src/core/access` },
    { name: 'older-server', needs: 'servers history', files: 'servers/olderServer',
      covers: `${SERVERS} ${UPGRADE}` },
    { name: 'plan-django', needs: 'browser programs', files: 'deploy/planDjango',
      covers: 'src/core/deploy/flow src/core/deploy/plan src/ui/deploy test/fixtures/plans/photos' },
    { name: 'plan-miniflux', needs: 'browser programs', files: 'deploy/planMiniflux',
      covers: 'src/core/deploy/flow src/core/deploy/plan src/ui/deploy test/fixtures/plans/miniflux' },
    { name: 'readme-picture', needs: 'browser programs', files: 'window/readmePicture',
      covers: 'media/screenshots' },
    { name: 'real-programs', needs: 'programs', files: 'database/realPrograms',
      covers: 'src/agent/database/apps src/agent/database/dumps test/fixtures/programs' },
    { name: 'reboots', files: 'reboots/reboots',
      covers: 'src/agent/reboots src/agent/upkeep' },
    { name: 'releases', mayRetry: true, files: 'deploy/releases',
      covers: 'src/agent/apps src/agent/deploy src/agent/git' },
    { name: 'scheduled-jobs', files: 'jobs/scheduledJobs',
      covers: 'src/agent/jobs' },
    { name: 'security-updates', mayRetry: true, files: 'upkeep/securityUpdates',
      covers: 'src/agent/upkeep' },
    { name: 'shared-folders', list: 'release', files: 'folders/sharedFolders',
      covers: 'src/agent/folders src/agent/apps/folderMount.ts src/core/folders src/platforms/swarm/folders test/fixtures/gallery' },
    { name: 'services-window', needs: 'browser', files: 'window/servicesWindow',
      covers: 'src/ui/folders src/ui/redis' },
    { name: 'agent-tools', needs: 'browser', files: 'tools/agentTools',
      covers: 'src/ui/tools src/ui/deploy/offerFix.ts src/core/deploy/release/adviseDeploy.ts src/agent/apps/environments.ts' },
    { name: 'droplet-folders', files: 'folders/foldersOnDroplets',
      covers: 'src/agent/folders src/agent/apps/folderMount.ts src/agent/limits/limitFiles.ts' },
    { name: 'folder-upgrade', needs: 'history', files: 'folders/folderUpgrade',
      covers: 'src/agent/folders' },
    { name: 'server-services', needs: 'servers', files: 'servers/servicesOnServers',
      covers: `src/agent/folders src/agent/redis ${SERVERS}` },
    { name: 'starved-nodes', mayRetry: true, files: 'watch/starvedNodes',
      covers: 'src/core/watch src/platforms/swarm/watch src/platforms/swarm/client' },
    { name: 'swarm-recovery', mayRetry: true, files: 'nodes/swarmRecovery',
      covers: 'src/agent/cluster src/agent/nodes src/agent/setup' },
    { name: 'unruly-app', mayRetry: true, files: 'limits/unrulyApp',
      covers: 'src/agent/limits' },
  ]),

  ...inPart('cluster-faults', { needs: 'machines' }, [
    { name: 'cluster-faults', isDrill: true, covers: 'src/agent/cluster src/agent/database/server test/faults/cluster' },
  ]),

  ...inPart('kernel', { needs: 'machines qemu' }, [
    { name: 'kernel', files: 'test/kernel', covers: 'src/agent/limits src/agent/database/server src/agent/redis src/agent/deploy scripts/kernel' },
  ]),

  ...inPart('clients', { needs: 'clients' }, [
    { name: 'clients', files: 'practice/test/clients', covers: 'practice/src' },
  ]),
];

/** Completes rows with what they have in common. Their `files` are relative to `folder`. */
function inPart(part, { folder, ...common }, rows) {
  const split = (words = '') => words.split(' ').filter((word) => word !== '');
  return rows.map((row) => ({
    part,
    list: 'extended',
    mayRetry: false,
    isDrill: false,
    ...common,
    ...row,
    files: split(row.files).map((file) => (folder === undefined ? file : `${folder}/${file}`)),
    covers: split(row.covers),
    needs: [...split(common.needs), ...split(row.needs)],
  }));
}

/** `place` is the file, a folder above it, or its path without the extensions. */
export const isIn = (file, place) => file === place || file.startsWith(`${place}/`) || file.startsWith(`${place}.`);

/** The suite of a test file or of a helper beside it, if any. `file` is relative to the checkout. */
export function suiteOf(file) {
  const matches = SUITES.flatMap((suite) =>
    suite.files.filter((place) => isIn(file, place)).map(({ length }) => ({ suite, length })),
  );
  return matches.sort((a, b) => b.length - a.length)[0]?.suite;
}

/** Files that run one after the other do so in the order of their suite's `files`. */
export const turnOf = (file) => suiteOf(file)?.files.findIndex((place) => isIn(file, place)) ?? 0;

/** Whether a change of the file should make the suite run. */
export const isCovered = (suite, file) =>
  suite.covers.some((place) => isIn(file, place)) ||
  (suite.files.some((place) => isIn(file, place)) && suiteOf(file) === suite);
