/**
 * Plays seeded faults and reloads, and compares the tree, the dashboard and the timeline with the simulator's own state.
 * `DEIS_TEST_SEEDS=1,2,3` plays other seeds, and `DEIS_TEST_MOVES=30` longer games.
 */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MAX_WAIT_MS } from '../../../practice/test/integration/support';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import type { Disposable } from '../../../src/core/ports/host';
import { findApp } from '../../../src/ui/calls/findApp';
import { LazyOperator } from '../../../src/ui/lazyOperator';
import { describeQuorum } from '../../../src/ui/quorum/describeQuorum';
import { DashboardSamples } from '../../dashboardSamples';
import { createRandom } from '../../faults/random.mjs';
import { readRowTexts } from '../../rowTexts';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context, output } from '../core/window';
import { openReadyCluster, type ReadyCluster } from '../readyCluster';
import { assertOnlyTrueLines, type Event } from './events';
import { Simulator, type Droplet, type Truth } from './simulator';

const { DEIS_TEST_SEEDS = '4', DEIS_TEST_MOVES = '14' } = process.env;
/** The user's default. */
const SETTING = { practiceSpeed: 60 } as const;
const APP = 'shop';
const PROCESSES = 4;

/** Repeats a check until it passes, because the window and the cluster both need a moment. */
async function eventually(check: () => Promise<void>): Promise<void> {
  const end = performance.now() + MAX_WAIT_MS;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > end) throw error;
      await sleep(300);
    }
  }
}

class Game {
  readonly events: Event[] = [];
  readonly moves: string[] = [];
  readonly #simulator: Simulator;
  readonly #dashboard: DashboardSamples;
  /** The nodes that were seen without a router. */
  readonly #lostRouters = new Set<string>();
  readonly #falseRows = new Set<string>();
  #operator: Operator;
  #watching: Disposable | undefined;

  constructor(
    private readonly ready: ReadyCluster,
    private readonly random: () => number,
  ) {
    this.#operator = ready.operator;
    this.#simulator = new Simulator(ready.computer);
    this.#dashboard = new DashboardSamples(this.#simulator.locate);
  }

