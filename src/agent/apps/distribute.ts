import type { Agent } from './agent';
import { readProgress } from '../cluster/peers';
import { AgentError } from '../errors';
import type { Job } from '../job';
import { LIMITS } from '../rules';
import { megabytes } from '../system/files';
import { Durations, every, MINUTE, SECOND } from '../system/timing';

/** A node keeps an image unpacked, and packed to about half of that. */
const UNPACKED_AND_PACKED = 1.5;

const nameOf = ({ view }: Agent, address: string): string =>
  view.known.members.find((member) => member.address === address)?.hostname ?? address;

/** @throws AgentError diskFull unless every living node has room for an image of `bytes`, which this node has unpacked */
export function checkRoom(agent: Agent, bytes: number): void {
  for (const address of agent.peers.living) {
    const free = agent.peers.lastReport(address)?.freeBytes ?? Infinity;
    const needed = bytes * (UNPACKED_AND_PACKED - (address === agent.address ? 1 : 0)) + LIMITS.diskReserveBytes;
    if (free < needed)
      throw new AgentError(
        'diskFull',
        `Not enough disk on ${nameOf(agent, address)}: ${megabytes(free)} free, ${megabytes(needed)} needed. Make the image smaller, or destroy an app.`,
      );
  }
}

/** Waits until every living node has the image. A node that fails to copy it is left behind, if most members have it. */
export async function waitForCopies(agent: Agent, job: Job, app: string, tag: string): Promise<void> {
  const failing = new Durations();
  let shown = '';
  for await (const waited of every(150, job.signal)) {
    const nodes = await Promise.all(
      agent.peers.living.map(async (address) => ({ address, progress: await readProgress(address, app) })),
    );
    const lacking = nodes.filter(({ progress }) => progress?.tags.includes(tag) !== true);
    const holders = nodes.length - lacking.length;
    const isEnough = holders > agent.view.known.members.filter(({ isManager }) => isManager).length / 2;
    if (lacking.length === 0 && isEnough) return;

    const text = `Copying the image: on ${holders} of ${nodes.length} nodes`;
    if (text !== shown) job.send({ event: 'step', step: 'copy', text: (shown = text) });
    const areStuck = lacking.every(({ progress }) => progress === undefined || progress.imageProblem !== undefined);
    if (failing.longerThan(20 * SECOND, areStuck ? ['all'] : []).length === 0 && waited < 15 * MINUTE) continue;

    const reasons = lacking.map(
      ({ address, progress }) => `${nameOf(agent, address)}: ${progress?.imageProblem ?? 'No copy in time.'}`,
    );
    if (!isEnough)
      throw new AgentError(
        'failed',
        `The image reached only ${holders} nodes. Repair the cluster, then deploy again.`,
        reasons,
      );
    for (const reason of reasons) job.send({ event: 'warning', text: `The image is not yet on ${reason}` });
    return;
  }
}
