import type { HostInside, Output } from '../../node/inside';
import { COMMAND_MB, COMPONENTS, OTHER_CONTAINER_MB } from '../../node/memory/weights';
import { behaviourOf } from '../deis/behaviours';
import { type Box, makeBox } from '../deis/box';
import { boxImageOf, systemOf } from '../deis/boxImages';
import { ImageStore } from './imageStore';
import { componentOf } from './images';
import { PortAllocator, publishedPorts } from './ports';
import { runContainer } from './runContainer';
import type { Image, NewImage, StoredImage } from './imageTypes';
import type { ContainerRecord, Docker, RunningContainer, RunSpec, StoredDocker } from './records';

/** The Docker daemon of one node: images and containers. */
export class DockerEngine implements Docker {
  readonly running = new Map<string, RunningContainer>();
  readonly #inside: HostInside;
  readonly #stored: StoredDocker;
  readonly #images: ImageStore;
  readonly #ports: PortAllocator;
  /** Containers that ran when the practice process ended: their units' main processes take them up again. */
  #resumable = new Set<string>();
  readonly #boxes = new Map<string, Box>();
  readonly #oldLogs = new Map<string, readonly string[]>();
  isUp = false;

  constructor(inside: HostInside, stored: StoredDocker) {
    this.#inside = inside;
    this.#stored = stored;
    this.#images = new ImageStore(inside, stored.images);
    this.#ports = new PortAllocator((port) => this.#isTaken(port));
  }

  get images(): Readonly<Record<string, StoredImage>> {
    return this.#stored.images;
  }