  get #cluster(): ClusterSnapshot {
    return this.#operator.snapshots().find(({ id }) => id === this.ready.id) ?? assert.fail('There is no cluster.');
  }

  get lines() {
    return this.#operator.quorum.read(this.ready.id)?.lines ?? [];
  }

  async begin(): Promise<void> {
    const { id, operator } = this.ready;
    await operator.apps.create(id, APP, context());
    await operator.deploys.deploy(
      id,
      APP,
      { kind: 'image', image: 'deis/example-go' },
      { ...context(), write: () => undefined },
    );
    await operator.apps.scale(id, APP, { cmd: PROCESSES }, context());
    this.#watch();
    await this.compare();
  }

  /** Some rows are false at any moment, whatever the cluster does. */
  #watch(): void {
    const operator = this.#operator;
    this.#watching = operator.watch();
    operator.onDidChange(() => {
      const [cluster] = operator.snapshots();
      if (cluster === undefined) return; // The window has closed.
      for (const [path, text] of readRowTexts(cluster, operator)) {
        const isUnread = cluster.state === 'noQuorum' || cluster.state === 'unknown';
        const isCounted = /^(Apps|Platform)/.test(path) && /\d+ of \d+ running|scaled to 0|no processes/.test(text);
        if ((isUnread && isCounted) || /not installed/.test(text))
          this.#falseRows.add(`${path}: ${text} (${cluster.summary})`);
      }
    });
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.random() * choices.length)] ?? assert.fail();
  }

  async move(): Promise<void> {
    const simulator = this.#simulator;
    const { id } = this.ready;
    const { droplets, majority, isSplit } = await simulator.read();
    const on = droplets.filter(({ isOn }) => isOn);
    const off = droplets.filter(({ isOn }) => !isOn);
    const power = (kind: 'on' | 'off', among: readonly Droplet[]) => () => {
      const droplet = this.#pick(among);
      return this.#cause(kind, droplet.name, () => simulator.power(droplet, `power_${kind}`));
    };
    const split = () => {
      const sides = this.#pick([2, 2, 3]);
      const ids = droplets.map((each) => [this.random(), each.id] as const).sort(([a], [b]) => a - b);
      const groups = Array.from({ length: sides }, (_, side) =>
        ids.filter((_, i) => i % sides === side).map(([, each]) => each),
      );
      return this.#cause('split', undefined, () =>
        simulator.ask('/practice/faults', 'POST', { kind: 'network-split', groups }),
      );
    };
    const join = () => this.#cause('join', undefined, () => simulator.ask('/practice/faults', 'DELETE'));
    const replace = async () => {
      const { name } = this.#pick(off.length > 0 ? off : on);
      await this.compare();
      await this.#cause('replace', name, () => this.#operator.members.replace(id, name, context()));
    };
    const recover = async () => {
      await this.compare();
      await this.#cause('recover', undefined, async () => {
        await this.#operator.recovery.recover(id, context(), { force: true });
        for (const { name } of off) await this.#operator.members.replace(id, name, context());
      });
    };
    const times = (count: number, move: () => Promise<void>) => Array<typeof move>(count).fill(move);
    await this.#pick([
      ...times(on.length, power('off', on)),
      ...times(off.length + Math.min(1, off.length), power('on', off)),
      ...times(2, isSplit ? join : split),
      ...times(2, () => this.#reload()),
      ...times(!isSplit && off.length <= 1 ? 1 : 0, replace),
      ...times(!isSplit && majority.length === 0 && on.length === 2 ? 2 : 0, recover),
    ])();
    if (this.random() < 0.7) await this.compare();
  }

  async #cause(kind: Event['kind'], node: string | undefined, work: () => Promise<unknown>): Promise<void> {
    const simulator = this.#simulator;
    const before = await simulator.read();
    const from = await simulator.now();
    this.moves.push(`${new Date(from).toISOString()} ${kind} ${node ?? ''}`);
    const isLong = kind === 'replace' || kind === 'recover';
    if (isLong) await this.#operator.speeds.change('practice', 'max');
    await work();
    if (isLong) await this.#operator.speeds.change('practice', SETTING.practiceSpeed);
    const to = await simulator.now();
    const after = await simulator.read();
    this.moves.push(`  majority: ${after.majority.join(' ')}`);
    this.events.push({ kind, node, from, to, before, after });
  }

  async #reload(isShown = true): Promise<void> {
    this.moves.push('reload');
    const old = this.#operator;
    const next = await this.ready.computer.open(SETTING);
    await next.refresh(this.ready.id); // The practice cloud ends when no window uses it.
    this.#operator = next;
    this.ready.computer.close(old);
    if (isShown) this.#watch();
  }

  async compare(): Promise<void> {
    const truth = await this.#simulator.read();
    await eventually(async () => {
      await this.#operator.refresh(this.ready.id);
      await this.#compareTree(truth);
      await this.#compareDashboard(truth);
      this.#comparePicture(truth);
    });
    assert.deepEqual([...this.#falseRows], []);
    assertOnlyTrueLines(this.lines, this.events);
    const blamed = this.#dashboard.withOutage(this.#cluster).filter((name) => name.startsWith('Router'));
    assert.deepEqual(
      blamed.filter((name) => !this.#lostRouters.has(name)),
      [],
    );
  }

  async #compareTree({ droplets, majority }: Truth): Promise<void> {
    const rows = readRowTexts(this.#cluster, this.#operator);
    for (const { name, isOn } of droplets) {
      const expected = !isOn ? /^powered off/ : majority.includes(name) ? /^(leader|member)/ : /^no quorum/;
      assert.match(rows.get(`Nodes/${name}`) ?? '', expected, name);
    }
    const app = rows.get(`Apps/${APP}`) ?? '';
    if (majority.length === 0) {
      assert.match(rows.get('') ?? '', /3 needed|no quorum/);
      assert.match(app, /^last known/);
      return;
    }
    assert.match(
      rows.get('') ?? '',
      majority.length === 5 ? /^(healthy|degraded)/ : new RegExp(`^${majority.length} of 5 up`),
    );
    const list = ['systemctl', 'list-units', '--no-legend', '--no-pager'];
    const units = await Promise.all(majority.map((name) => output(this.#operator, this.ready.id, name, list)));
    const running = new Set(units.join('\n').match(new RegExp(`${APP}_v\\S+(?= +loaded +active +running)`, 'g')));
    assert.match(app, new RegExp(`^${running.size} of ${PROCESSES} running`));
  }

  async #compareDashboard({ droplets }: Truth): Promise<void> {
    const answers = await Promise.all(droplets.map((droplet) => this.#simulator.hasRouter(droplet)));
    const namesOf = (isUp: boolean): string[] =>
      droplets.filter((_, i) => answers[i] === isUp).map(({ name }) => `Router on ${name}`);
    await this.#dashboard.take(this.#cluster, APP, ({ up, down }) => {
      const routers = (names: string[]): string[] => names.filter((name) => name.startsWith('Router'));
      assert.deepEqual(routers(up), namesOf(true));
      assert.deepEqual(
        routers(down).filter((name) => !namesOf(false).includes(name)),
        [],
      );
    });
    for (const name of namesOf(false)) this.#lostRouters.add(name);
  }

  #comparePicture({ droplets, majority }: Truth): void {
    const { sides, lines } = describeQuorum(this.#cluster, this.#operator.quorum.read(this.ready.id), 60);
    const voters = sides.flatMap(({ members }) => members).filter(({ vote }) => vote === 'votes');
    assert.deepEqual(voters.map(({ name }) => name).sort(), majority);
    const texts = (lines ?? assert.fail('The timeline is not loaded.')).map(({ text }) => text);
    assert.equal(
      texts.find((text) => /quorum/.test(text))?.startsWith('no quorum') ?? false,
      majority.length === 0,
      'the last line about quorum',
    );
    for (const { name, isOn } of droplets) {
      const last = texts.find((text) => text.startsWith(`${name} `) && !text.endsWith(' leads'));
      assert.equal(last === `${name} off`, !isOn, `The last line about ${name} is "${last}".`);
    }
  }

  /** Two nodes go off, the editor is reloaded, and they are powered on again, all while no view is in front. */
  async powerUnseen(): Promise<void> {
    const { id } = this.ready;
    const names = this.#cluster.nodes.slice(0, 2).map(({ name }) => name);
    const power = async (kind: 'on' | 'off'): Promise<void> => {
      this.#watching?.dispose();
      for (const name of names)
        await this.#cause(kind, name, () => this.#operator.nodes.power(id, name, `power_${kind}`, context()));
    };
    await power('off');
    await this.#reload(false);
    await power('on');
    this.#watch();
    await this.compare();
    const told = this.lines.filter(({ text, isExact }) => isExact && / (off|on)$/.test(text)).map(({ text }) => text);
    assert.deepEqual(told.reverse(), [...names.map((name) => `${name} off`), ...names.map((name) => `${name} on`)]);
  }

  /** Three nodes go off, and the commands that only read must still work. */
  async readWithoutQuorum(): Promise<void> {
    const { id } = this.ready;
    const operator = this.#operator;
    const { droplets } = await this.#simulator.read();
    const home = this.#cluster.processes?.[0]?.node;
    for (const droplet of droplets.filter(({ name }) => name !== home).slice(0, 3))
      await this.#cause('off', droplet.name, () => this.#simulator.power(droplet, 'power_off'));
    await this.compare();
    const { signal } = context();
    const services = {
      operator: new LazyOperator(
        () => Promise.resolve(operator),
        () => Promise.resolve(true),
      ),
    };
    assert.equal((await findApp(services as never, { by: 'user' }, 'open'))?.app, APP);
    (await operator.apps.addresses.connectToRouter(id, signal)).destroy();
    assert.match(await operator.apps.readLogs(id, APP, 500, signal), new RegExp(`${home} .*${APP}_v`));
    assert.match(await operator.units.readFile(id, 'deis-publisher.service', signal), /^ExecStart=/m);
  }
}

async function play(t: TestContext, seed: number, moves: (game: Game) => Promise<void>): Promise<void> {
  const ready = await openReadyCluster(undefined, SETTING);
  t.after(() => ready.computer.dispose());
  const game = new Game(ready, createRandom(seed));
  try {
    await game.begin();
    await moves(game);
  } catch (error) {
    const lines = game.lines
      .toReversed()
      .map(({ at, isExact, text }) => `${isExact ? '' : 'before '}${new Date(at).toISOString()} ${text}`);
    t.diagnostic(['The moves:', ...game.moves, 'The timeline:', ...lines].join('\n'));
    throw error;
  }
}

describe('The window on a practice cluster', SUITE_LIMIT, () => {
  it('Without quorum, an app is shown as last known, and can be opened, and its log and the unit files can be read', (t) =>
    play(t, 0, (game) => game.readWithoutQuorum()));

  it('The timeline has each power-off and power-on that the extension has caused, also across a reload', (t) =>
    play(t, 0, (game) => game.powerUnseen()));

  for (const seed of DEIS_TEST_SEEDS.split(',').map(Number))
    it(`The tree, the dashboard and the timeline agree with the simulator after the random faults of seed ${seed}`, (t) =>
      play(t, seed, async (game) => {
        for (let move = 0; move < Number(DEIS_TEST_MOVES); move++) await game.move();
        await game.compare();
      }));
});
