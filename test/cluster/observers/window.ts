/** Reads the rows of the tree, the dashboard and the timeline as a user does. Only a false statement fails, however slow the nodes are. */
import assert from 'node:assert/strict';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Disposable } from '../../../src/core/ports/host';
import { LOOPBACK, publishedPorts } from '../../../src/providers/local/addresses';
import { DashboardSamples } from '../../dashboardSamples';
import { readRowTexts } from '../../rowTexts';
import { eventually } from '../rig/eventually';
import { visitNode } from '../rig/visitRouter';
import { context, type OpenCluster } from '../rig/window';
import { hostOf, SHOP, SITE } from './apps';
import { HEAL_MS, LOOK_MS } from './health';
import type { Observer, Outage } from './observer';

/** Enough for the app's row to report them. */
const FAILING_VISITS = 12;

const locate = (address: string, port: number) =>
  Promise.resolve({ host: LOOPBACK, port: publishedPorts(address).get(port) ?? assert.fail() });
const namesOf = (nodes: Outage['lost']): string[] => nodes.map(({ name }) => name).sort();
const routersOn = (nodes: Outage['lost']): string[] => namesOf(nodes).map((name) => `Router on ${name}`);
const onlyRouters = (names: readonly string[]): string[] => names.filter((name) => name.startsWith('Router'));

export function observeWindow({ operator, id }: OpenCluster): Observer {
  const now = (): ClusterSnapshot => operator.snapshots().find((each) => each.id === id) ?? assert.fail();
  const until = (check: () => unknown) => eventually(async () => await check(), HEAL_MS, LOOK_MS);
  const lines = () => operator.quorum.read(id)?.lines ?? [];
  let dashboard = new DashboardSamples(locate);
  let watching: Disposable | undefined;
  let lastLine = 0;
  operator.quorum.watch();

  async function assertShowsDeaths({ lost, others }: Outage): Promise<void> {
    const rows = readRowTexts(now(), operator);
    const isOff = (name: string): boolean => rows.get(`Nodes/${name}`)?.startsWith('powered off') === true;
    assert.deepEqual(namesOf([...lost, ...others]).filter(isOff), namesOf(lost));
    assert.match(rows.get(`Apps/${SITE}`) ?? '', /[1-9] (of \d )?running|not confirmed/);
    const told = lines().flatMap((line) => (line.id > lastLine ? (/^(\S+) off$/.exec(line.text)?.[1] ?? []) : []));
    assert.deepEqual(told.sort(), namesOf(lost));
    await dashboard.take(now(), SITE, ({ up, down }) =>
      assert.deepEqual([onlyRouters(up), onlyRouters(down)], [routersOn(others), routersOn(lost)]),
    );
  }

  return {
    promise: 'the tree, the dashboard and the timeline blame the lost nodes, and no release',

    before() {
      dashboard = new DashboardSamples(locate);
      lastLine = Math.max(0, ...lines().map((line) => line.id));
      watching = operator.watch();
    },

    async during(outage) {
      const { kind, others, hasQuorum } = outage;
      if (kind !== 'kill') return;
      const { address } = others[0] ?? assert.fail();
      // The shop has lost its database.
      const visits = Array.from({ length: hasQuorum ? FAILING_VISITS : 0 }, () => visitNode(address, hostOf(SHOP)));
      await Promise.all([Promise.allSettled(visits), until(() => assertShowsDeaths(outage))]);
      if (!hasQuorum) await until(async () => assert.notDeepEqual(await operator.backups.list(id, context), []));
    },

    async after({ kind, lost, others, hasQuorum }, t) {
      const ofShop = new Set<string>();
      await until(async () => {
        const text = readRowTexts(now(), operator).get(`Apps/${SHOP}`) ?? '';
        ofShop.add(text);
        assert.doesNotMatch(text, /requests fail/);
        await dashboard.take(now(), SITE, ({ up }) =>
          assert.deepEqual(onlyRouters(up), routersOn([...lost, ...others])),
        );
      });
      watching?.dispose();
      t.diagnostic(`The row of ${SHOP}: ${[...ofShop].join(' | ')}`);
      t.diagnostic(
        `The timeline: ${lines()
          .flatMap((line) => (line.id > lastLine ? line.text : []))
          .reverse()
          .join(' | ')}`,
      );
      for (const text of ofShop) assert.doesNotMatch(text, /fail since v/);
      if (kind === 'kill') assert.deepEqual(onlyRouters(dashboard.withOutage(now())), routersOn(lost));
      if (hasQuorum)
        for (const line of lines()) if (line.id > lastLine) assert.doesNotMatch(line.text, /back as a new/);
    },
  };
}
