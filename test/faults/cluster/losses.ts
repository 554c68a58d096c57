/** A round ends at its first failed check. So all that was acknowledged is looked for again at the end, also after a failed round. */
import assert from 'node:assert/strict';
import { messageOf } from '../../../src/core/model/errors';
import type { Container } from '../../../src/providers/local/containers';
import { sqlOn } from '../../cluster/rig/database';
import { eventually } from '../../cluster/rig/eventually';
import type { OpenCluster } from '../../cluster/rig/window';
import type { Writers } from '../../cluster/rig/writers';
import type { Ledger } from './ledger';
import type { Services } from './services';

interface Count {
  readonly lost: number;
  readonly of: number;
}

interface Witnesses {
  readonly ledger: Ledger;
  readonly writers: Writers | undefined;
  readonly services: Services | undefined;
}

const COUNT_MS = 60_000;

/** The cluster may still be broken, so the first node that can answer is believed. What no node can count is a problem too. */
async function countOnAny(name: string, nodes: readonly Container[], count: (node: Container) => Promise<Count>) {
  let turn = 0;
  try {
    const counted = await eventually(() => count(nodes[turn++ % nodes.length] ?? assert.fail()), COUNT_MS);
    return { name, ...counted, ...(counted.lost > 0 && { problem: `${counted.lost} of ${counted.of} are lost.` }) };
  } catch (error) {
    return { name, problem: `They can't be counted. ${messageOf(error)}` };
  }
}

export async function countLosses(
  cluster: OpenCluster,
  nodes: readonly Container[],
  { ledger, writers, services }: Witnesses,
) {
  const changes = await countOnAny('deploys, values and domains', nodes, ({ address }) => ledger.countLost(address));
  if (writers === undefined || services === undefined) return [changes];
  return [
    changes,
    await countOnAny('rows', nodes, async ({ name }) => {
      assert.equal(await sqlOn(cluster, name, 'SELECT pg_is_in_recovery()'), 'f', `${name} is not the primary.`);
      return { lost: await writers.countLost(name), of: writers.commits.length };
    }),
    await countOnAny('uploads', nodes, ({ address }) => services.countLostUploads(address)),
    await countOnAny('BullMQ jobs', nodes, () => services.countLostJobs()),
  ];
}
