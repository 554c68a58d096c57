import { COMPONENTS, OTHER_IMAGES_MB, UNPACKED } from '../../node/memory/weights';
import type { ImageConfig } from './imageTypes';

interface PublicImage {
  readonly pulledMb: number;
  readonly config: ImageConfig;
}

export const NO_CONFIG: ImageConfig = { environment: {}, exposedPorts: [], entrypoint: [], command: [] };

/** Ports and commands of the images that Docker publishes under a name without an owner. */
const OFFICIAL: Readonly<Record<string, readonly [pulledMb: number, ports: readonly number[], command: string]>> = {
  nginx: [54, [80, 443], 'nginx -g daemon off;'],
  httpd: [70, [80], 'httpd-foreground'],
  tomcat: [130, [8080], 'catalina.sh run'],
  jetty: [140, [8080], 'java -jar /usr/local/jetty/start.jar'],
  ghost: [120, [2368], 'npm start'],
  wordpress: [140, [80], 'apache2-foreground'],
  jenkins: [250, [8080, 50000], ''],
  registry: [33, [5000], '/etc/docker/registry/config.yml'],
  redis: [60, [6379], 'redis-server'],
  memcached: [45, [11211], 'memcached'],
  postgres: [95, [5432], 'postgres'],
  mysql: [110, [3306], 'mysqld'],
  mariadb: [100, [3306], 'mysqld'],
  mongo: [110, [27017], 'mongod'],
  rabbitmq: [70, [5672], 'rabbitmq-server'],
  node: [250, [], 'node'],
  python: [260, [], 'python3'],
  ruby: [270, [], 'irb'],
  golang: [250, [], 'bash'],
  php: [140, [], 'php -a'],
  perl: [240, [], 'perl -de0'],
  java: [230, [], 'bash'],
  openjdk: [230, [], 'bash'],
  rust: [300, [], 'bash'],
  centos: [70, [], '/bin/bash'],
  fedora: [70, [], '/bin/bash'],
  scratch: [0, [], ''],
};

/** From about these versions on, official images are published in the OCI format only. */
const OCI_SINCE: Readonly<Record<string, readonly [major: number, minor: number]>> = {
  nginx: [1, 25],
  node: [20, 0],
  python: [3, 12],
  ruby: [3, 3],
  golang: [1, 22],
  php: [8, 3],
  redis: [7, 2],
  postgres: [16, 0],
  alpine: [3, 21],
  busybox: [1, 36],
};

export function isOciOnly({ repository, tag }: { repository: string; tag: string }): boolean {
  const since = OCI_SINCE[repository.replace(/^docker\.io\//, '').replace(/^library\//, '')];
  const [, major, minor = Infinity] =
    /^(\d+)\.?(\d*)/.exec(tag)?.map((part) => (part === '' ? Infinity : Number(part))) ?? [];
  return since !== undefined && major !== undefined && (major === since[0] ? minor >= since[1] : major > since[0]);
}

/** Of images that belong to a user of the registry, about which nothing is known. */
const USERS_IMAGE_MB = 40;
const USERS_PORT = 80;
const OWNED = /^(?:quay\.io\/)?[a-z0-9][a-z0-9._-]*\/[a-z0-9][a-z0-9._-]*$/;
/** Names of other registries, of which the practice cloud has none. */
const OTHER_REGISTRY = /^(?!quay\.io\/)[^/]*\.[^/]*\//;
/** Deis published tags of released versions and nothing else. */
const DEIS_TAG = /^(?:v1\.\d+\.\d+|latest)$/;
const OFFICIAL_TAG = /^(?:latest|stable|mainline|alpine|slim|onbuild|lts|.*\d.*)$/;

/**
 * Which images the simulated registries have: Deis' own by released version, Docker's official ones by name, and every image
 * with an owner other than Deis, such as `ann/web`.
 */
export function publicImage({ repository, tag }: { repository: string; tag: string }): PublicImage | undefined {
  // Deis published at quay.io too.
  const name = repository.replace(/^(?:docker\.io|quay\.io(?=\/deis\/))\//, '').replace(/^library\//, '');
  const component = /^deis\/([a-z-]+)$/.exec(name)?.[1];
  const known = OTHER_IMAGES_MB[name];
  if (component !== undefined && COMPONENTS[component] !== undefined) {
    return DEIS_TAG.test(tag) ? { pulledMb: COMPONENTS[component].imageMb, config: NO_CONFIG } : undefined;
  }
  if (name === 'deis/slugrunner') return { pulledMb: known ?? 0, config: SLUGRUNNER };
  if (known !== undefined)
    return { pulledMb: known, config: name.startsWith('deis/') ? serviceOn(USERS_PORT) : NO_CONFIG };
  if (component !== undefined) {
    return component.startsWith('example-') ? { pulledMb: USERS_IMAGE_MB, config: serviceOn(USERS_PORT) } : undefined;
  }
  const official = OFFICIAL[name];
  if (official !== undefined) {
    const [pulledMb, ports, command] = official;
    const config = { ...NO_CONFIG, exposedPorts: ports.map((port) => `${port}/tcp`), command: words(command) };
    return OFFICIAL_TAG.test(tag) ? { pulledMb, config } : undefined;
  }
  return OWNED.test(name) && !OTHER_REGISTRY.test(name) && !/^(?:quay\.io\/)?deis\//.test(name)
    ? { pulledMb: USERS_IMAGE_MB, config: serviceOn(USERS_PORT) }
    : undefined;
}

/** On disk, in MB. */
export const unpackedMb = (pulledMb: number): number => pulledMb * UNPACKED;

const serviceOn = (port: number): ImageConfig => ({
  ...NO_CONFIG,
  exposedPorts: [`${port}/tcp`],
  command: ['/app/start'],
});

/** Runs what a buildpack compiled. */
const SLUGRUNNER: ImageConfig = {
  environment: { PORT: '5000' },
  exposedPorts: ['5000/tcp'],
  entrypoint: ['/runner/init'],
  command: [],
  workingDirectory: '/app',
};

const words = (command: string): readonly string[] => (command === '' ? [] : command.split(' '));
