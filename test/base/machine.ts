import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { plugIn } from './network';
import { run } from './program';
import { stage } from './stage';

/** systemd-nspawn's exit code when the machine wants to boot again. */
const REBOOT = 133;

/** Enters the control groups named before `--`, and becomes the program named after it. */
const ENTER = 'while [ "$1" != -- ]; do echo $$ > "$1/cgroup.procs"; shift; done; shift; exec "$@"';

/** cloud-init runs it once, after our user data. It still works when the node's setup is ready to reboot. */
const SLOW_END = `#!/bin/sh
until [ -e /boot/cmdline ]; do sleep 0.2; done
sleep 3
systemctl is-system-running > /var/lib/at-end-of-cloud-init || true
`;

/** A container with an init of its own: it boots, and loses its power, like a droplet. */
export class Machine {
  /** Its files, as they would be on its disk. */
  readonly disk: string;
  boots = 0;
  #container: ChildProcess | undefined;

  constructor(
    readonly name: string,
    readonly index: number,
  ) {
    this.disk = path.join(stage.folder, name);
  }

  /** `seed` is what cloud-init finds at the first boot, by file name. */
  async install(seed: Readonly<Record<string, string>>): Promise<void> {
    await run('cp', '--archive', '--reflink=auto', stage.tree, this.disk);
    const folder = path.join(this.disk, 'var/lib/cloud/seed/nocloud');
    mkdirSync(folder, { recursive: true });
    for (const [name, content] of Object.entries(seed)) {
      writeFileSync(path.join(folder, name), content);
    }
    const scripts = path.join(this.disk, 'var/lib/cloud/instances', this.name, 'scripts');
    mkdirSync(scripts, { recursive: true });
    writeFileSync(path.join(scripts, 'slow-end'), SLOW_END, { mode: 0o755 });
  }

  async powerOn(): Promise<void> {
    this.boots += 1;
    const network = await plugIn(this.index);
    const groups = stage.groups.map((group) => path.join(group, `${this.name}-${this.boots}`));
    groups.forEach((group) => mkdirSync(group));
    const isLegacy = this.kernelArguments.includes('systemd.unified_cgroup_hierarchy=0');
    const nspawn = [
      'systemd-nspawn',
      '--boot',
      '--quiet',
      '--register=no',
      '--keep-unit',
      `--directory=${this.disk}`,
      `--machine=${this.name}`,
      `--network-namespace-path=${network}`,
      '--capability=all',
      '--system-call-filter=@keyring bpf',
      '--resolv-conf=off',
      '--timezone=off',
      '--link-journal=no',
      '--console=pipe',
      ...(isLegacy ? ['--setenv=SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1'] : []),
    ];
    const screen = openSync(`${this.disk}.log`, 'a');
    this.#container = spawn('sh', ['-c', ENTER, 'sh', ...groups, '--', ...nspawn], {
      stdio: ['ignore', screen, screen],
      env: {
        ...process.env,
        SYSTEMD_NSPAWN_API_VFS_WRITABLE: 'network',
        SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: isLegacy ? '0' : '1',
      },
    });
    // It ends with the test.
    this.#container.unref();
    this.#container.on('exit', (code) => {
      if (code === REBOOT) {
        void this.powerOn();
      }
    });
  }

  /** Nothing is told to the machine, and nothing is written. */
  async powerOff(): Promise<void> {
    const container = this.#container;
    if (container?.pid === undefined || container.exitCode !== null) {
      throw new Error(`${this.name} has no power.`);
    }
    container.ref();
    const init = readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, 'utf8').trim();
    process.kill(Number(init), 'SIGKILL');
    await once(container, 'exit');
  }

  /** What GRUB would give to the kernel. */
  get kernelArguments(): string {
    const file = path.join(this.disk, 'boot/cmdline');
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }
}
