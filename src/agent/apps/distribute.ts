import { stepEvent } from '../../protocol';
import type { Agent } from './agent';
import { readProgress } from '../cluster/peers';
import { AgentError } from '../errors';
import type { Stream } from '../stream';
import { LIMITS } from '../../protocol/rules';
import { megabytes } from '../system/files';
import { Durations, every, MINUTE, SECOND } from '../system/timing';

/** A node stores each image twice: unpacked, and compressed to about half the size. */
const UNPACKED_AND_PACKED = 1.5;

const nameOf = ({ view }: Agent, address: string): string =>
  view.known.members.find((member) => member.address === address)?.hostname ?? address;

const isMost = ({ view }: Agent, count: number): boolean =>
  count > view.known.members.filter(({ isManager }) => isManager).length / 2;

/** @throws AgentError diskFull unless this node and most others have room for an image of `bytes`, which this node has unpacked */
export function checkRoom(agent: Agent, bytes: number): void {
  const { living } = agent.peers;
  const short = living.flatMap((address) => {
    const free = agent.peers.lastReport(address)?.freeBytes ?? Infinity;
    const needed = bytes * (UNPACKED_AND_PACKED - (address === agent.address ? 1 : 0)) + LIMITS.diskReserveBytes;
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
    `Not enough disk space on ${nameOf(agent, blamed.address)}: ${megabytes(blamed.free)} free, ${megabytes(blamed.needed)} needed. ${advice}`,
  );
}

/** The leader pauses such a node, so that it gets no process whose image it lacks. */
const isLeftOut = ({ view, peers }: Agent, address: string): boolean =>
  peers.lastReport(address)?.isFull === true &&
  view.known.members.some((member) => member.address === address && member.availability !== 'active');

/** Waits until every reachable node has the image. A node that fails to copy it is left behind, if most members have it. */
export async function waitForCopies(agent: Agent, stream: Stream, app: string, tag: string): Promise<void> {
  const failing = new Durations();
  let shown = '';
  for await (const waited of every(150, stream.signal)) {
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
