import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { OperationContext } from '../../../src/core/model/cluster/requests';
import { onMessage } from '../../onMessage';
import { visit } from '../apps/apps';
import { visitNode } from '../rig/visitRouter';
import { context, type OpenCluster } from '../rig/window';

/**
 * Asks for the app `site` ten times a second until `work` ends, and fails if a request does. It asks each router that is not being
 * rebooted, and the address of a local cluster all the time. Gives the number of requests.
 */
export async function underRequests(
  cluster: OpenCluster,
  work: (report: OperationContext['report']) => Promise<unknown>,
  { onlyRouters = false } = {},
): Promise<number> {
  const { domain = '', nodes } = await cluster.look();
  const local = await cluster.operator.apps.addresses.findLocal(cluster.id, 'site', context.signal);
  const failures: string[] = [];
  const ended = new AbortController();
  let progress = '';
  let sent = 0;

  async function keepAsking(name: string, answers: () => Promise<boolean>): Promise<void> {
    const mayBeDown = (): boolean => new RegExp(`^Update ${name}: (Reboot|Wait for)`).test(progress);
    while (!ended.signal.aborted) {
      if (!mayBeDown()) {
        sent += 1;
        if (!(await answers().catch(() => false)) && !mayBeDown()) failures.push(`${name} during "${progress}"`);
      }
      await sleep(100);
    }
  }
  const visitors = nodes
    .filter(({ state }) => state === 'ready')
    .map(({ name, publicAddress = '' }) =>
      keepAsking(name, async () => (await visitNode(publicAddress, `site.${domain}`)) !== undefined),
    );
  if (local !== undefined && !onlyRouters)
    visitors.push(keepAsking(local, async () => (await visit(local)).startsWith('200 ')));
  try {
    await work(onMessage((message) => (progress = message)));
  } finally {
    ended.abort();
    await Promise.all(visitors);
  }
  assert.ok(sent > visitors.length, `Only ${sent} requests were sent.`);
  assert.equal(
    failures.length,
    0,
    `${failures.length} of ${sent} requests failed: ${[...new Set(failures)].join(', ')}`,
  );
  return sent;
}
