/**
 * All test suites, in the order in which they start. The columns:
 *   name      for `npm run test:suite -- NAME`
 *   part      how it runs (part.mjs)
 *   runs      'quick': in `npm test` and in CI. 'always': in CI. 'next': in CI if those leave time. 'rotates' (the default): the
 *             same, after the others and only when it is chosen (choose.mjs).
 *             'apart': only on request, not even in `npm run test:all`.
 *   minutes   about how long it takes alone on two cores. The end of a run names the figures that are far off.
 *   files     its test files and folders. A file belongs to the suite with the longest path that matches it.
 *   covers    the sources whose change should make it run
 *   needs     browser: Chromium. machines: Linux, root, systemd-nspawn and debootstrap. servers, go, programs: further images of the rig.
 *             svelte, t3, next, nest: projects that their generators make.
 *             history: earlier releases in git. qemu. clients: programs that Debian lacks.
 *             newest: the newest VS Code. bun: Bun from npm. wine: Wine, and micromamba, which Debian lacks.
 *   mayRetry  `--retry` gives a failed file a second try. Never set it for a suite that checks rows, backups, job runs or an upgrade:
 *             a race that loses data must fail the run.
 *   takesOver the suite whose cluster it uses if that one has run just before it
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
const CODE = 'src practice scripts test';

// prettier-ignore
export const SUITES = [
  ...inPart('lint', {}, [{ name: 'lint', runs: 'always', minutes: 4, covers: `${CODE} eslint.config.mjs knip.json .dependency-cruiser.mjs` }]),
  ...inPart('unit', {}, [{ name: 'unit', runs: 'quick', minutes: 2.5, files: 'test/unit', covers: 'src scripts docs package.json' }]),
  ...inPart('types', {}, [{ name: 'types', runs: 'always', minutes: 1, covers: `${CODE} tsconfig.json` }]),

  ...inPart('ui', { folder: 'test/ui', needs: 'browser', mayRetry: true }, [
    { name: 'guide', runs: 'always', minutes: 1.5, needs: 'newest', files: 'guide cursor',
      covers: 'src/ui src/platforms/deis' },
    { name: 'ui-lesson', minutes: 6, files: 'lesson guideWatches',
      covers: 'src/ui/lesson src/ui/drill src/core/lesson media/walkthrough' },
    { name: 'ui-create', minutes: 5, files: 'story account preflight input platform',
      covers: 'src/ui/setup src/ui/account src/ui/admin src/ui/nodes src/ui/units src/ui/terminals src/core/steps src/core/preflight' },
    { name: 'ui-apps', minutes: 2, files: 'appsStory',
      covers: 'src/ui/apps src/ui/deploy media/sample' },
    { name: 'ui-views', minutes: 3, files: 'tree dashboard quorum',
      covers: 'src/ui/tree src/ui/rows src/ui/dashboard src/ui/quorum src/pages src/rows.ts test/ui/recipes.mjs' },
    { name: 'ui-production', minutes: 0.5, files: 'production access',
      covers: 'src/ui/production src/ui/tree src/ui/access src/core/production' },
    { name: 'ui-start', minutes: 3, files: 'start startDesktop startPackage',
      covers: 'scripts/serve scripts/build src/extension.ts package.json' },
    { name: 'ui-servers', minutes: 0.5, files: 'servers',
      covers: 'src/ui/servers src/adapters/ssh' },
    { name: 'ui-faults', minutes: 7, isDrill: true, files: 'breakSomething lostNode resume',
      covers: 'src/ui/practice src/core/practice' },
  ]),

  ...inPart('host', { needs: 'browser', mayRetry: true }, [
    { name: 'host', runs: 'quick', minutes: 1.5, files: 'test/host',
      covers: 'src/ui package.json' },
    { name: 'host-clusters', minutes: 2, files: 'test/host/cluster test/host/twoComputers',
      covers: 'src/ui src/core/access src/commands.ts src/services.ts' },
  ]),

  ...inPart('desktop', {}, [{ name: 'desktop', runs: 'quick', minutes: 1, covers: 'src/adapters/ssh src/providers/practice scripts/serve' }]),

  ...inPart('runtimes', { folder: 'test/runtimes', mayRetry: true }, [
    { name: 'bun', runs: 'always', minutes: 0.5, needs: 'bun', files: 'bun',
      covers: 'src/adapters src/core/ssh src/providers/practice practice/src test/runtimes' },
    { name: 'windows', runs: 'apart', minutes: 1, needs: 'wine', files: 'windows',
      covers: 'src/adapters src/core/steps src/core/folders src/providers/practice practice/src/state test/runtimes' },
  ]),

  ...inPart('format', {}, [{ name: 'format', runs: 'always', minutes: 1, covers: `${CODE} docs README.md CHANGELOG.md CONTRIBUTING.md` }]),

  ...inPart('integration', { folder: 'test/integration', mayRetry: true }, [
    { name: 'compat', runs: 'always', minutes: 1, mayRetry: false, files: 'compat',
      covers: 'src/core src/providers/practice practice/src/state test/fixtures/compat' },
    { name: 'create', runs: 'quick', minutes: 0.5, files: 'core/create',
      covers: 'src/core src/platforms/deis' },
    { name: 'compose', minutes: 0.5, needs: 'machines', mayRetry: false, files: 'compose',
      covers: 'src/core/deploy/plan src/core/parse/envFile.ts test/fixtures/compose' },
    { name: 'engine', minutes: 3, files: 'core',
      covers: 'src/core src/engine.ts src/platforms/deis' },
    { name: 'adapters', minutes: 1.5, files: 'adapters reservedIp dns',
      covers: 'src/adapters src/providers src/core/dns src/core/reservedIp src/core/ssh' },
    { name: 'deis-apps', minutes: 3, files: 'admin apps deploy',
      covers: 'src/platforms/deis/admin src/platforms/deis/apps src/platforms/deis/deploy src/core/apps src/core/deploy src/adapters/folder src/adapters/git' },
    { name: 'deis-nodes', minutes: 3, files: 'deisctl etcd nodes practice',
      covers: 'src/platforms/deis/bases src/platforms/deis/clients src/platforms/deis/nodes src/providers/practice' },
    { name: 'deis-lesson', minutes: 2, files: 'drill lesson quorum',
      covers: 'src/core/drill src/core/lesson src/core/quorum src/core/dashboard src/platforms/deis/drill src/platforms/deis/watch' },
    { name: 'api-faults', minutes: 3, files: 'faults',
      covers: 'src/core/provision src/core/setup src/providers/digitalocean' },
    { name: 'node-faults', minutes: 5, isDrill: true, files: 'faults/brokenCreates faults/brokenNodes faults/ssh faults/userData',
      covers: 'src/core/provision src/platforms/deis/setup src/platforms/deis/repair src/adapters/ssh' },
    { name: 'deis-members', minutes: 4, isDrill: true, files: 'nodes/changeNodes',
      covers: 'src/core/nodes src/platforms/deis/nodes' },
  ]),

  ...inPart('practice', { folder: 'practice/test', mayRetry: true }, [
    { name: 'practice-unit', minutes: 1.5, mayRetry: false, files: 'unit',
      covers: 'practice/src' },
    { name: 'practice-cloud', minutes: 4, files: 'integration',
      covers: 'practice/src practice/traces practice/test/truth' },
    { name: 'practice-outages', minutes: 5, isDrill: true, files: 'integration/memory integration/timelines',
      covers: 'practice/src/node practice/src/daemons/etcd practice/src/daemons/fleet practice/test/truth' },
  ]),

  ...inPart('faults', {}, [
    { name: 'faults', minutes: 1, covers: 'src/core/provision src/core/setup src/providers/digitalocean test/faults' },
  ]),

  ...inPart('base', { needs: 'machines', mayRetry: true }, [
    { name: 'deis-on-debian', minutes: 5, files: 'test/base',
      covers: 'src/platforms/deis/bases src/platforms/deis/deploy scripts/base' },
  ]),

  ...inPart('cluster', { folder: 'test/cluster', needs: 'machines' }, [
    { name: 'outages', runs: 'always', minutes: 23, files: 'outages',
      covers: 'src/agent src/protocol src/platforms/swarm src/core/database src/core/nodes test/cluster/observers test/cluster/rig' },
    { name: 'upgrade', runs: 'always', minutes: 8, needs: 'history', files: 'upgrade/fromLastRelease',
      covers: 'src/agent src/protocol src/platforms/swarm test/cluster/upgrade' },
    { name: 'swarm-story', runs: 'next', minutes: 3, needs: 'browser newest', files: 'window/story',
      covers: `src/ui ${APPS} ${DATABASE} test/cluster/window` },
    { name: 'backup-lab', runs: 'always', minutes: 6, files: 'backups/lab',
      covers: 'src/agent/database src/agent/backups src/agent/restore/database' },
    { name: 'first-deploy', runs: 'next', minutes: 3.5, needs: 'svelte', files: 'deploy/svelteKit',
      covers: 'src/core/deploy' },

    { name: 'generators', minutes: 13, needs: 't3 next nest', files: 'deploy/generators',
      covers: 'src/core/deploy scripts/cluster/generators.mjs test/fixtures/generated' },
    { name: 'app-backups', minutes: 1, files: 'backups/lab/apps',
      covers: 'src/agent/backups src/agent/restore/cluster' },
    { name: 'machines', minutes: 1.5, mayRetry: true, files: 'setup/machines',
      covers: 'src/providers/local src/platforms/swarm/setup scripts/cluster test/cluster/rig' },
    { name: 'router', minutes: 2.5, mayRetry: true, files: 'router',
      covers: 'src/agent/router' },
    { name: 'old-upgrade', minutes: 3, needs: 'history', files: 'upgrade/upgrade',
      covers: UPGRADE },
    { name: 'upgrade-03', minutes: 5, needs: 'history', files: 'upgrade/fromVersion03',
      covers: UPGRADE },
    { name: 'upgrade-keys', minutes: 2, needs: 'history', files: 'upgrade/accessKeys',
      covers: 'src/agent/access src/core/access' },
    { name: 'swarm-window', minutes: 11, needs: 'browser', files: 'window/window',
      covers: 'src/ui/apps src/ui/alerts src/ui/database src/ui/deploy src/ui/drill' },
    { name: 'droplets', minutes: 4.5, mayRetry: true, files: 'setup/digitalOcean',
      covers: 'src/providers/digitalocean src/platforms/swarm/setup src/agent/reservedIp src/agent/upkeep src/core/reservedIp' },
    { name: 'killed-setup', minutes: 1, mayRetry: true, isDrill: true, files: 'setup/killedWindow',
      covers: 'src/core/provision src/platforms/swarm/setup' },
    { name: 'apps', minutes: 5.5, mayRetry: true, files: 'apps/apps deploy/builds deploy/killedWindow',
      covers: `${APPS} src/agent/deploy` },
    { name: 'git-push', minutes: 2, takesOver: 'apps', files: 'git/git',
      covers: 'src/agent/git src/agent/jobs src/core/git' },
    { name: 'templates', minutes: 3.5, needs: 'go', mayRetry: true, takesOver: 'git-push', files: 'deploy/templates',
      covers: 'src/core/deploy/templates test/fixtures/frameworks' },
    { name: 'agent', minutes: 3, mayRetry: true, takesOver: 'templates', files: 'setup/shared apps/agent router/stalePorts',
      covers: 'src/agent src/protocol src/platforms/swarm' },
    // No suite can take this cluster over, because the test flushes the rules by which its nodes resolve names.
    { name: 'private-apps', minutes: 1, takesOver: 'agent', files: 'router/private',
      covers: 'src/agent/router src/agent/setup/firewall.ts src/agent/limits/limitFiles.ts src/agent/apps/settings.ts' },
    { name: 'app-health', minutes: 6, mayRetry: true, files: 'health/health',
      covers: 'src/agent/health src/agent/apps' },
    { name: 'limits', minutes: 1.5, mayRetry: true, files: 'limits/fullDisk limits/limits',
      covers: 'src/agent/limits src/agent/docker' },
    { name: 'laptop', minutes: 3, files: 'limits/laptop',
      covers: 'src/agent/limits src/agent/deploy' },
    { name: 'https', minutes: 3, mayRetry: true, files: 'https/https',
      covers: 'src/agent/https src/agent/router src/core/https src/platforms/swarm/https' },
    { name: 'watch', minutes: 2.5, mayRetry: true, isDrill: true, files: 'watch/faults',
      covers: 'src/core/watch src/platforms/swarm/watch' },
    { name: 'members', minutes: 3.5, mayRetry: true, isDrill: true, takesOver: 'watch', files: 'nodes/members',
      covers: NODES },
    { name: 'servers', minutes: 6, needs: 'servers', mayRetry: true, files: 'servers/firewalls servers/oneServer servers/servers',
      covers: `${SERVERS} src/agent/access src/adapters/ssh/login` },
  ]),

  ...inPart('cluster', { folder: 'test/cluster', needs: 'machines', isDrill: true }, [
    { name: 'app-databases', minutes: 3.5, files: 'database/appDatabases',
      covers: DATABASE },
    { name: 'redis', minutes: 5.5, files: 'redis/redis',
      covers: 'src/agent/redis src/core/redis src/platforms/swarm/redis' },
    { name: 'redis-nodes', minutes: 6, files: 'redis/redisNodes',
      covers: 'src/agent/redis src/platforms/swarm/redis' },
    { name: 'redis-upgrade', minutes: 3, needs: 'history', files: 'redis/redisUpgrade',
      covers: 'src/agent/redis src/platforms/swarm/nodes' },
    { name: 'restore-test', minutes: 4, files: 'backups/restoreTest',
      covers: 'src/agent/backups src/core/access' },
    { name: 'backups', minutes: 3.5, takesOver: 'restore-test', files: 'backups/backups',
      covers: `${BACKUPS} ${RESTORE}` },
    { name: 'restore-cluster', minutes: 8, files: 'restore/restoreCluster',
      covers: `${BACKUPS} ${RESTORE} src/agent/apps/pause.ts` },
    { name: 'done-before', minutes: 7.5, files: 'restore/doneBefore',
      covers: 'src/agent/restore/cluster src/core/restore src/agent/database/apps' },
    { name: 'move-apps', minutes: 1.5, needs: 'servers', files: 'restore/moveApps',
      covers: 'src/agent/restore/cluster src/core/restore' },
    { name: 'backups-window', minutes: 9.5, needs: 'browser', files: 'backups/backupsWindow',
      covers: 'src/ui/database src/ui/backups src/ui/restore src/ui/alerts' },
    { name: 'two-computers', minutes: 6, needs: 'history', files: 'access/twoComputers',
      covers: 'src/agent/access src/core/operations src/core/access' },
    { name: 'certificates', minutes: 4, mayRetry: true, files: 'https/certificates',
      covers: 'src/agent/https' },
    { name: 'company-network', minutes: 4, needs: 'history', files: 'setup/companyNetwork',
      covers: 'src/providers/local' },
    { name: 'database-load', minutes: 6.5, files: 'database/databaseLoad',
      covers: 'src/agent/database/server src/agent/limits' },
    { name: 'database-nodes', minutes: 10, files: 'database/databaseNodes',
      covers: `${DATABASE} ${NODES}` },
    { name: 'database-servers', minutes: 3, needs: 'servers', files: 'database/databaseServers',
      covers: `src/agent/database/server ${SERVERS}` },
    { name: 'guarded-servers', minutes: 2, needs: 'servers', mayRetry: true, files: 'servers/guardedServers',
      covers: SERVERS },
    { name: 'large-database', minutes: 9.5, files: 'database/largeDatabase',
      covers: 'src/agent/database' },
    { name: 'quorum-alerts', minutes: 3.5, mayRetry: true, files: 'alerts/lostQuorumAlerts',
      covers: ALERTS },
    { name: 'new-cluster', minutes: 6, files: 'restore/newCluster',
      covers: `${BACKUPS} ${RESTORE} src/core/access` },
    { name: 'older-server', minutes: 2, needs: 'servers history', files: 'servers/olderServer',
      covers: `${SERVERS} ${UPGRADE}` },
    { name: 'plan-django', minutes: 9.5, needs: 'browser programs', files: 'deploy/planDjango',
      covers: 'src/core/deploy/plan src/ui/deploy test/fixtures/plans/photos' },
    { name: 'plan-miniflux', minutes: 7, needs: 'browser programs', files: 'deploy/planMiniflux',
      covers: 'src/core/deploy/plan src/ui/deploy test/fixtures/plans/miniflux' },
    { name: 'readme-picture', minutes: 5, needs: 'browser programs', files: 'window/readmePicture',
      covers: 'media/screenshots' },
    { name: 'real-programs', minutes: 6, needs: 'programs', files: 'database/realPrograms',
      covers: 'src/agent/database/apps src/agent/database/dumps test/fixtures/programs' },
    { name: 'reboots', minutes: 7, files: 'reboots/reboots',
      covers: 'src/agent/reboots src/agent/upkeep' },
    { name: 'releases', minutes: 4, mayRetry: true, files: 'deploy/releases',
      covers: 'src/agent/apps src/agent/deploy' },
    { name: 'scheduled-jobs', minutes: 6, files: 'jobs/scheduledJobs',
      covers: 'src/agent/jobs' },
    { name: 'security-updates', minutes: 1, mayRetry: true, files: 'upkeep/securityUpdates',
      covers: 'src/agent/upkeep' },
    { name: 'shared-folders', minutes: 6.5, files: 'folders/sharedFolders',
      covers: 'src/agent/folders src/agent/apps/folderMount.ts src/core/folders src/platforms/swarm/folders test/fixtures/gallery' },
    { name: 'services-window', minutes: 3, needs: 'browser', files: 'window/servicesWindow',
      covers: 'src/ui/folders src/ui/redis' },
    { name: 'agent-tools', minutes: 5, needs: 'browser', files: 'tools/agentTools',
      covers: 'src/ui/tools src/ui/deploy/offerFix.ts src/core/deploy/adviseDeploy.ts src/agent/apps/environments.ts' },
    { name: 'droplet-folders', minutes: 1.5, files: 'folders/foldersOnDroplets',
      covers: 'src/agent/folders src/agent/apps/folderMount.ts src/agent/limits/limitFiles.ts' },
    { name: 'folder-upgrade', minutes: 3, needs: 'history', files: 'folders/folderUpgrade',
      covers: 'src/agent/folders' },
    { name: 'server-services', minutes: 2, needs: 'servers', files: 'servers/servicesOnServers',
      covers: `src/agent/folders src/agent/redis ${SERVERS}` },
    { name: 'starved-nodes', minutes: 2, mayRetry: true, files: 'watch/starvedNodes',
      covers: 'src/core/watch src/platforms/swarm/watch src/platforms/swarm/client' },
    { name: 'swarm-recovery', minutes: 5, mayRetry: true, files: 'nodes/swarmRecovery',
      covers: 'src/agent/cluster src/agent/nodes src/agent/setup' },
    { name: 'unruly-app', minutes: 2, mayRetry: true, files: 'limits/unrulyApp',
      covers: 'src/agent/limits' },
  ]),

  ...inPart('cluster-faults', { needs: 'machines' }, [
    { name: 'cluster-faults', minutes: 4, isDrill: true, covers: 'src/agent/cluster src/agent/database/server test/faults/cluster' },
  ]),

  ...inPart('kernel', { needs: 'machines qemu' }, [
    { name: 'kernel', minutes: 103, files: 'test/kernel', covers: 'src/agent/limits src/agent/database/server src/agent/redis src/agent/deploy scripts/kernel' },
  ]),

  ...inPart('clients', { needs: 'clients' }, [
    { name: 'clients', runs: 'apart', minutes: 10, files: 'practice/test/clients', covers: 'practice/src' },
  ]),
];

/** Completes rows with what they have in common. Their `files` are relative to `folder`. */
function inPart(part, { folder, ...common }, rows) {
  const split = (words = '') => words.split(' ').filter((word) => word !== '');
  return rows.map((row) => ({
    part,
    runs: 'rotates',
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
const isIn = (file, place) => file === place || file.startsWith(`${place}/`) || file.startsWith(`${place}.`);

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

export const minutesOf = (suites) => suites.reduce((total, suite) => total + suite.minutes, 0);
