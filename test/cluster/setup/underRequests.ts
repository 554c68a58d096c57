import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { OperationContext } from '../../../src/core/model/cluster/requests';
import { messageOf } from '../../../src/core/model/errors';
import { onMessage } from '../../onMessage';
import { visit } from '../apps/apps';
import { readNodePage } from '../rig/visitRouter';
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

  async function keepAsking(name: string, ask: () => Promise<unknown>): Promise<void> {
    const mayBeDown = (): boolean => new RegExp(`^Update ${name}: (Reboot|Wait for)`).test(progress);
    while (!ended.signal.aborted) {
      if (!mayBeDown()) {
        sent += 1;
        await ask().catch((error: unknown) => {
          if (!mayBeDown()) failures.push(`${name} during "${progress}" (${messageOf(error)})`);
        });
      }
      await sleep(100);
    }
  }
  const visitors = nodes
    .filter(({ state }) => state === 'ready')
    .map(({ name, publicAddress = '' }) => keepAsking(name, () => readNodePage(publicAddress, `site.${domain}`)));
  if (local !== undefined && !onlyRouters)
    visitors.push(keepAsking(local, async () => assert.match(await visit(local), /^200 /)));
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
