import type { EngineSettings } from '../src/core/ports/engine';
import type { ClusterSpec } from '../src/core/model/cluster/cluster';
import type { ClusterSnapshot } from '../src/core/model/cluster/snapshot';

/** The guide's own cluster, as the questions of a setup have it preselected. */
export const SPEC: ClusterSpec = {
  provider: 'digitalocean',
  prefix: 'deis',
  regionSlug: 'nyc3',
  sizeSlug: '512mb',
  image: 'coreos-stable',
  instances: 5,
  bootstrap: 'discovery',
  routerMeshSize: 5,
  swapSizeMb: 4096,
  release: '1.13.4',
  installPlatform: true,
  openPorts: true,
};

export const PRACTICE_SPEC: ClusterSpec = { ...SPEC, provider: 'practice' };

/** The defaults of package.json. */
export const SETTINGS: EngineSettings = {
  apiUrl: 'https://api.digitalocean.com',
  discoveryUrl: 'https://discovery.etcd.io',
  installerUrl: 'http://deis.io/deisctl/install.sh',
  mirrorUrl: '',
  practiceSpeed: 60,
  practiceCatalogue: '2016',
};

/** A row of a unit on deis-`node`, in the words of systemd that `fleetctl list-units` has: `active running`. */
export function unitSeen(name: string, words: string, node = 1): ClusterSnapshot['units'][number] {
  const [active = '', sub = ''] = words.split(' ');
  const place = { machineId: String(node).repeat(32), node: `deis-${node}`, isGlobal: false, isStale: false };
  return { name, load: 'loaded', active, sub, hash: '', ...place };
}
