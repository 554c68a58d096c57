import { randomInt } from 'node:crypto';
import * as v from 'valibot';
import type { MachineActionType } from '../../core/model/machines/cloud';
import { ClusterError, notFound } from '../../core/model/errors';
import { LOCAL_VOLUME } from '../../core/model/data/folders';
import { addressesOf, LOOPBACK, MAX_NODES, publishedPorts } from './addresses';
import { asJson, ignoring, parseLine, type Docker } from './docker';
import { checkEngine } from './engine';
import { ensureFront, startFront } from './front';
import { NODES_NAME } from './frontConfig';
import type { NodeImage } from './image';
import { label, LABELS, nameOf, valueOf, withLabel } from './labels';
import { ensureNetwork } from './network';
import { parse } from 'yaml';

const Facts = v.object({
  id: v.number(),
  name: v.string(),
  address: v.pipe(v.string(), v.ipv4()),
  createdAt: v.string(),
});
const Row = v.object({
  container: v.string(),
  state: v.string(),
  tag: v.string(),
  facts: v.pipe(v.string(), v.parseJson(), Facts),
});

export interface Container extends Readonly<v.InferOutput<typeof Facts>> {
  /** Docker's id. */
  readonly container: string;
  readonly tag: string;
  /** `new`: it was created and has never run. */
  readonly status: 'new' | 'active' | 'off';
}

export interface ContainerRequest {
  readonly tag: string;
  readonly names: readonly string[];
  readonly userData: string;
}

const GONE = /no such|not found|already in progress/i;
const POWER: Record<MachineActionType, readonly string[]> = {
  power_on: ['start'],
  power_off: ['kill'],
  power_cycle: ['kill', 'start'],
  shutdown: ['stop'],
  reboot: ['restart'],
};

/** The nodes on the user's Docker: privileged containers with systemd inside. */
export class Containers {
  constructor(
    private readonly docker: Docker,
    private readonly image: NodeImage,
  ) {}

  /** Without `tag`, the nodes of all clusters. */
  async list(tag?: string, signal?: AbortSignal): Promise<Container[]> {
    const format = asJson({ container: '.ID', state: '.State', tag: valueOf('cluster'), facts: valueOf('node') });
    const lines = await this.docker(['ps', '--all', withLabel('cluster', tag), withLabel('node'), format], { signal });
    return lines
      .map((line): Container => {
        const { facts, state, ...row } = parseLine(Row, line);
        const isOn = ['running', 'restarting', 'paused'].includes(state);
        return { ...facts, ...row, status: state === 'created' ? 'new' : isOn ? 'active' : 'off' };
      })
      .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  }

  async get(id: number, signal?: AbortSignal): Promise<Container | undefined> {
    return (await this.list(undefined, signal)).find((node) => node.id === id);
  }

