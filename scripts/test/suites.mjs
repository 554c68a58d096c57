/**
 * All test suites. A release needs every suite of RELEASE, and every run of CI has the stages with `inCi`.
 *
 * A suite has one or more stages. Each stage is one process, and on real nodes it has a rig of its own. Its fields:
 *   name       for `npm run test:suite -- NAME`, which also takes the name of a suite
 *   part       how it runs (part.mjs)
 *   files      its test files and folders below `folder`, in their order. A file belongs to the longest path that matches it.
 *   needs      browser: Chromium. machines: Linux, root, systemd-nspawn and debootstrap. history: earlier releases in git.
 *              newest: the newest VS Code. bun, qemu, wine: those programs. clients: the real clients of Deis V1.
 *              NAME:TAG, such as node:24-trixie-slim: a replica of that official image, with the package registries.
 *              Any other word names an optional image of the rig (scripts/cluster/rig.mjs).
 *   inNpmTest  `npm test` runs it, on any system
 *   isShared   it runs beside another such stage. All others run alone.
 *   lanes      how many of its files run at once, if not as usual for its part
 *   mayRetry   `--retry` gives a failed file a second try. Never set it where rows, backups, job runs or an upgrade are checked,
 *              because a race that loses data must fail the run.
 */

const quick = (stage) => ({ part: stage.name, inCi: true, isShared: true, ...stage });
const onNodes = ({ needs = '', ...stage }) => ({
  part: 'cluster',
  folder: 'test/cluster',
  needs: `machines ${needs}`,
  ...stage,
});

// prettier-ignore
const RELEASE = {
  quick: [
    quick({ name: 'lint' }),
    quick({ name: 'simulated', part: 'integration', folder: 'test/integration', files: 'deploys planner promise scenarios' }),
    quick({ name: 'unit', inNpmTest: true, files: 'test/unit' }),
    quick({ name: 'types' }),
    quick({ name: 'host', inNpmTest: true, needs: 'browser', mayRetry: true, files: 'test/host' }),
    quick({ name: 'desktop', inNpmTest: true, part: 'desktop-host' }),
    quick({ name: 'format' }),
    quick({ name: 'compat', part: 'integration', files: 'test/integration/compat' }),
    quick({ name: 'create', inNpmTest: true, part: 'integration', mayRetry: true, files: 'test/integration/create' }),
    quick({ name: 'first-deploy', inNpmTest: true, part: 'integration', files: 'test/integration/firstDeploy' }),
  ],

  deis: [
    { name: 'deis-window', part: 'ui', needs: 'browser', isShared: true, mayRetry: true, files: 'test/ui' },
    { name: 'engine', part: 'integration', isShared: true, mayRetry: true, files: 'test/integration' },
    { name: 'practice', part: 'practice', isShared: true, files: 'practice/test/unit practice/test/integration' },
    { name: 'guide', part: 'ui', needs: 'browser newest', isShared: true, mayRetry: true, files: 'test/ui/guide test/ui/cursor test/ui/codingAgent' },
    { name: 'bun', part: 'runtimes', needs: 'bun', isShared: true, mayRetry: true, files: 'test/runtimes/bun' },
    { name: 'host-clusters', part: 'host', needs: 'browser', isShared: true, mayRetry: true, files: 'test/host/cluster test/host/twoComputers' },
    { name: 'windows', part: 'runtimes', needs: 'wine', isShared: true, mayRetry: true, files: 'test/runtimes/windows' },
    { name: 'faults', part: 'faults', isShared: true },
    { name: 'compose', part: 'integration', needs: 'machines', files: 'test/integration/compose' },
    { name: 'deis-on-debian', part: 'base', needs: 'machines', mayRetry: true, files: 'test/base' },
  ],

  labs: [
    onNodes({ name: 'backup-labs', lanes: 2, files: 'backups/lab/retention backups/lab/schedule backups/lab/apps backups/lab' }),
    // One at a time, because the routers have fixed addresses, and one file stops the rig's Docker.
    onNodes({ name: 'node-labs', files: 'router setup/machines limits/fullDisk limits/limits' }),
  ],

  outages: [
    onNodes({ name: 'outages', inCi: true, files: 'outages' }),
  ],

  upgrade: [
    onNodes({ name: 'last-release', inCi: true, needs: 'history', files: 'upgrade/fromLastRelease' }),
    onNodes({ name: 'older-releases', needs: 'history',
      files: 'upgrade/chain upgrade/callingApps upgrade/fromFirstRelease upgrade/companyNetwork' }),
  ],

  nodes: [
    onNodes({ name: 'droplets', files: 'nodes/droplets' }),
    onNodes({ name: 'local-nodes', folder: 'test/cluster/nodes/local',
      files: 'killedSetup securityUpdates repair deploys interrupted destroy terminal' }),
  ],

  data: [
    onNodes({ name: 'data', needs: 'programs',
      files: 'data/stores data/clients data/sqlFiles data/backups data/restore' }),
  ],

  apps: [
    onNodes({ name: 'app-cluster', needs: 'browser', folder: 'test/cluster/apps',
      files: 'setup sideBySide siteLogin staging killedWindow releaseCommand agent election lostNode stalePorts private isolation unrulyApp starvedNodes' }),
    onNodes({ name: 'https', files: 'https' }),
  ],

  servers: [
    onNodes({ name: 'servers', needs: 'servers history', files: 'servers/servers servers/firewalls servers/oneServer servers/olderServer' }),
  ],

  window: [
    onNodes({ name: 'window', needs: 'browser python:3.13-slim node:24-trixie-slim', files: 'window/tutorial' }),
  ],

  builds: [
    onNodes({ name: 'projects', needs: 'browser node:24-trixie-slim python:3.13-slim golang:1.23-alpine python:3.11-slim svelte next',
      files: 'builds/packageManagers builds/templates builds/generators builds/languages' }),
    onNodes({ name: 'laptop', files: 'limits/laptop' }),
  ],
};

