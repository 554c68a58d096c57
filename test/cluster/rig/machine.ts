import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Addressing } from '../../../practice/src/ports';
import { run } from '../../base/program';
import boot from './machine.sh';
import { INTERNET, stage } from './stage';

/** systemd-nspawn's exit code when the machine wants to boot again. */
const REBOOT = 133;

/** With cgroup v1, nspawn mounts the machine's own groups read-only, and then no container starts. */
const WRITABLE_GROUPS = `[Service]
ExecStartPre=/bin/sh -c 'for group in /sys/fs/cgroup/*/; do mount -o remount,bind,rw $$group 2> /dev/null || true; done'
`;

/** Real swap would be turned on for the computer that runs the test. A test makes /run/no-swap for a kernel that refuses it. */
const SWAPON = `#!/bin/sh
case $1 in
--show*) [ -e /run/no-swap ] || [ ! -e /run/swapon.log ] || echo /swapfile ;;
*) echo "$*" >> /run/swapon.log ;;
esac
`;

export interface MachineSpec {
  readonly name: string;
  readonly addressing: Addressing;
  readonly userData: string;
  /** Gives Docker a disk of this size in memory, which a test may fill. */
  readonly dockerDiskMb?: number | undefined;
  /** A port of the machine's loopback that leads to the same port of the rig's computer. */
  readonly relayedPort?: number;
  /** Absent: those of a droplet. */
  readonly layers?: string;
}

/** A Debian 13 with cloud-init and the two cards of a droplet, under systemd-nspawn. It ends with the process of the test. */
export class Machine {
  readonly folder = mkdtempSync(path.join(stage.folder, 'machine-'));
  boots = 0;
  /** Called when the machine has ended by itself. */
  onEnd: (wish: 'reboot' | 'poweroff') => void = () => undefined;
  #running: { readonly child: ChildProcess; readonly port: string; isOrdered: boolean } | undefined;
  #ended = Promise.resolve();

  constructor(readonly spec: MachineSpec) {
    const seed = 'var/lib/cloud/seed/nocloud';
    const files = {
      [`${seed}/user-data`]: spec.userData,
      [`${seed}/meta-data`]: `instance-id: ${path.basename(this.folder)}\nlocal-hostname: ${spec.name}\n`,
      [`${seed}/network-config`]: networkConfig(spec.addressing),
      'usr/local/sbin/swapon': SWAPON,
      'etc/resolv.conf': `nameserver ${INTERNET}\n`,
      'etc/systemd/system/containerd.service.d/rig.conf': WRITABLE_GROUPS,
      ...(spec.relayedPort !== undefined && relayFiles(spec.relayedPort)),
    };
    for (const name of ['work', 'root', 'docker']) mkdirSync(path.join(this.folder, name));
    if (spec.dockerDiskMb !== undefined)
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${spec.dockerDiskMb}m`, 'tmpfs', `${this.folder}/docker`]);
    for (const [name, text] of Object.entries(files)) {
      const file = path.join(this.folder, 'disk', name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
    }
  }

  /** Resolves when it has power, not when it has booted. */
  async powerOn(): Promise<void> {
    await this.#ended;
    this.boots += 1;
    const { name, addressing } = this.spec;
    const port = `m${randomBytes(4).toString('hex')}`;
    const groups = stage.groups.map((group) => path.join(group, port));
    const contained = ['--pdeathsig=KILL', 'unshare', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
    const args = [
      this.folder,
      this.spec.layers ?? stage.dropletLayers,
      name,
      port,
      addressing.public.mac,
      addressing.private.mac,
      ...groups,
    ];
    const screen = openSync(path.join(this.folder, 'console.log'), 'a');
    const child = spawn('setpriv', [...contained, 'bash', '-euc', boot, 'bash', ...args], {
      stdio: ['ignore', screen, screen],
    });
    const running = { child, port, isOrdered: false };
    this.#running = running;
    this.#ended = new Promise((resolve) => {
      child.once('exit', (code) => {
        this.#running = undefined;
        // The kernel keeps the old cards for a while. The next boot would find its addresses taken, and wait two minutes.
        unplug(port);
        resolve();
        if (!running.isOrdered) this.onEnd(code === REBOOT ? 'reboot' : 'poweroff');
      });
    });
  }

  /** The plug is pulled: the links go first, so that no peer hears of it. */
  async powerOff(): Promise<void> {
    const port = this.#running?.port;
    if (port !== undefined) unplug(port);
    await this.#end('SIGKILL');
  }

  /** nspawn passes it on as the wish to stop all units. */
  async shutDown(): Promise<void> {
    await this.#end('SIGTERM');
  }

  async remove(): Promise<void> {
    await this.powerOff();
    if (this.spec.dockerDiskMb !== undefined) spawnSync('umount', ['--lazy', `${this.folder}/docker`]);
    await run('rm', '-rf', this.folder);
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    if (this.#running !== undefined) {
      const { child } = this.#running;
      this.#running.isOrdered = true;
      // unshare ends after the last process of the machine, when its disk is free again.
      const nspawn = readFileSync(`/proc/${String(child.pid)}/task/${String(child.pid)}/children`, 'utf8');
      if (nspawn === '') child.kill('SIGKILL');
      else process.kill(Number(nspawn), signal);
    }
    await this.#ended;
  }
}

/** As at DigitalOcean, the public card also has an anchor address, which is private but leads to no other node. */
export function networkConfig({ public: { v4: outer }, private: { v4: inner } }: Addressing): string {
  const anchor = outer.address.replace(/^\d+\.\d+\.\d+/, '10.17.0');
  return JSON.stringify({
    version: 2,
    ethernets: {
      eth0: {
        addresses: [`${outer.address}/${outer.bits}`, `${anchor}/16`],
        routes: [{ to: '0.0.0.0/0', via: INTERNET }],
      },
      eth1: { addresses: [`${inner.address}/${inner.bits}`] },
    },
  });
}

function unplug(port: string): void {
  for (const card of [0, 1]) spawnSync('ip', ['link', 'set', `${port}-${card}`, 'down']);
}

const relayFiles = (port: number): Record<string, string> => ({
  'etc/systemd/system/relay.socket': `[Socket]\nListenStream=127.0.0.1:${port}\n`,
  'etc/systemd/system/relay.service': `[Service]\nExecStart=/usr/lib/systemd/systemd-socket-proxyd ${INTERNET}:${port}\n`,
  'etc/systemd/system/sockets.target.d/relay.conf': '[Unit]\nWants=relay.socket\n',
});
