import assert from 'node:assert/strict';
import { Load, type Failure } from '../../faults/cluster/load';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { visitNode } from '../rig/visitRouter';
import type { OpenCluster } from '../rig/window';
import { hostOf, PAGES, SITE } from './apps';
import type { Observer } from './observer';

/** The fewest moments such that each request was in flight at one of them. `failures` are in the order in which they have failed. */
function countMoments(failures: readonly Failure[]): number {
  const moments: number[] = [];
  for (const { sentAt, failedAt } of failures) if (sentAt > (moments.at(-1) ?? 0)) moments.push(failedAt);
  return moments.length;
}

/** The site gets a steady load. The shop needs its database, so it may fail until another node has become the primary. */
export async function observeVisitors(cluster: OpenCluster): Promise<Observer> {
  const readRouters = async () => (await nodesOf(cluster.id)).map(({ address }) => address);
  const routers = await readRouters();
  const load = new Load(routers, { apps: [SITE], hostsOf: (app) => [hostOf(app)] });
  let failedBefore = 0;

  async function waitForPages(addresses: readonly string[]): Promise<void> {
    for (const [app, page] of Object.entries(PAGES))
      for (const address of addresses)
        await eventually(async () => assert.equal(await visitNode(address, hostOf(app)), page, `${app} at ${address}`));
  }

  return {
    promise: 'visitors get the right app, and no new request to a majority fails',

    before({ lost, hasQuorum }) {
      failedBefore = load.counts.failed;
      // Three lost nodes may have had all processes of the site.
      for (const address of hasQuorum ? lost.map((node) => node.address) : routers) load.broken.add(address);
    },

    async during({ others, hasQuorum }) {
      if (hasQuorum) await waitForPages(others.map(({ address }) => address));
      assert.deepEqual(load.wrong, []);
    },

    async after({ since, completeAt, lost }, t) {
      await waitForPages(await readRouters());
      load.broken.clear();
      t.diagnostic(`${load.counts.failed} of ${load.counts.sent} requests have failed so far.`);
      assert.ok(load.counts.sent > 0);
      const failures = load.failures.slice(failedBefore);
      for (const { text } of failures) t.diagnostic(text);
      const sentLater = failures.filter(({ sentAt }) => sentAt >= completeAt).map(({ text }) => text);
      assert.deepEqual({ wrong: load.wrong, sentLater }, { wrong: [], sentLater: [] });
      // A GET is repeated only once, so a lost node can take its open requests with it. The slower the machine, the more are open.
      assert.ok(
        failures.every(({ failedAt }) => failedAt >= since) && countMoments(failures) <= lost.length,
        `The failed requests were not all in flight when a node was lost: ${failures.map(({ text }) => text).join('; ')}`,
      );
    },

    stop: () => load.stop(),
  };
}
