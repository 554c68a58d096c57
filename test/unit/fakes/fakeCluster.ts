import { platformUnits } from '../../../src/platforms/deis/model/platformUnits';
import type { DesiredState, FleetMachine, Unit, UnitOption } from '../../../src/platforms/deis/model/units';
import type { ExecResult } from '../../../src/core/ports/nodeConnection';
import type { FakeCloud } from './fakeCloud';
import { FakeNode } from './fakeNode';
import type { UnitInstance } from '../../../src/core/model/cluster/snapshot';

interface Job {
  readonly verb: string;
  readonly node: FakeNode;
  readonly startedAt: number;
  readonly targets: readonly string[];
  /** How many of them deisctl has processed. */
  done: number;
}

const STEP_MS = 100;
const ok: ExecResult = { exitCode: 0, signal: null, stdout: '', stderr: '' };

/** etcd, fleet and deisctl of the running droplets, with one registry. deisctl processes it unit by unit as time passes. */
export class FakeCluster {
  readonly nodes = new Map<number, FakeNode>();
  readonly units = new Map<
    string,
    { desiredState: DesiredState; options: readonly UnitOption[]; readonly launchedAt?: number }
  >();
  readonly etcdKeys = new Map<string, string>();
  readonly jobs = new Map<string, Job>();
  /** Every job that was ever started, such as `install platform`. */
  readonly started: string[] = [];
  hasDeisctl = true;
  /** The setup states that Debian nodes report, one per check, by droplet name. Other nodes are ready. */
  readonly stages = new Map<string, string[]>();
  /** Names of the nodes that were told to pull images ahead. */
  readonly preseeded = new Set<string>();
  preseedFails = false;
  /** Members that etcd forms with; undefined: one for each droplet. */
  memberCount: number | undefined;
  routers = 5;
  /** Units that keep crashing on every node. */
  readonly crashing = new Set<string>();
  /** How long a crashing unit runs after each start. */
  crashAfterMs = 1_000;
  /** At how many more starts the main process of a unit dies during ExecStartPost. */
  readonly deaths = new Map<string, number>();
  /** Droplet names on which swapon fails. */
  readonly swapFails = new Set<string>();
  /** Units that fit on no machine: launched, but without an instance. */
  readonly unplaceable = new Set<string>();
  /** Until then fleet answers 503. */
  silentUntil = 0;

  constructor(readonly cloud: FakeCloud) {}

  /** The nodes with power, as they are now. */
  running(): FakeNode[] {
    return this.cloud.droplets
      .filter((droplet) => this.cloud.isActive(droplet))
      .map((droplet) => this.node(droplet.id));
  }

  node(dropletId: number): FakeNode {
    const droplet = this.cloud.droplets.find(({ id }) => id === dropletId);
    if (droplet === undefined) {
      throw new Error(`no droplet ${dropletId}`);
    }
    const node = this.nodes.get(dropletId) ?? new FakeNode(droplet, this);
    this.nodes.set(dropletId, node);
    return node;
  }

  get members(): number {
    return this.memberCount ?? this.cloud.droplets.length;
  }

  hasQuorum(): boolean {
    return this.running().length > this.members / 2;
  }

  swapWorksOn(node: FakeNode): boolean {
    return !this.swapFails.has(node.droplet.name);
  }

  machines(): FleetMachine[] {
    return this.running().map(({ machineId, droplet }) => ({
      id: machineId,
      primaryIp: droplet.privateAddress,
      metadata: {},
    }));
  }

  listUnits(): Unit[] {
    this.#work();
    return [...this.units].map(([name, unit]) => ({ name, currentState: 'inactive', ...unit }));
  }

  instances(): UnitInstance[] {
    this.#work();
    return [...this.units].flatMap(([name, { desiredState, options }]) => {
      if (desiredState === 'inactive' || (desiredState === 'launched' && this.unplaceable.has(name))) {
        return [];
      }
      const isGlobal = options.some((option) => option.name === 'Global');
      const running = this.running();
      const places = isGlobal ? running : running.slice(0, 1);
      return places.map((node) => this.#row(name, desiredState, node));
    });
  }

  #row(name: string, desiredState: DesiredState, node: FakeNode): UnitInstance {
    const row = { name, machineId: node.machineId, load: 'loaded', hash: '' };
    if (desiredState === 'loaded') {
      return { ...row, active: 'inactive', sub: 'dead' };
    }
    if (name === 'swapon.service') {
      return this.swapWorksOn(node)
        ? { ...row, active: 'active', sub: 'exited' }
        : { ...row, active: 'failed', sub: 'failed' };
    }
    if ((this.deaths.get(name) ?? 0) > 0) {
      return { ...row, active: 'activating', sub: 'start-post' };
    }
    if (this.crashing.has(name)) {
      const isUp = this.cloud.clock.now() % (this.crashAfterMs + 5_000) < this.crashAfterMs; // RestartSec=5
      return isUp
        ? { ...row, active: 'active', sub: 'running' }
        : { ...row, active: 'activating', sub: 'auto-restart' };
    }
    return { ...row, active: 'active', sub: 'running' };
  }

