/** What a person would type: the same image, five managers, one registry, and HAProxy with a fixed list of the nodes. */
import { readFileSync } from 'node:fs';
import { OLD_TIME_ZONES } from '../../../src/protocol/packages';
import { run } from '../../base/program';
import { eventually } from '../../cluster/rig/eventually';
import { hostKeyFile } from '../../cluster/rig/login';
import { image } from '../../cluster/rig/nodes';
import { INTERNET } from '../../cluster/rig/stage';
import { APP, inNode, NODES, type BenchNode, type Contender } from './contender';
import { withSteps } from './steps';

const NETWORK = 'plain';
const nodeAt = (index: number): BenchNode => ({ container: `plain-${index + 1}`, address: `10.214.0.${index + 10}` });
const nodes = Array.from({ length: NODES }, (_, index) => nodeAt(index));
const first = nodeAt(0);
const REGISTRY = `${first.address}:5000`;

const ROUTER = `listen apps
  bind :80
  mode http
  timeout connect 500ms
  timeout client 1m
  timeout server 1m
  retries 3
  option redispatch 1
${nodes.map(({ container, address }) => `  server ${container} ${address}:8080 check inter 1s fall 2`).join('\n')}
`;
const STORE = {
  version: '0.1',
  storage: { filesystem: { rootdirectory: '/var/lib/docker-registry' } },
  http: { addr: ':5000' },
};

const START = `mkdir -p /etc/docker && echo "$1" > /etc/docker/daemon.json && echo "$2" > /etc/haproxy/haproxy.cfg &&
echo "$3" > /etc/docker/registry/config.yml && systemctl start docker haproxy docker-registry &&
systemctl enable docker haproxy docker-registry`;

async function start(node: BenchNode): Promise<void> {
  await run(
    ...(['docker', 'run', '--detach', `--name=${node.container}`, `--hostname=${node.container}`] as const),
    '--privileged',
    '--cgroupns=private',
    '--tmpfs=/run:exec,mode=755',
    '--volume=/var/lib/docker',
    `--network=${NETWORK}`,
    `--ip=${node.address}`,
    `--env=HOST_KEY=${hostKeyFile}`,
    '--env=AUTHORIZED_KEYS=',
    image.name,
  );
  // A build can't reach the name server that the node has from its own Docker.
  const settings = JSON.stringify({ 'insecure-registries': [REGISTRY], dns: [INTERNET] });
  // The command fails until systemd has started.
  await eventually(() => inNode(node, 'sh', '-c', START, 'sh', settings, ROUTER, JSON.stringify(STORE)));
}

const docker = async (...args: string[]): Promise<void> => void (await inNode(first, 'docker', ...args));

async function formSwarm(report: (step: string) => void): Promise<void> {
  report('Start the nodes and their services');
  await run('docker', 'network', 'create', '--subnet=10.214.0.0/24', NETWORK);
  await Promise.all(nodes.map(start));
  report('Form the swarm');
  await docker('swarm', 'init', `--advertise-addr=${first.address}`, '--default-addr-pool=198.18.0.0/16');
  const token = await inNode(first, 'docker', 'swarm', 'join-token', '--quiet', 'manager');
  for (const node of nodes.slice(1)) await inNode(node, 'docker', 'swarm', 'join', `--token=${token}`, first.address);
  await eventually(async () => {
    const rows = await inNode(first, 'docker', 'node', 'ls', '--format={{.Status}} {{.ManagerStatus}}');
    if (rows.match(/Ready (Leader|Reachable)/g)?.length !== NODES) throw new Error(rows);
  });
}

/** One server without standbys. The rig's mirror answers only an install that names the old time zones, as the product's does. */
const INSTALL_DATABASE = `apt-get install -y --no-install-recommends postgresql-17 ${OLD_TIME_ZONES} &&
{ [ -d /etc/postgresql/17/main ] || pg_createcluster 17 main; } &&
pg_conftool 17 main set listen_addresses '*' && echo 'host all all all trust' >> /etc/postgresql/17/main/pg_hba.conf &&
systemctl restart postgresql@17-main && runuser -u postgres -- psql --command="$1"`;

export async function createWithPlainCommands(): Promise<Contender> {
  await withSteps('create', formSwarm);
  let releases = 0;

  async function deploy(folder: string, report: (step: string) => void): Promise<void> {
    const name = `${REGISTRY}/${APP}:${++releases}`;
    const build = 'tar -C "$1" -c . | docker exec -i "$2" docker build --quiet --tag "$3" -';
    report('Build the image');
    await run('sh', '-c', build, 'sh', folder, first.container, name);
    report('Push the image');
    await docker('push', '--quiet', name);
    report('Start the processes');
    if (releases > 1) return await docker('service', 'update', '--quiet', `--image=${name}`, APP);
    await docker(
      'service',
      'create',
      '--quiet',
      `--name=${APP}`,
      '--replicas=3',
      '--update-order=start-first',
      '--endpoint-mode=dnsrr',
      '--publish=mode=host,target=8000,published=8080',
      '--env=PORT=8000',
      `--env=DATABASE_URL=postgres://postgres@${first.address}/postgres`,
      name,
    );
  }

  return {
    nodes,
    deploy: (folder) => withSteps('deploy', (report) => deploy(folder, report)),
    deployWithDatabase: (folder) =>
      withSteps('deploy', async (report) => {
        if (releases === 0) {
          report('Install PostgreSQL');
          await inNode(first, 'sh', '-c', INSTALL_DATABASE, 'sh', readFileSync(`${folder}/schema.sql`, 'utf8'));
        }
        await deploy(folder, report);
      }),
    setValue: (name, value) => docker('service', 'update', '--quiet', `--env-add=${name}=${value}`, APP),
    destroyApp: () => docker('service', 'rm', APP),
    addIdleApp: (name) =>
      docker('service', 'create', '--detach', '--no-resolve-image', `--name=${name}`, '--replicas=0', 'busybox'),
    refresh: async () => void (await inNode(first, 'sh', '-c', 'docker node ls && docker service ls')),
    async destroy() {
      await run('docker', 'rm', '--force', '--volumes', ...nodes.map(({ container }) => container));
      await run('docker', 'network', 'rm', NETWORK);
    },
  };
}