  get containers(): readonly ContainerRecord[] {
    return Object.values(this.#stored.containers).sort((a, b) => b.createdAt - a.createdAt);
  }

  /** By name, whole id or its beginning. */
  find(nameOrId: string): ContainerRecord | undefined {
    const byName = this.#stored.containers[nameOrId.replace(/^\//, '')];
    return byName ?? this.containers.find(({ id }) => nameOrId.length >= 4 && id.startsWith(nameOrId));
  }

  image(reference: string): Image | undefined {
    return this.#images.find(reference);
  }

  async pull(reference: string, output: Output, signal: AbortSignal): Promise<boolean> {
    return await this.#images.pull(reference, output, signal);
  }

  async push(reference: string, output: Output, signal: AbortSignal): Promise<boolean> {
    return await this.#images.push(reference, output, signal);
  }

  tag(source: string, target: string): boolean {
    return this.#images.tag(source, target);
  }

  addImage(reference: string | undefined, image: NewImage): string | undefined {
    return this.#images.add(reference, image);
  }

  removeImage(reference: string): boolean {
    return this.#images.remove(reference);
  }

  /** Starts a container of an image that is there. Undefined when the name is taken. */
  run(spec: RunSpec): RunningContainer | undefined {
    const resumed = spec.name !== undefined && this.#resumable.delete(spec.name) ? this.find(spec.name) : undefined;
    if (resumed === undefined && spec.name !== undefined && this.find(spec.name) !== undefined) {
      return undefined;
    }
    const record = resumed ?? this.#newRecord(spec);
    return this.#startRecord(record, { ...spec, ports: record.ports }, resumed !== undefined);
  }

  /** An ended container once more, as it was made. */
  restart(record: ContainerRecord): RunningContainer {
    return this.#startRecord(record, { ...record, command: record.arguments }, false);
  }

  /** The files and the shell inside a container, for as long as that is kept. */
  boxOf(record: ContainerRecord): Box {
    const known = this.#boxes.get(record.id);
    if (known !== undefined) {
      return known;
    }
    const box = makeBox(this.#inside, {
      image: systemOf(record.image, this.image(record.image)?.layers),
      hostname: record.hostname ?? (record.isHostNetwork ? this.#inside.hostname() : record.id.slice(0, 12)),
      volumes: record.volumes,
      isHostNetwork: record.isHostNetwork,
      command: record.command === '' ? '/app/bin/boot' : record.command,
    });
    this.#boxes.set(record.id, box);
    return box;
  }

  /** What it said, also after its end. */
  logsOf(name: string): readonly string[] {
    return this.running.get(name)?.logs ?? this.#oldLogs.get(name) ?? [];
  }

  isResumable(name: string | undefined): boolean {
    return name !== undefined && this.#resumable.has(name);
  }

  remove(name: string): void {
    this.#boxes.delete(this.#stored.containers[name]?.id ?? '');
    this.#oldLogs.delete(name);
    Reflect.deleteProperty(this.#stored.containers, name);
    this.#save();
  }

  changed(): void {
    this.#save();
  }

  /** The daemon is told to end: its containers end with it. */
  async stopAll(): Promise<void> {
    this.isUp = false;
    const all = [...this.running.values()];
    for (const container of all) {
      container.stop('TERM');
    }
    await Promise.all(all.map(({ exited }) => exited));
  }

  /** After a restart of the practice process. */
  resume(): void {
    this.#resumable = new Set(this.containers.filter(({ state }) => state === 'running').map(({ name }) => name));
  }

  powerLost(): void {
    this.isUp = false;
    this.running.clear();
    this.#resumable.clear();
    for (const record of this.containers) {
      if (record.state === 'running') {
        record.state = 'exited';
        record.exitCode = 137;
        record.finishedAt = this.#now();
      }
    }
    this.#save();
  }

  #startRecord(record: ContainerRecord, spec: RunSpec, isResumed: boolean): RunningContainer {
    if (!isResumed) {
      record.startedAt = this.#now();
    }
    record.state = 'running';
    const component = componentOf(spec.image);
    const container = runContainer(this.#inside, {
      record,
      spec,
      isResumed,
      behaviour: spec.isApp === true ? behaviourOf('app', []) : behaviourOf(component, spec.command),
      ...weightOf(component, spec),
    });
    this.running.set(record.name, container);
    void container.exited.then((code) => {
      this.running.delete(record.name);
      if (!spec.removesItself) {
        this.#oldLogs.set(record.name, container.logs);
      }
      record.state = 'exited';
      record.exitCode = code;
      record.finishedAt = this.#now();
      if (spec.removesItself) {
        this.#boxes.delete(record.id);
        Reflect.deleteProperty(this.#stored.containers, record.name);
      }
      this.#save();
    });
    this.#save();
    return container;
  }

  #newRecord(spec: RunSpec): ContainerRecord {
    const id = this.#inside.simulation.random.hex(64);
    const record: ContainerRecord = {
      id,
      name: spec.name ?? `practice_${id.slice(0, 8)}`,
      image: spec.image,
      command: spec.shownAs ?? spec.command.join(' '),
      createdAt: this.#now(),
      ports: this.#ports.complete(spec.ports),
      volumes: spec.volumes,
      environment: spec.environment,
      isHostNetwork: spec.isHostNetwork,
      removesItself: spec.removesItself,
      arguments: spec.command,
      ...(spec.isApp === true ? { isApp: true } : {}),
      ...(spec.hostname === undefined ? {} : { hostname: spec.hostname }),
      ...(spec.workingDirectory === undefined ? {} : { workingDirectory: spec.workingDirectory }),
      state: 'created',
      startedAt: 0,
      finishedAt: 0,
      exitCode: 0,
      byOom: false,
    };
    this.#stored.containers[record.name] = record;
    return record;
  }

  #isTaken(port: number): boolean {
    const isPublished = ({ record }: RunningContainer): boolean =>
      publishedPorts(record.ports).some(({ hostPort }) => hostPort === port);
    return this.#inside.host.listeningPorts.includes(port) || [...this.running.values()].some(isPublished);
  }

  #now(): number {
    return this.#inside.simulation.timeline.now();
  }

  #save(): void {
    this.#inside.save();
  }
}

function weightOf(
  component: string | undefined,
  { command, image, isApp }: RunSpec,
): { program: string; memoryMb: number } {
  const known = component === undefined ? undefined : COMPONENTS[component];
  if (known !== undefined && command.length === 0) {
    return known;
  }
  const program = (command[0] ?? 'boot').replace(/^.*\//, '');
  return {
    program,
    memoryMb:
      isApp === true || (known === undefined && boxImageOf(image) === undefined) ? OTHER_CONTAINER_MB : COMMAND_MB,
  };
}
