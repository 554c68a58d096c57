import { formatSize } from '../../../core/model/format';
import { stepEvent } from '../../../protocol';
import type { Agent } from '../agent';
import { readProgress } from '../../cluster/peers';
import type { BaseImage } from '../../deploy/baseImage';
import { AgentError } from '../../errors';
import type { Stream } from '../../stream';
import { LIMITS } from '../../../protocol/rules';
import { Durations, every, MINUTE, SECOND } from '../../system/timing';

/** A node stores each image twice: unpacked, and compressed to about half the size. */
const UNPACKED_AND_PACKED = 1.5;

const POLL_MS = 75;

const nameOf = ({ view }: Agent, address: string): string =>
  view.known.members.find((member) => member.address === address)?.hostname ?? address;

const isMost = ({ view }: Agent, count: number): boolean =>
  count > view.known.members.filter(({ isManager }) => isManager).length / 2;

/**
 * `held` has the part of `bytes` that a node has stored already, by its address.
 * @throws AgentError diskFull unless this node and most others have room for an image of `bytes`, which this node has unpacked
 */
export function checkRoom(agent: Agent, bytes: number, held: ReadonlyMap<string, number> = new Map()): void {
  const { living } = agent.peers;
  const short = living.flatMap((address) => {
    const free = agent.peers.lastReport(address)?.freeBytes ?? Infinity;
    const lacking = Math.max(0, bytes - (held.get(address) ?? 0));
    const needed = lacking * (UNPACKED_AND_PACKED - (address === agent.address ? 1 : 0)) + LIMITS.diskReserveBytes;
    return free < needed ? [{ address, free, needed }] : [];
  });
  const isEnough = isMost(agent, living.length - short.length);
  const blamed = short.find(({ address }) => address === agent.address || !isEnough);
  if (blamed === undefined) return;
  const advice = isEnough
    ? 'Free some space there, or deploy through another node.'
    : 'Make the image smaller, or destroy an app.';
  throw new AgentError(
    'diskFull',
    `Not enough disk space on ${nameOf(agent, blamed.address)}: ${formatSize(blamed.free)} free, ${formatSize(blamed.needed)} needed. ${advice}`,
  );
}

/** The same for an image whose base some nodes have got during the build. It must not count twice there. */
export async function checkRoomBesideBase(agent: Agent, bytes: number, base: BaseImage | undefined): Promise<void> {
  const held = new Map<string, number>();
  if (base !== undefined)
    await Promise.all(
      agent.peers.living.map(async (address) => {
        if ((await readProgress(address, ''))?.tags.includes(base.tag) === true)
          held.set(address, base.packedBytes / (UNPACKED_AND_PACKED - 1));
      }),
    );
  checkRoom(agent, bytes, held);
}

/** The leader pauses such a node, so that it gets no process whose image it lacks. */
const isLeftOut = ({ view, peers }: Agent, address: string): boolean =>
  peers.lastReport(address)?.isFull === true &&
  view.known.members.some((member) => member.address === address && member.availability !== 'active');

/** Waits until every reachable node has the image. A node that fails to copy it is left behind, if most members have it. */
export async function waitForCopies(agent: Agent, stream: Stream, app: string, tag: string): Promise<void> {
  const failing = new Durations();
  let shown = '';
  for await (const waited of every(POLL_MS, stream.signal)) {
    const nodes = await Promise.all(
      agent.peers.living.map(async (address) => ({ address, progress: await readProgress(address, app) })),
    );
    const lacking = nodes.filter(({ progress }) => progress?.tags.includes(tag) !== true);
    const holders = nodes.length - lacking.length;
    const isEnough = isMost(agent, holders);
    if (isEnough && lacking.every(({ address }) => isLeftOut(agent, address))) {
      for (const { address } of lacking)
        stream.send({
          event: 'warning',
          text: `The disk of ${nameOf(agent, address)} is full, so no new processes will start there.`,
        });
      return;
    }

    const detail = `on ${holders} of ${nodes.length} nodes`;
    if (detail !== shown) stream.send(stepEvent('copy', 'Copying the image', (shown = detail)));
    const areStuck = lacking.every(({ progress }) => progress === undefined || progress.imageProblem !== undefined);
    if (failing.longerThan(20 * SECOND, areStuck ? ['all'] : []).length === 0 && waited < 15 * MINUTE) continue;

    const reasons = lacking.map(
      ({ address, progress }) => `${nameOf(agent, address)}: ${progress?.imageProblem ?? 'Copying timed out.'}`,
    );
    if (!isEnough)
      throw new AgentError(
        'failed',
        `The image reached only ${holders} of the nodes. Run Repair Cluster, then deploy again.`,
        reasons,
      );
    for (const reason of reasons) stream.send({ event: 'warning', text: `The image is not yet on ${reason}` });
    return;
  }
}
