/** Everything that the nodes download, with its SHA-256. */

export interface SourceFile {
  readonly name: string;
  readonly url: string;
  /** Absent: none is published. See `fleetSha256` in the journal. */
  readonly sha256?: string;
}

/** Later versions of Docker can't push to deis-registry, which supports only version 1 of the registry protocol. */
export const DOCKER: SourceFile = {
  name: 'docker',
  url: 'https://download.docker.com/linux/static/stable/x86_64/docker-17.03.2-ce.tgz',
  sha256: '183b31b001e7480f3c691080486401aa519101a5cfe6e05ad01b9f5521c4112d',
};

export const ETCD: SourceFile = {
  name: 'etcd',
  url: 'https://github.com/etcd-io/etcd/releases/download/v2.3.8/etcd-v2.3.8-linux-amd64.tar.gz',
  sha256: '3431112f97105733aabb95816df99e44beabed2cc96201679e3b3b830ac35282',
};

export const FLEET: SourceFile = {
  name: 'fleet',
  url: 'https://github.com/coreos/fleet/releases/download/v1.0.0/fleet-v1.0.0-linux-amd64.tar.gz',
};

/**
 * The original installer of deisctl, which no longer exists. It is the default of the setting: another value names a
 * user's copy.
 */
export const ORIGINAL_INSTALLER_URL = 'http://deis.io/deisctl/install.sh';

/** Deis' unit files of v1.13.4. */
const UNITS_URL = 'https://raw.githubusercontent.com/deis/deis/v1.13.4/deisctl/units';

const UNIT_CHECKSUMS: Readonly<Record<string, string>> = {
  builder: 'b718213cabaf7945232d145eca4845055fbeb2ad425b3ffe52479cec2288a051',
  controller: '66fd33c775feefd79e3dfb96d2d759c791cce85c10b3e8e79fd38f598c1efb83',
  database: '6f3386951598d0adf9ae631f9528a3e74174047f59811ea96db4373ee7702203',
  logger: '1fe69beec332cd0d19d630516fafe84eb5667c1a6be01b82052e7d8af92c0a52',
  logspout: 'd5e76f947276c303eef2812cc7bdb2e2d442c904f39b0910ef9f8e19fd25e21a',
  publisher: '681afe122c3e8d231627fb8433db5f3234a17c531b9197ba2436ea1a0ed1e404',
  registry: '05945c927c0014ca6c83fa6404e98c50024920028b680a011b96dd669fe6e262',
  router: '69d6c1858b99c859dac026f9a8b278fe84a0eb660acd4230420799157684264a',
  'store-admin': '519b8f8d089e213a8261d8bad4247f008ecd1e6a6ffd1d241e8176ba50caa561',
  'store-daemon': '21a1db913b79d0d8af220d6423ffaed18a024ec1051003c3ca20d6a427123297',
  'store-gateway': 'b88f72c9b255f9b995a8630fb753cfcd7522f97e647a4c4185b43d73a21a8b75',
  'store-metadata': '4fac5c00d6f8025adde90971834a3b499af6ba6f37e04d6084c4f62bf3bc4946',
  'store-monitor': 'e0b22e09a4052978b33374d2c72326a7e0bdd124be1b4ebaa447b7926ab79e52',
  'store-volume': '0650553f46ca479452c876d1a4da3487a6883188050b6ca7d1f08ec566ff1c06',
};

export const UNIT_FILES: readonly SourceFile[] = Object.entries(UNIT_CHECKSUMS).map(([component, sha256]) => ({
  name: `deis-${component}.service`,
  url: `${UNITS_URL}/deis-${component}.service`,
  sha256,
}));
