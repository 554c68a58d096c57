/** A droplet with a kernel of its own: a guest of QEMU on the two networks of the rig. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { clockOf } from '../../src/adapters/net/clock';
import { createDialer } from '../../src/adapters/net/dialer';
import { createNodeGateway } from '../../src/adapters/ssh/gateway';
import { eventually } from '../cluster/rig/eventually';
import { keys } from '../cluster/rig/login';
import { networkConfig } from '../cluster/rig/machine';
import { SingleNode } from '../cluster/rig/singleNode';
import { INTERNET, stage } from '../cluster/rig/stage';

export const CARDS = {
  public: {
    mac: '52:54:00:00:00:01',
    v4: { address: '203.0.113.10', bits: 24, gateway: INTERNET },
    bridge: 'internet',
  },
  private: { mac: '52:54:00:00:00:02', v4: { address: '10.114.0.2', bits: 20, gateway: '' }, bridge: 'region' },
};
export const PATIENCE_MS = 15 * 60_000;

/** Each attempt takes the emulated processor for seconds. */
export const patiently = <T>(attempt: () => Promise<T>): Promise<T> => eventually(attempt, PATIENCE_MS, 10_000);

/** The guest's clock counts instructions, one a nanosecond. So it is a slow core, and a busy host sets off none of its timeouts. */
const EMULATION = '-accel tcg,tb-size=1024 -cpu qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt -icount shift=0';
/** Fixed addresses let QEMU reuse the code that it has translated. */
const KERNEL_OPTIONS = 'root=/dev/vda rw console=ttyS0 net.ifnames=0 mitigations=off norandmaps nokaslr quiet';
/** The host's clock runs ahead of the guest's, so the SSH client waits this many times as long. */
const SLOWDOWN = 20;

function startTimer(ms: number, run: () => void): { cancel(): void } {
  const timer = setTimeout(run, Math.min(ms * SLOWDOWN, 2 ** 31 - 1)).unref();
  return { cancel: () => clearTimeout(timer) };
}
const clock = clockOf({ now: Date.now, startSleep: startTimer, startDeadline: startTimer });

export type Guest = ReturnType<typeof startGuest>;

export function startGuest(userData: string, memoryMb = 512) {
  const disk = process.env['DEIS_TEST_DISK'] ?? '';
  const cwd = mkdtempSync(path.join(stage.folder, 'guest-'));
  const seed = {
    'user-data': userData,
    'meta-data': 'instance-id: guest\nlocal-hostname: guest\n',
    'network-config': networkConfig(CARDS),
  };
  for (const [name, text] of Object.entries(seed)) writeFileSync(path.join(cwd, name), text);
  execFileSync('genisoimage', ['-quiet', '-V', 'cidata', '-J', '-r', '-o', 'seed.iso', ...Object.keys(seed)], { cwd });
  execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', '-F', 'raw', '-b', `${disk}/disk.raw`, 'disk'], { cwd });
  const cards = Object.entries(CARDS).map(([name, { mac, bridge }]) => {
    const input = `tuntap add ${name} mode tap\nlink set ${name} master ${bridge} up\n`;
    execFileSync('ip', ['-batch', '-'], { input });
    return `-netdev tap,id=${name},ifname=${name},script=no,downscript=no -device virtio-net-pci,netdev=${name},mac=${mac},romfile=`;
  });
  const options = [
    EMULATION,
    `-m ${memoryMb} -display none -vga none -monitor none -serial file:console -device virtio-rng-pci`,
    '-drive file=disk,if=virtio,cache=unsafe -drive file=seed.iso,if=virtio,format=raw,readonly=on',
    ...cards,
  ].flatMap((line) => line.split(' '));
  const boot = ['-kernel', `${disk}/kernel`, '-initrd', `${disk}/initrd`, '-append', KERNEL_OPTIONS];
  const powerOn = () =>
    spawn('qemu-system-x86_64', [...options, ...boot], { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
  let qemu = powerOn();

  const openGateway = () => createNodeGateway({ dialer: createDialer(clock), clock, keepaliveMs: () => PATIENCE_MS });
  let gateway = openGateway();
  return {
    async logIn(): Promise<SingleNode> {
      const { address } = CARDS.public.v4;
      const connect = () => gateway.connect({ clusterId: 'rig', name: 'guest', address, ...keys });
      return new SingleNode(await eventually(connect, PATIENCE_MS, 2_000), { host: address, port: 80 });
    },
    /** Kills QEMU and boots again. What the guest has not written to its disk is lost. */
    async cutPower(): Promise<void> {
      qemu.kill('SIGKILL');
      await once(qemu, 'exit');
      gateway.dispose();
      [gateway, qemu] = [openGateway(), powerOn()];
    },
    readConsole: (): string => readFileSync(path.join(cwd, 'console'), 'utf8'),
    stop(): void {
      gateway.dispose();
      qemu.kill();
      for (const name of Object.keys(CARDS)) execFileSync('ip', ['link', 'delete', name]);
    },
  };
}
