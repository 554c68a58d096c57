import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ClusterSnapshot, NodeSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { toScene, type Scene } from '../../../../src/core/quorum/scene';
import { compareScenes } from '../../../../src/core/quorum/changes';
import { addLines, describeChange, findQuorumLoss, MAX_LINES } from '../../../../src/core/quorum/lines';
import { ALONE, clusterOf, OFF, SILENT, unit } from './cluster';
import { inFleet } from '../../../software';

const WORDS = { consensus: 'etcd', machine: 'droplet' };

/** What the timeline says when the cluster goes through these states. Each change takes ten seconds. */
function tell(...states: readonly ClusterSnapshot[]): string[] {
  let scene: Scene | undefined;
  return states.flatMap((cluster, i) => {
    const after = toScene(cluster, scene);
    assert.ok(after !== undefined);
    const changes = scene === undefined ? [] : compareScenes(scene, after);
    const nodes = Object.entries(after.nodes).map(([name, node]) => {
      const isLost = changes.some((change) => change.kind === 'node' && change.node === name && change.from === 'up');
      return [name, isLost ? { ...node, lostAt: i * 10_000 } : node] as const;
    });
    const told = { ...after, nodes: Object.fromEntries(nodes) };
    scene = told;
    return changes.map((change) => describeChange(change, { at: i * 10_000, isExact: true }, told, WORDS));
  });
}

