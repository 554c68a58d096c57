import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { ClusterSnapshot, NodeSnapshot } from '../../../src/core/model/cluster/snapshot';
import { formatDuration } from '../../../src/core/model/format';
import type { Disposable } from '../../../src/core/ports/host';
import type { Line } from '../../../src/core/quorum/lines';
import { tokenSecret } from '../../../src/core/model/cluster/secretKeys';
import { at, listAt } from '../../../practice/test/integration/support';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { openReadyCluster, type ReadyCluster } from '../readyCluster';

/** Polls are a second apart, which is a minute of the cluster. */
const SETTING = { practiceSpeed: 60 } as const;

describe('The timeline of a practice cluster', SUITE_LIMIT, () => {
  let ready: ReadyCluster;
  let watching: Disposable;
  const lines = (): readonly Line[] => ready.operator.quorum.read(ready.id)?.lines ?? [];
  const snapshot = (): ClusterSnapshot => {
    const cluster = ready.operator.snapshots().find(({ id }) => id === ready.id);
    assert.ok(cluster !== undefined);
    return cluster;
  };

  const namesOf = (isWanted: (node: NodeSnapshot) => boolean): string[] =>
    snapshot()
      .nodes.filter(isWanted)
      .map(({ name }) => name);

  before(async () => {
    ready = await openReadyCluster(undefined, SETTING);
    watching = ready.operator.watch();
    await until(() => ready.operator.quorum.read(ready.id) !== undefined);
  });
  after(async () => {
    watching.dispose();
    await ready.computer.dispose();
  });

  function until(isSo: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const check = (): void => {
        if (!isSo()) return;
        subscription.dispose();
        resolve();
      };
      const subscription = ready.operator.onDidChange(check);
      check();
    });
  }

  async function lineThat(words: RegExp): Promise<Line> {
    await until(() => lines().some(({ text }) => words.test(text)));
    const found = lines().find(({ text }) => words.test(text));
    assert.ok(found !== undefined);
    return found;
  }

  /** What the practice cloud itself has recorded. */
  async function askCloud(route: string, method = 'GET', body?: object): Promise<unknown> {
    const { computer } = ready;
    const facts: unknown = JSON.parse(readFileSync(path.join(computer.folder, 'practice', 'process.json'), 'utf8'));
    const token = (await computer.secrets.get(tokenSecret('practice'))) ?? '';
    const reply = await fetch(`${String(at(facts, 'api'))}${route}`, {
      headers: { authorization: `Bearer ${token}`, connection: 'close', 'content-type': 'application/json' },
      method,
      ...(body && { body: JSON.stringify(body) }),
    });
    assert.ok(reply.ok, `${method} ${route}: ${reply.status}`);
    return reply.status === 204 ? undefined : await reply.json();
  }

  /** When the last power action on the node ended. */
  async function readActionEnd(node: string): Promise<number> {
    const delays = listAt(await askCloud('/practice/ledger'), 'delays');
    const last = delays.findLast((delay) => at(delay, 'kind') === 'action' && at(delay, 'subject') === node);
    return Number(at(last, 'to'));
  }

  /** The time of the last line in the journal of a unit that matches. */
  async function readJournal(nodeName: string, unit: string, words: RegExp): Promise<number> {
    const node = await ready.operator.nodes.connect(ready.id, nodeName);
    const { stdout } = await node.exec(['journalctl', '-u', unit, '-o', 'short-iso', '--no-pager']);
    node.dispose();
    return Date.parse(`${(stdout.split('\n').findLast((line) => words.test(line)) ?? '').slice(0, 19)}Z`);
  }

  const assertSame = (told: Line, recordedAt: number): void => {
    assert.ok(told.isExact, `no source had the moment of "${told.text}"`);
    const difference = Math.abs(told.at - recordedAt);
    assert.ok(difference <= 1_000, `"${told.text}" is ${difference} ms from the record`);
  };

  it('The timeline tells the power-off of a node and the move of its database when the practice cloud recorded them', async () => {
    const findHome = (): string => snapshot().units.find(({ name }) => name === 'deis-database.service')?.node ?? '';
    await until(() => findHome() !== '');
    const home = findHome();
    await ready.operator.nodes.power(ready.id, home, 'power_off', context());

    const off = await lineThat(new RegExp(`^${home} off$`));
    const offAt = await readActionEnd(home);
    assertSame(off, offAt);
    const moved = await lineThat(/^database moved to/);
    const [, node = '', duration = ''] =
      /^database moved to (\S+) after (.*)$/.exec(moved.text) ?? assert.fail(moved.text);
    const startedAt = await readJournal(node, 'deis-database.service', /Started deis-database/);
    assertSame(moved, startedAt);
    const near = [-1_000, 0, 1_000].map((ms) => formatDuration(startedAt - offAt + ms));
    assert.ok(near.includes(duration), `${moved.text}; recorded: ${near[1]}`);
  });

  it('The timeline tells who leads after the loss of the leader since the moment of its election', async () => {
    await until(() => snapshot().nodes.some(({ vote }) => vote === 'leader'));
    const leader = snapshot().nodes.find(({ vote }) => vote === 'leader')?.name ?? '';
    await ready.operator.nodes.power(ready.id, leader, 'power_off', context());

    const { at: offAt } = await lineThat(new RegExp(`^${leader} off$`));
    await until(() => lines().some(({ text, at: leadsAt }) => text.endsWith(' leads') && leadsAt >= offAt));
    const leads = lines().find(({ text }) => text.endsWith(' leads'));
    assert.ok(leads !== undefined);
    assertSame(leads, await readJournal(leads.text.replace(' leads', ''), 'etcd2', /became leader/));
  });

  it('The timeline goes on after a reload of the window, with what changed meanwhile', async () => {
    const before = lines();
    const [off = ''] = before.flatMap(({ text }) => /^(\S+) off$/.exec(text)?.[1] ?? []);
    watching.dispose();
    await ready.operator.nodes.power(ready.id, off, 'power_on', context());

    watching = ready.operator.watch();

    const back = await lineThat(new RegExp(`^${off} on$`));
    assertSame(back, await readActionEnd(off));
    await lineThat(new RegExp(`^${off} votes again$`));
    assert.ok(before.every((line) => lines().some(({ id, text }) => id === line.id && text === line.text)));
  });

  it('The timeline tells the loss of quorum with the third power-off, and its return with the election of a leader', async () => {
    const [first = '', third = ''] = namesOf(({ state }) => state === 'ready');
    for (const node of [first, third]) {
      await ready.operator.nodes.power(ready.id, node, 'power_off', context(), { breakQuorum: true });
    }

    const lost = await lineThat(/^no quorum/);
    assertSame(lost, await readActionEnd(third));
    await ready.operator.nodes.power(ready.id, third, 'power_on', context());
    const again = await lineThat(/^quorum again$/);
    await until(() => namesOf(({ vote }) => vote === 'leader').length > 0);
    const [leader = ''] = namesOf(({ vote }) => vote === 'leader');
    assertSame(again, await readJournal(leader, 'etcd2', /became leader/));
    await until(() => namesOf(({ vote }) => vote === 'leader' || vote === 'follower').length === 3);
    assert.deepEqual(
      lines().filter(({ text }) => /cut off|reaches/.test(text)),
      [],
    );
  });

  it('The timeline tells which nodes a network split cuts off since it began, and that they are back since they follow the leader', async () => {
    for (const node of namesOf(({ state }) => state === 'off')) {
      await ready.operator.nodes.power(ready.id, node, 'power_on', context());
    }
    await until(() => namesOf(({ vote }) => vote === 'follower').length === 4);
    const cut = namesOf(({ vote }) => vote === 'follower').slice(0, 2);
    const idsOf = (isCut: boolean): number[] =>
      snapshot().nodes.flatMap(({ name, instanceId }) => (cut.includes(name) === isCut ? [instanceId] : []));
    const groups = [idsOf(false), idsOf(true)];
    const { id } = await ready.operator.faults.start('practice', { kind: 'network-split', groups });

    const [split] = listAt(await askCloud('/practice/faults'), 'faults');
    for (const node of cut) {
      assertSame(await lineThat(new RegExp(`^${node} cut off from the majority$`)), Number(at(split, 'since')));
    }
    await ready.operator.faults.end('practice', id);
    for (const node of cut) {
      const back = await lineThat(new RegExp(`^${node} reaches the majority again$`));
      assertSame(back, await readJournal(node, 'etcd2', /elected leader|became leader/));
    }
  });

  it('A droplet that was made again by hand is not a member, and the timeline tells that the node is back after Replace Node', async () => {
    const { name, instanceId } = snapshot().nodes.findLast(({ vote }) => vote === 'follower') ?? assert.fail();
    const droplet = at(await askCloud(`/v2/droplets/${instanceId}`), 'droplet');
    await askCloud(`/v2/droplets/${instanceId}`, 'DELETE');
    await until(() => namesOf(({ state }) => state === 'gone').includes(name));
    await askCloud('/v2/droplets', 'POST', {
      name,
      region: at(droplet, 'region.slug'),
      size: at(droplet, 'size_slug'),
      image: at(droplet, 'image.id'),
      ssh_keys: listAt(await askCloud('/v2/account/keys'), 'ssh_keys').map((key) => at(key, 'id')),
    });
    await ready.operator.refresh(ready.id);
    await until(() => snapshot().summary.includes(`${name} is not a member`));
    assert.match(snapshot().problem ?? '', /run Replace Node/);

    await ready.operator.speeds.change('practice', 'max');
    await ready.operator.members.replace(ready.id, name, context());

    await lineThat(new RegExp(`^${name} is back as a new droplet$`));
    assert.deepEqual(
      namesOf(({ isNoMember }) => isNoMember === true),
      [],
    );
  });
});
