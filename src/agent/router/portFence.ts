/**
 * Keeps a request from reaching another app through an outdated port.
 *
 * Docker hands out ports in ascending order, and begins anew at each of its starts. A router that has missed the start still has the old
 * ports. So each start gets an id, and the node's firewall fences off every router until that router reports routes from this start.
 * The fence stands before Docker runs, and holds without any agent.
 */
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import * as v from 'valibot';
import type { Report } from '../cluster/peers';
import { Address } from '../../protocol/schemas';
import { readIfPresent, replaceFile, RUN_FOLDER } from '../system/files';

/** Each file has one writer: Docker's unit and the agent's service. */
const STARTED_FILE = `${RUN_FOLDER}/docker-start.json`;
const OPENED_FILE = `${RUN_FOLDER}/port-fence.json`;

const Fence = v.object({
  dockerStart: v.string(),
  /** The addresses of the fenced routers. Absent on a new node, which fences off all: it may have the address of an earlier node. */
  routers: v.optional(v.array(Address)),
});
type Fence = v.InferOutput<typeof Fence>;

async function readFenceFile(file: string): Promise<Fence | undefined> {
  const text = await readIfPresent(file);
  return text === undefined ? undefined : v.parse(Fence, JSON.parse(text));
}

async function readFence(): Promise<Fence | undefined> {
  const [started, opened] = await Promise.all([STARTED_FILE, OPENED_FILE].map(readFenceFile));
  return opened?.dockerStart === started?.dockerStart ? opened : started;
}

/** Undefined if Docker started under an older agent. */
export const readDockerStart = async (): Promise<string | undefined> =>
  (await readFenceFile(STARTED_FILE))?.dockerStart;

/** Call it before each start of Docker, and then apply the firewall. */
export async function closeFence(members: readonly string[]): Promise<void> {
  const routers = members.length === 0 ? undefined : members;
  await replaceFile(STARTED_FILE, JSON.stringify({ dockerStart: randomUUID(), routers }));
}

/** Admits the routers that are up to date. An older agent does not say what it routes, so its report has to be enough. */
export async function openFence(
  members: readonly string[],
  reportOf: (address: string) => Report | undefined,
): Promise<void> {
  const fence = await readFence();
  if (fence === undefined || members.length === 0) return;
  const routers = (fence.routers ?? members).filter((address) => {
    const report = reportOf(address);
    return report === undefined || report.routedStarts?.includes(fence.dockerStart) === false;
  });
  if (routers.length !== fence.routers?.length) await replaceFile(OPENED_FILE, JSON.stringify({ ...fence, routers }));
}

/** The range from which Docker takes the ports of processes, as iptables writes it. */
export const readPublishedPorts = async (): Promise<string> =>
  (await readFile('/proc/sys/net/ipv4/ip_local_port_range', 'utf8')).trim().replace(/\s+/, ':');

/** Rules for the packets that containers send. They drop the answer to a fenced router's connect, as if the node were still away. */
export async function fenceRules(members: readonly string[]): Promise<string[]> {
  const fence = await readFence();
  const routers = fence === undefined ? [] : (fence.routers ?? members);
  if (routers.length === 0) return [];
  const ports = await readPublishedPorts();
  return routers.map(
    (address) =>
      `-p tcp --tcp-flags SYN SYN -m conntrack --ctdir REPLY --ctorigsrc ${address} --ctorigdstport ${ports} -j DROP`,
  );
}