describe('The timeline of Show Quorum', () => {
  it('The timeline tells that a node is off, who leads then, and where the database moves', () => {
    const isElecting = clusterOf({ 1: OFF, 3: { vote: 'member' } });
    const away = { units: [], missingUnits: ['deis-database.service'] };
    const led = { 1: OFF, 3: { vote: 'leader' } } as const;

    assert.deepEqual(
      tell(
        clusterOf({}, { units: [unit('deis-database.service', 'deis-1')] }),
        clusterOf({ 1: OFF }, away),
        { ...isElecting, ...away },
        clusterOf(led, away),
        clusterOf(led, { units: [unit('deis-database.service', 'deis-4')] }),
      ),
      ['deis-1 off', 'deis-3 leads', 'database moved to deis-4 after 30 s'],
    );
  });

  it('The timeline tells no loss of quorum while the members elect a leader', () => {
    const waiting = { vote: 'member' } as const;
    const quorum = { members: 5, up: 4, needed: 3, mayFail: 0, isHeld: false };
    const electing = clusterOf({ 1: OFF, 2: waiting, 3: waiting, 4: waiting, 5: waiting }, { quorum });

    assert.deepEqual(tell(clusterOf(), electing, clusterOf({ 1: OFF, 3: { vote: 'leader' } })), [
      'deis-1 off',
      'deis-3 leads',
    ]);
    // The panel may be opened during an election.
    assert.deepEqual(tell(electing, clusterOf({ 1: OFF })), []);
  });

  it('The timeline tells the loss of quorum once, and says nothing of the members that are left without it', () => {
    const two = { 1: OFF, 2: OFF } as const;
    const lost = { ...two, 3: OFF, 4: ALONE, 5: ALONE } as const;

    assert.deepEqual(tell(clusterOf({ ...two, 4: { vote: 'leader' } }), clusterOf(lost), clusterOf(lost)), [
      'deis-3 off',
      'no quorum: nothing can be changed or moved',
    ]);
  });

  it('The timeline tells that quorum is back and who leads, also if it is the node that led before', () => {
    const two = { 1: OFF, 2: OFF, 4: { vote: 'leader' } } as const;
    const lost = { 1: OFF, 2: OFF, 3: OFF, 4: ALONE, 5: ALONE } as const;

    assert.deepEqual(tell(clusterOf(two), clusterOf(lost), clusterOf(two)).slice(2), [
      'deis-3 on',
      'deis-3 votes again',
      'quorum again',
      'deis-4 leads',
    ]);
  });

  it('The timeline tells that quorum is back only when the leader, whose node still boots, can tell since when', () => {
    const two = { 1: OFF, 2: OFF } as const;
    const lost = clusterOf({ ...two, 3: OFF, 4: ALONE, 5: ALONE });
    const quorum = { members: 5, up: 3, needed: 3, mayFail: 0, isHeld: true };
    const leaderBoots = clusterOf({ ...two, 3: { state: 'booting', vote: 'unknown' } }, { quorum });

    assert.deepEqual(tell(lost, leaderBoots), ['deis-3 on']);
    assert.deepEqual(tell(lost, leaderBoots, clusterOf({ ...two, 3: { vote: 'leader' } })).slice(1), [
      'deis-3 votes again',
      'quorum again',
      'deis-3 leads',
    ]);
  });

  it('The timeline does not tell that members are cut off when quorum is back and they have not answered since', () => {
    const earlier = { seenAt: 1_000 };
    const later = { seenAt: 2_000 };
    const alone = { ...ALONE, ...earlier };
    const lost = clusterOf({ 1: OFF, 2: OFF, 3: OFF, 4: alone, 5: alone });
    const quorum = { members: 5, up: 1, needed: 3, mayFail: 0, isHeld: true };
    const two = { 1: OFF, 2: OFF, 3: later } as const;
    const oneAnswer = clusterOf({ ...two, 4: alone, 5: alone }, { quorum });
    const leaderAnswers = clusterOf({ ...two, 4: { vote: 'leader', ...later }, 5: alone }, { quorum });
    const isCut = clusterOf({ ...two, 4: { vote: 'leader', ...later }, 5: { ...ALONE, seenAt: 3_000 } }, { quorum });

    assert.deepEqual(tell(lost, oneAnswer, leaderAnswers), [
      'deis-3 on',
      'deis-3 votes again',
      'quorum again',
      'deis-4 leads',
    ]);
    assert.deepEqual(tell(lost, leaderAnswers, isCut).slice(-1), ['deis-5 cut off from the majority']);
  });

  it('The timeline tells which members a split network cuts off', () => {
    assert.deepEqual(tell(clusterOf(), clusterOf({ 4: ALONE, 5: ALONE }), clusterOf()), [
      'deis-4 cut off from the majority',
      'deis-5 cut off from the majority',
      'deis-4 reaches the majority again',
      'deis-5 reaches the majority again',
    ]);
  });

  it('The timeline calls no member cut off when a split leaves no majority, although one notices it first', () => {
    const waiting = { vote: 'member' } as const;
    const quorum = { members: 5, up: 4, needed: 3, mayFail: 0, isHeld: false };
    const first = clusterOf({ 1: ALONE, 2: waiting, 3: waiting, 4: waiting, 5: waiting }, { quorum });
    const all = clusterOf({ 1: ALONE, 2: ALONE, 3: ALONE, 4: ALONE, 5: ALONE });

    assert.deepEqual(tell(clusterOf(), first, all), ['no quorum: nothing can be changed or moved']);
  });

  it('The timeline tells that a node is on or answers again, although there is still no quorum', () => {
    const rest = { 1: OFF, 2: OFF, 3: OFF, 5: ALONE } as const;

    assert.deepEqual(tell(clusterOf({ ...rest, 4: OFF }), clusterOf({ ...rest, 4: ALONE })), ['deis-4 on']);
    assert.deepEqual(tell(clusterOf({ ...rest, 4: SILENT }), clusterOf({ ...rest, 4: ALONE })), [
      'deis-4 answers again',
    ]);
  });

  it('The timeline says nothing more of members that were cut off when the others lose quorum too', () => {
    const split = { 4: ALONE, 5: ALONE } as const;
    const lost = { 1: OFF, 2: ALONE, 3: ALONE, ...split } as const;

    assert.deepEqual(tell(clusterOf(split), clusterOf(lost)), [
      'deis-1 off',
      'no quorum: nothing can be changed or moved',
    ]);
  });

  it('The timeline says nothing of a node that the provider lists as active for a moment after its power-off', () => {
    const silent = clusterOf({ 2: SILENT });

    assert.deepEqual(tell(clusterOf(), clusterOf({ 2: OFF }), silent), ['deis-2 off']);
  });

  it('The timeline does not tell that a node votes again if only this computer could not reach it', () => {
    assert.deepEqual(tell(clusterOf(), clusterOf({ 2: SILENT }), clusterOf()), [
      'deis-2 does not answer',
      'deis-2 answers again',
    ]);
  });

  it('The timeline tells that a replaced node is back, whatever it has seen of the replacement', () => {
    const gone = clusterOf({ 2: { state: 'gone', vote: 'down' } });
    const [, old] = gone.nodes;
    assert.ok(old);
    const between = [
      { ...gone, nodes: [...gone.nodes, { ...old, instanceId: 9, ...SILENT }] },
      { ...gone, nodes: gone.nodes.filter((node) => node !== old) },
      clusterOf({ 2: { instanceId: 9, state: 'booting', vote: 'unknown' } }),
      clusterOf({ 2: { instanceId: 9, vote: 'proxy' } }),
      clusterOf({ 2: { instanceId: 9, vote: 'member' } }),
    ];
    for (let seen = 0; seen < 2 ** between.length; seen += 1) {
      const states = between.filter((_, i) => (seen >> i) % 2 === 1);
      const back = clusterOf({ 2: { instanceId: 9 } });
      assert.deepEqual(tell(clusterOf(), gone, ...states, back, back), [
        'deis-2 off',
        'deis-2 is back as a new droplet',
      ]);
    }
  });

  it('The timeline does not call a node new that Recover Quorum has taken out and added again', () => {
    assert.deepEqual(tell(clusterOf(), clusterOf({ 5: { vote: 'proxy' } }), clusterOf()), ['deis-5 joins']);
  });

  it('A change that was noticed late stays before the next change of the same thing', () => {
    const noticed = { id: 1, at: 50, isExact: false, subject: 'leader', text: 'deis-4 leads' };
    const next = { id: 2, at: 30, isExact: true, subject: 'leader', text: 'deis-1 leads' };

    assert.deepEqual(addLines([noticed], [next]), [next, { ...noticed, at: 30 }]);
  });

  it('The timeline tells that an added node joins when it votes', () => {
    const withSixth = (sixth: Pick<NodeSnapshot, 'state' | 'vote'>): ClusterSnapshot =>
      clusterOf({}, { nodes: [...clusterOf().nodes, { name: 'deis-6', instanceId: 6, ...sixth }] });
    const steps = [clusterOf(), withSixth(SILENT), withSixth({ state: 'ready', vote: 'proxy' })];

    assert.deepEqual(tell(...steps), []);
    assert.deepEqual(tell(...steps, withSixth({ state: 'ready', vote: 'follower' })), ['deis-6 joins']);
  });

  it('The timeline tells that a process of an app moves, but not that a new release starts on another node', () => {
    const runs = (name: string, node: string) => clusterOf({}, inFleet([unit(`hello_${name}.cmd.1.service`, node)]));

    assert.deepEqual(tell(runs('v2', 'deis-1'), runs('v2', 'deis-3'), runs('v3', 'deis-4')), [
      'hello cmd.1 moved to deis-3',
    ]);
  });

  it('The timeline does not claim to know how long a move took if the loss of the node was only noticed', () => {
    const scene = toScene(clusterOf({ 1: OFF }));
    assert.ok(scene !== undefined);
    const lost = { instanceId: 1, condition: 'off', lostAt: 0, isLossExact: false } as const;
    const change = { kind: 'unit', name: 'database', unit: 'a.service', from: 'deis-1', to: 'deis-3' } as const;

    assert.equal(
      describeChange(
        change,
        { at: 34_000, isExact: true },
        { ...scene, nodes: { ...scene.nodes, 'deis-1': lost } },
        WORDS,
      ),
      'database moved to deis-3 after about 34 s',
    );
  });

  it('The timeline knows that quorum ended with the third of five losses', () => {
    const scene = toScene(clusterOf({ 1: OFF, 2: OFF, 3: OFF, 4: ALONE, 5: ALONE }));
    assert.ok(scene !== undefined);
    const lostAt = (name: string): number => ({ 'deis-1': 300, 'deis-2': 100, 'deis-3': 200 })[name] ?? 0;
    const nodes = Object.entries(scene.nodes).map(([name, node]) => [name, { ...node, lostAt: lostAt(name) }] as const);

    assert.deepEqual(findQuorumLoss({ ...scene, nodes: Object.fromEntries(nodes) }), { at: 300, isExact: true });
  });

  it('The timeline has the newest of its 200 lines first, in the order in which they happened', () => {
    const line = (id: number, at: number) => ({ id, at, isExact: true, text: String(id) });
    const lines = addLines(
      Array.from({ length: MAX_LINES }, (_, i) => line(i + 1, i)),
      [line(201, 150.5)],
    );

    assert.equal(lines.length, MAX_LINES);
    assert.deepEqual(
      lines.slice(48, 51).map(({ text }) => text),
      ['152', '201', '151'],
    );
    assert.equal(lines.at(-1)?.text, '2');
  });
});
