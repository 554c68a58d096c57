import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import { context } from '../core/window';
import { failure, NOTHING, one, World } from './world';
import { BARE } from '../readyCluster';
import { MAX_WAIT_MS } from '../../../practice/test/integration/support';
import { SUITE_LIMIT } from '../../suiteLimit';

const MAJORITY = ['deis-1', 'deis-2', 'deis-3'];
const MINORITY = ['deis-4', 'deis-5'];

describe('a network that splits five nodes into three and two', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  let id: string;
  before(async () => {
    ({ operator, id } = await world.openReady(BARE, { practiceSpeed: 60 }));
    const idsOf = async (names: readonly string[]): Promise<number[]> =>
      await Promise.all(names.map(async (name) => await world.dropletId(name)));
    const groups = [await idsOf(MAJORITY), await idsOf(MINORITY)];
    await operator.faults.start('practice', { kind: 'network-split', groups });
  });
  after(() => world.dispose());

  async function run(name: string, command: string): Promise<string> {
    const node = await operator.nodes.connect(id, name);
    try {
      const { exitCode, stdout } = await node.exec(['sh', '-c', command]);
      return `${stdout.trim()}${exitCode === 0 ? '' : ` <${exitCode}>`}`;
    } finally {
      node.dispose();
    }
  }

  async function until(isSo: (cluster: ClusterSnapshot) => boolean): Promise<ClusterSnapshot> {
    let last: ClusterSnapshot | undefined;
    for (const end = performance.now() + MAX_WAIT_MS; performance.now() < end;) {
      await operator.refresh(id);
      last = operator.snapshots().find((cluster) => cluster.id === id);
      if (last !== undefined && isSo(last)) return last;
    }
    assert.fail(JSON.stringify({ state: last?.state, summary: last?.summary, nodes: last?.nodes }, null, 1));
  }

  async function says(name: string, command: string, words: RegExp): Promise<void> {
    let last = '';
    for (const end = performance.now() + MAX_WAIT_MS; !words.test(last) && performance.now() < end;) {
      last = await run(name, command);
    }
    assert.match(last, words);
  }

  it('a split network shows that three nodes have quorum and none of them may fail, and that two have none', async () => {
    const isCutOff = (cluster: ClusterSnapshot): boolean =>
      cluster.nodes.every(({ name, problem }) => (problem ?? '').includes('no quorum') === MINORITY.includes(name));
    const { state } = await until(
      (cluster) => isCutOff(cluster) && cluster.summary.startsWith('3 of 5 etcd members are up; none may fail'),
    );

    assert.equal(state, 'atRisk');
  });

  it('in a split network a command for all five nodes names the two that are cut off', async () => {
    await says('deis-2', 'fleetctl list-machines --no-legend | wc -l', /^3$/);
    const { code, message } = await failure(operator.installation.registerSwap(id, context()));

    assert.equal(code, 'timedOut');
    assert.match(message, /deis-4, deis-5.*Run Register swapon\.service/);
  });

  it('after the repair of a split network the cluster is healthy, and the command works', async () => {
    await operator.faults.end('practice');
    await until(({ state }) => state === 'healthy');

    await says('deis-5', 'fleetctl list-machines --no-legend | wc -l', /^5$/);
    await operator.installation.registerSwap(id, context());
    assert.deepEqual(await world.holdings(), one(BARE));
    await operator.clusters.destroy(id, context());
    assert.deepEqual(await world.holdings(), NOTHING);
  });
});