  /** Like `systemctl show` with the properties Id, ActiveState and ActiveEnterTimestampMonotonic. */
  showStarts(node: FakeNode, names: readonly string[]): string {
    const blocks = names.map((name) => {
      const since = this.crashing.has(name) ? this.cloud.clock.now() : (this.units.get(name)?.launchedAt ?? 0);
      const us = Math.max(1, since - node.droplet.bootedAt) * 1_000;
      return `Id=${name}\nActiveState=active\nActiveEnterTimestampMonotonic=${us}\n`;
    });
    return blocks.join('\n');
  }

  deisctlConfig(node: FakeNode, args: readonly string[]): ExecResult {
    const [, , , pair = ''] = args;
    const at = pair.indexOf('=');
    const key = pair.slice(0, at);
    const value = pair.slice(at + 1);
    const isFile = key === 'sshPrivateKey';
    const stored = isFile ? Buffer.from(node.files.get(value) ?? '').toString('base64') : value;
    this.etcdKeys.set(`/deis/platform/${key}`, stored);
    return { ...ok, stdout: `${stored}\n` };
  }

  systemdRun(node: FakeNode, args: readonly string[]): ExecResult {
    const unit = args[0]?.replace('--unit=', '') ?? '';
    if (unit === 'deis-preseed') {
      this.preseeded.add(node.droplet.name);
      return this.preseedFails ? { ...ok, exitCode: 1, stderr: 'Failed to start transient service unit.' } : ok;
    }
    const verb = args.slice(3).join(' ');
    if (this.isJobRunning(node, unit)) {
      return { ...ok, exitCode: 1, stderr: `Unit ${unit}.service already exists.` };
    }
    this.started.push(verb);
    this.jobs.set(unit, { verb, node, startedAt: this.cloud.clock.now(), targets: this.#targets(verb), done: 0 });
    return ok;
  }

  isJobRunning(node: FakeNode, unit: string): boolean {
    if (unit.startsWith('deis-preseed')) {
      return this.preseeded.has(node.droplet.name);
    }
    this.#work();
    const job = this.jobs.get(unit.replace('.service', ''));
    return job?.node === node && this.#isAlive(job) && !this.#isFinished(job);
  }

  #targets(verb: string): string[] {
    const names = platformUnits(this.routers);
    const [, first = '', ...rest] = verb.split(' ');
    return first === 'platform'
      ? names.map(({ name }) => name)
      : names.filter(({ target }) => [first, ...rest].includes(target)).map(({ name }) => name);
  }

  /** A job dies with the power of its node. */
  #isAlive({ node, startedAt }: Job): boolean {
    return node.droplet.isOn && startedAt >= node.droplet.bootedAt;
  }

  /** deisctl launches everything, then waits for a crashing unit without limit. */
  #isBlocked({ verb, targets }: Job): boolean {
    return verb.startsWith('start') && targets.some((name) => this.crashing.has(name));
  }

  #isFinished(job: Job): boolean {
    const isLate = this.cloud.clock.now() >= job.startedAt + job.targets.length * STEP_MS;
    return isLate && !this.#isBlocked(job);
  }

  /** Catches up with what deisctl would have done by this time. */
  #work(): void {
    for (const job of this.jobs.values()) {
      while (
        this.#isAlive(job) &&
        job.done < job.targets.length &&
        this.cloud.clock.now() >= job.startedAt + job.done * STEP_MS
      ) {
        this.#apply(job.verb.split(' ')[0] ?? '', job.targets[job.done++] ?? '');
      }
    }
  }

  #apply(verb: string, name: string): void {
    const isGlobal = platformUnits(this.routers).some((unit) => unit.name === name && unit.isGlobal);
    const options = isGlobal ? [{ section: 'X-Fleet', name: 'Global', value: 'true' }] : [];
    const unit = this.units.get(name);
    if (verb === 'uninstall') {
      this.units.delete(name);
    } else if (verb === 'install') {
      this.units.set(name, { desiredState: 'loaded', options });
    } else if (unit !== undefined) {
      const desiredState = verb === 'start' ? 'launched' : 'loaded';
      this.units.set(name, { ...unit, desiredState, launchedAt: this.cloud.clock.now() });
    }
  }
}