  /** Can be repeated: a node that has one of the names already is kept, and started if it has never run. */
  async create({ tag, names, userData }: ContainerRequest, signal?: AbortSignal): Promise<Container[]> {
    const environment = loginOf(userData);
    await checkEngine(this.docker, signal);
    await this.image.build({ signal });
    const [block, known] = await Promise.all([ensureNetwork(this.docker, tag, signal), this.list(tag, signal)]);
    const missing = names.filter((name) => !known.some((node) => node.name === name));
    const free = freeAddresses(block, known);
    if (free.length < missing.length) {
      throw new ClusterError(
        `Node limit reached: ${known.length} of ${MAX_NODES} in use, ${missing.length} more needed. Choose fewer nodes.`,
        {
          code: 'cloudRefused',
        },
      );
    }
    // The front proxy is created first, so that it exists even if creating the nodes fails halfway.
    await ensureFront(this.docker, { tag, block, image: this.image.name }, signal);
    const createdAt = new Date().toISOString();
    const results = await Promise.allSettled([
      ...known
        .filter(({ status }) => status === 'new')
        .map(({ container }) => this.docker(['start', container], { signal })),
      ...missing.map((name, index) => {
        const facts = { id: randomInt(1, 2 ** 31), name, address: free[index] ?? '', createdAt };
        return this.docker(this.#runArguments(tag, facts), { signal, environment });
      }),
    ]);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    return (await this.list(tag, signal)).filter(({ name }) => names.includes(name));
  }

  /**
   * Starts a node whose creation was interrupted, as a cloud would. A node that can't start is off: a power-on then
   * gives the reason.
   */
  async finishCreate(node: Container, signal?: AbortSignal): Promise<Container> {
    if (node.status !== 'new') return node;
    const started = await this.docker(['start', node.container], { signal }).catch(ignoring(/./));
    return { ...node, status: started.length > 0 ? 'active' : 'off' };
  }

  /** Resolves when it is done. A power-off kills the container without warning. */
  async power(id: number, action: MachineActionType, signal?: AbortSignal): Promise<void> {
    const node = await this.get(id, signal);
    if (node === undefined) throw notFound(`The container of node ${id} is gone. Run Replace Node.`);
    for (const verb of POWER[action])
      await this.docker([verb, node.container], { signal }).catch(ignoring(/is not running/i));
    // The user may have stopped all containers of the cluster by hand.
    if (action === 'power_on') await startFront(this.docker, node.tag, signal);
  }

  /** Succeeds if the node is gone already. */
  async delete(id: number, signal?: AbortSignal): Promise<void> {
    const node = await this.get(id, signal);
    if (node !== undefined)
      await this.docker(['rm', '--force', '--volumes', node.container], { signal }).catch(ignoring(GONE));
  }

  /** The tags of all clusters that have a network. It is made first and removed last. */
  async listTags(signal?: AbortSignal): Promise<string[]> {
    return await this.docker(['network', 'ls', withLabel('cluster'), `--format={{${valueOf('cluster')}}}`], { signal });
  }

  /** Removes all that has the cluster's label, and nothing else. The image stays. */
  async destroy(tag: string, signal?: AbortSignal): Promise<void> {
    for (const [kind, listing, removal] of [
      ['container', ['--all'], ['--force', '--volumes']],
      ['volume', [], []],
      ['network', [], []],
    ] as const) {
      const ids = await this.docker([kind, 'ls', '--quiet', ...listing, withLabel('cluster', tag)], { signal });
      if (ids.length > 0) await this.docker([kind, 'rm', ...removal, ...ids], { signal }).catch(ignoring(GONE));
    }
  }

  #runArguments(tag: string, facts: v.InferOutput<typeof Facts>): string[] {
    return [
      'run',
      '--detach',
      '--pull=never',
      `--name=${nameOf(tag)}-${facts.name}`,
      `--hostname=${facts.name}`,
      label('cluster', tag),
      label('node', JSON.stringify(facts)),
      // A node runs Docker itself, and must see only its own control groups.
      '--privileged',
      '--cgroupns=private',
      // systemd must be the first process, also where the user's Docker adds one by default.
      '--init=false',
      '--tmpfs=/run:exec,mode=755',
      // systemd writes its boot messages only to a terminal.
      '--tty',
      // Docker's overlay file systems can't be mounted on another overlay.
      `--mount=type=volume,destination=/var/lib/docker,volume-label=${LABELS.cluster}=${tag}`,
      // All nodes have the same volume for the shared folders. It has a name, so it outlives each of them.
      `--mount=type=volume,source=${nameOf(tag)}-shared,destination=${LOCAL_VOLUME},volume-label=${LABELS.cluster}=${tag}`,
      // The address is fixed, because Raft remembers it.
      `--network=${nameOf(tag)}`,
      `--ip=${facts.address}`,
      `--network-alias=${NODES_NAME}`,
      ...[...publishedPorts(facts.address)].map(([port, published]) => `--publish=${LOOPBACK}:${published}:${port}`),
      // It comes back with Docker and after a reboot, but not after a kill.
      '--restart=unless-stopped',
      '--stop-timeout=60',
      '--env=HOST_KEY',
      '--env=AUTHORIZED_KEYS',
      this.image.name,
    ];
  }
}

/** Those after the highest in use come first: the other nodes may still remember a node that was deleted. */
function freeAddresses(block: number, known: readonly Container[]): string[] {
  const all = addressesOf(block);
  const used = known.map(({ address }) => all.indexOf(address));
  const next = Math.max(-1, ...used) + 1;
  return [...all.slice(next), ...all.slice(0, next).filter((_, index) => !used.includes(index))];
}

const UserData = v.object({
  ssh_keys: v.object({ ed25519_private: v.string() }),
  users: v.array(
    v.union([v.string(), v.object({ name: v.string(), ssh_authorized_keys: v.optional(v.array(v.string())) })]),
  ),
});

/** A container has no cloud-init, and its image has the packages. Of the user data it needs only the keys. */
export function loginOf(userData: string): { HOST_KEY: string; AUTHORIZED_KEYS: string } {
  const { ssh_keys: hostKeys, users } = v.parse(UserData, parse(userData, { version: '1.1' }));
  const keys = users.flatMap((user) =>
    typeof user === 'object' && user.name === 'core' ? (user.ssh_authorized_keys ?? []) : [],
  );
  return { HOST_KEY: hostKeys.ed25519_private, AUTHORIZED_KEYS: keys.join('\n') };
}
