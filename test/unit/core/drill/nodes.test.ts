import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkChosenNodes, chooseWorstNodes } from '../../../../src/core/drill/chooseNodes';
import { chooseApp, findApps, type DrillUnit } from '../../../../src/core/drill/drillUnit';
import { findMissing, findMoved, findWaiting, placementOf, type Placement } from '../../../../src/core/drill/moves';
import type { NodeSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { drillSupport } from '../../../../src/platforms/deis/drill/drillSupport';
import { DEIS } from '../../../software';
import { unit } from './units';

const node = (
  number: number,
  vote: NodeSnapshot['vote'] = 'follower',
  state: NodeSnapshot['state'] = 'ready',
): NodeSnapshot => ({
  name: `deis-${number}`,
  instanceId: number,
  state,
  vote,
  machineId: String(number).repeat(32),
});
const CLUSTER = {
  name: 'deis',
  software: DEIS,
  drill: drillSupport,
  nodes: [node(1), node(2, 'leader'), node(3), node(4), node(5, 'down', 'off')],
  units: [
    unit('deis-logger.service', 1),
    unit('deis-controller.service', 3),
    unit('deis-database.service', 4),
    unit('shop_v2.web.1.service', 3),
    unit('shop_v2.web.2.service', 3),
    unit('shop_v2.worker.1.service', 1),
    unit('blog_v7.cmd.1.service', 4),
  ],
};
const APPS = findApps(CLUSTER.units);
const [APP] = APPS;

describe('Choosing the nodes of a fault drill', () => {
  it('A fault drill takes the app with the most web processes, by the names of its units', () => {
    assert.deepEqual(APP, { name: 'shop', processes: 2 });
    assert.deepEqual(findApps([unit('deis-router@1.service', 1), unit('swapon.service', 1)]), []);
  });

  it('A fault drill takes the app that the user names, if it has a web process', () => {
    assert.equal(chooseApp(APPS, undefined), APP);
    assert.deepEqual(chooseApp(APPS, 'blog'), { name: 'blog', processes: 1 });
    assert.throws(
      () => chooseApp(APPS, 'wiki'),
      /The app "wiki" has no running web process\. These apps have one: shop, blog\./,
    );
  });

  it('A fault drill takes the leader of etcd and the node whose loss hurts most, and says what runs there', () => {
    assert.deepEqual(chooseWorstNodes(CLUSTER, 2, APP), {
      nodes: ['deis-2', 'deis-3'],
      reason: 'deis-2 (etcd leader) and deis-3 (controller, 2 processes of shop)',
    });
    assert.deepEqual(chooseWorstNodes(CLUSTER, 1).nodes, ['deis-4'], 'without an app the database counts most');
  });

  it('A fault drill takes the two nodes that run all web processes of the app, or all routers, before the leader of etcd', () => {
    const platform = [unit('deis-database.service', 1), unit('deis-router@1.service', 1)];
    const processes = [unit('shop_v2.web.1.service', 3), unit('shop_v2.web.2.service', 4)];
    const spread = [...platform, unit('deis-router@2.service', 2), unit('deis-router@3.service', 3)];
    assert.deepEqual(chooseWorstNodes({ ...CLUSTER, units: [...spread, ...processes] }, 2, APP).nodes, [
      'deis-3',
      'deis-4',
    ]);
    const twoRouters = [...platform, unit('deis-router@2.service', 4)];
    assert.deepEqual(chooseWorstNodes({ ...CLUSTER, units: twoRouters }, 2).nodes, ['deis-1', 'deis-4']);
  });

  it('A fault drill refuses three nodes, unknown ones and those that are off', () => {
    assert.throws(() => checkChosenNodes(CLUSTER, ['deis-1', 'deis-2', 'deis-3']), /one or two nodes, not 3/);
    assert.throws(() => checkChosenNodes(CLUSTER, []), /one or two nodes, not 0/);
    assert.throws(() => checkChosenNodes(CLUSTER, ['deis-9']), /has no node "deis-9"\. Its nodes: deis-1, /);
    assert.throws(() => checkChosenNodes(CLUSTER, ['deis-5']), /deis-5 is not ready/);
  });
});

describe('Following the units of nodes that are off', () => {
  const row = (name: string, node: string, words = 'active running'): DrillUnit => ({ ...unit(name, 1, words), node });
  const placed = (name: string, node: string, isGlobal = false): DrillUnit => ({ ...row(name, node), isGlobal });
  const placement: Placement = {
    before: [
      ...['a', 'b', 'c'].map((id) => placed('deis-store-monitor.service', id, true)),
      placed('deis-database.service', 'a'),
      placed('deis-router@1.service', 'a'),
      placed('deis-router@2.service', 'b'),
    ],
    off: ['a'],
    on: ['b', 'c'],
  };

  it('A fault drill counts a unit as moved when it runs on another node, not while fleet still lists it on the old one', () => {
    assert.deepEqual([...findMoved(placement, [row('deis-database.service', 'a')])], []);
    assert.deepEqual([...findMoved(placement, [row('deis-database.service', 'b', 'activating start-pre')])], []);
    assert.deepEqual([...findMoved(placement, [row('deis-database.service', 'b')])], [['deis-database.service', 'b']]);
  });

  it('A fault drill waits for a router only while a node without one is left', () => {
    assert.deepEqual(findWaiting(placement, []), ['deis-database.service', 'deis-router@1.service']);
    const full = { ...placement, before: [...placement.before, placed('deis-router@3.service', 'c')] };
    assert.deepEqual(findWaiting(full, ['deis-database.service']), []);
  });

  it('A fault drill reports a global unit as missing if one node lacks it, and a single unit only if it runs nowhere', () => {
    const now = [
      ...['a', 'b'].map((id) => row('deis-store-monitor.service', id)),
      row('deis-database.service', 'c'),
      row('deis-router@1.service', 'a'),
      row('deis-router@2.service', 'b', 'failed failed'),
    ];
    assert.deepEqual(findMissing(placement, now), ['deis-store-monitor.service', 'deis-router@2.service']);
  });

  it('A unit that had lost its container before the drill is not reported as missing after it', () => {
    const units = [unit('deis-database.service', 1), unit('deis-logger.service', 2, 'active exited')];
    const { before } = placementOf({ ...CLUSTER, units }, ['deis-1']);
    assert.deepEqual(findMissing({ before }, units), []);
    assert.deepEqual(
      before.map(({ name }) => name),
      ['deis-database.service'],
    );
  });
});
