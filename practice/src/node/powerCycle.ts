import { setMaxListeners } from 'node:events';
import type { DockerEngine } from '../daemons/docker/engine';
import type { HostSpec } from '../ports';
import { createTemporaryFiles } from './boot/temporaryFiles';
import type { UnitCommand } from './boot/unitCommand';
import { runUnitCommands } from './boot/userData';
import { clearVolatile } from './files/storedFiles';
import { kernelBanner } from './image/procFiles';
import type { HostInside } from './inside';
import type { Listeners } from './listeners';
import type { SocketListeners } from './socketListeners';
import type { StoredHost } from './storedHost';
import { reportIfUnexpected } from '../unexpected';

/** What a boot finds in the empty tmpfs folders. */
const VOLATILE_FOLDERS = ['/run/lock', '/run/systemd/system', '/run/dbus'];
/** What a boot brings up. */
const DEFAULT_TARGET = 'multi-user.target';
/** A unit that never stops must not block the shutdown (systemd's own limit is per unit). */
const SHUTDOWN_LIMIT_MS = 90_000;

interface Machine {
  readonly inside: HostInside;
  readonly spec: HostSpec;
  readonly stored: StoredHost;
  readonly docker: DockerEngine;
  readonly listeners: Listeners;
  readonly sockets: SocketListeners;
  /** Of sshd, at an orderly shutdown. */
  endSessions(): void;
  /** The power is gone. */
  off(): void;
}

/** Boots a node and takes its power away, in order or by the plug. */
export class PowerCycle {
  #power = new AbortController();
  #booting: Promise<void> | undefined;
  #stopping: Promise<void> | undefined;
  #isUp = false;

  constructor(private readonly machine: Machine) {
    this.#power.abort();
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  /** Aborted while the node has no power. */
  get signal(): AbortSignal {
    return this.#power.signal;
  }

  boot(): Promise<void> {
    if (this.#booting === undefined && !this.#isUp) {
      const booting = this.#boot().finally(() => {
        if (this.#booting === booting) {
          this.#booting = undefined;
        }
      });
      this.#booting = booting;
    }
    return this.#booting ?? Promise.resolve();
  }

  resume(): void {
    const { docker, inside, sockets, stored } = this.machine;
    if (stored.power === 'booting') {
      void this.boot();
    }
    if (stored.power !== 'up' || this.#isUp) {
      return;
    }
    this.#power = newPower();
    this.#isUp = true;
    inside.processTable.startAbove(stored.lastPid);
    docker.resume();
    inside.manager.resume();
    this.#listen();
    sockets.resume();
    void inside.manager.start(DEFAULT_TARGET); // What was still on its way up when the process ended.
    this.#runCommands([...stored.pendingCommands]);
  }

  cut(): void {
    const { docker, inside, listeners, sockets, stored } = this.machine;
    this.#power.abort();
    this.#isUp = false;
    this.#booting = undefined;
    stored.power = 'off';
    stored.pendingCommands = [];
    inside.manager.forgetAll();
    inside.processTable.clear();
    inside.daemons.clear();
    listeners.clear();
    sockets.clear();
    docker.powerLost();
    inside.mounts.splice(0);
    inside.resources.reset();
    clearVolatile(inside.tree);
    this.machine.off();
    inside.save();
  }

  shutdown(): Promise<void> {
    this.#stopping ??= this.#shutdown().finally(() => (this.#stopping = undefined));
    return this.#stopping;
  }

  async #boot(): Promise<void> {
    const { inside, spec, stored } = this.machine;
    const { image, simulation, tree } = inside;
    const power = newPower();
    this.#power = power;
    stored.power = 'booting';
    stored.bootId = simulation.random.hex(32);
    stored.bootedAt = simulation.timeline.now();
    inside.save();
    try {
      await simulation.ledger.delay('boot', spec.name, simulation.profile.bootMs, power.signal);
    } catch (error) {
      reportIfUnexpected(error);
      return; // The plug was pulled while it booted.
    }
    clearVolatile(tree);
    VOLATILE_FOLDERS.forEach((path) => tree.makeDirectory(path));
    tree.write('/etc/machine-id', `${stored.machineId}\n`);
    stored.bootArguments = image.bootArguments(tree);
    this.#logKernel(kernelBanner(image));
    // Before the user data: what that writes for sysctl holds from the next boot on, or when it is applied by hand.
    inside.settings.boot(tree);
    createTemporaryFiles(tree);
    const commands = image.configure(inside, spec);
    stored.power = 'up';
    stored.pendingCommands = [...commands];
    this.#isUp = true;
    this.#listen();
    inside.save();
    void inside.manager.start(DEFAULT_TARGET);
    this.#runCommands(commands);
  }

  #runCommands(commands: readonly UnitCommand[]): void {
    const { inside, stored } = this.machine;
    void runUnitCommands(inside, commands, () => {
      stored.pendingCommands.shift();
      inside.save();
    });
  }

  /** The SSH daemon's own socket: who serves it is the network's business, that it is open is ours. */
  #listen(): void {
    this.machine.listeners.add({ port: 22 }, (_request, response) => response.destroy());
  }

  async #shutdown(): Promise<void> {
    if (this.#isUp) {
      const { signal } = this.#power;
      await Promise.race([this.machine.inside.manager.stopAll(), this.#untilTooLate(signal)]);
      if (signal.aborted) {
        return;
      }
      this.machine.endSessions();
      this.#logKernel('reboot: Power down');
    }
    this.cut();
  }

  /** The plug in the middle of a shutdown ends the waiting too. */
  #untilTooLate(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        cancel();
        resolve();
      };
      const cancel = this.machine.inside.simulation.timeline.every(SHUTDOWN_LIMIT_MS, end);
      signal.addEventListener('abort', end, { once: true });
    });
  }

  #logKernel(text: string): void {
    this.machine.inside.journal.write('', 'kernel', 0, text);
  }
}

/** Everything that runs on a node listens to it. */
function newPower(): AbortController {
  const power = new AbortController();
  setMaxListeners(0, power.signal);
  return power;
}