/** `kernel` takes too long for the release list, and Debian lacks the programs of `clients`. */
const APART = {
  kernel: [{ name: 'kernel', part: 'kernel', needs: 'machines qemu', files: 'test/kernel' }],
  clients: [{ name: 'clients', part: 'clients', needs: 'clients', files: 'practice/test/clients' }],
};

const split = (words = '') => words.match(/\S+/g) ?? [];

export const STAGES = Object.entries({ ...RELEASE, ...APART }).flatMap(([suite, stages]) =>
  stages.map(({ folder, files, needs, ...stage }) => ({
    ...stage,
    suite,
    inRelease: suite in RELEASE,
    files: split(files).map((file) => (folder === undefined ? file : `${folder}/${file}`)),
    needs: split(needs),
  })),
);

/** `place` is the file, a folder above it, or its path without the extensions. */
const isIn = (file, place) => file === place || file.startsWith(`${place}/`) || file.startsWith(`${place}.`);

/** The tests of these folders run on fakes in their own process, so many files can share one, and they need no build. */
const ON_FAKES = [
  'test/unit',
  'practice/test/unit',
  ...split('deploys firstDeploy planner promise scenarios').map((folder) => `test/integration/${folder}`),
];

export const isOnFakes = (file) => ON_FAKES.some((folder) => isIn(file, folder));

function findEntry(file) {
  const entries = STAGES.flatMap((stage) => stage.files.map((place, turn) => ({ stage, place, turn })));
  return entries.filter(({ place }) => isIn(file, place)).sort((a, b) => b.place.length - a.place.length)[0];
}

/** The stage of a test file, if any. `file` is relative to the checkout. */
export const stageOf = (file) => findEntry(file)?.stage;

/** Files that run one after the other do so in the order of their stage's `files`. */
export const turnOf = (file) => findEntry(file)?.turn ?? 0;
