import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { ClusterError, ErrorCode } from '../../../src/core/model/errors';
import type { ClusterSpec } from '../../../src/core/model/cluster/cluster';
import type { Operator } from '../../../src/core/operator';
import { onMessage } from '../../onMessage';
import { context } from '../core/window';
import { failure, NOTHING, one, SMALL, World } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

interface Breakage {
  readonly fault: object;
  /** The report of the create at which the second node breaks. */
  readonly at: RegExp;
}

/** By the cluster's prefix. */
const BREAKAGES: Readonly<Record<string, Breakage>> = {
  disk: { fault: { kind: 'disk-fills' }, at: /^Wait for etcd/ },
  refuse: { fault: { kind: 'ssh-refuses' }, at: /^Wait for the droplets/ },
  key: { fault: { kind: 'ssh-changes-host-key' }, at: /^Wait for etcd/ },
  power: { fault: { kind: 'node-loses-power' }, at: /^Log in to the nodes/ },
};
const CLOCK: Breakage = { fault: { kind: 'clock-drifts', seconds: -86_400 }, at: /^Log in to the nodes/ };

/** All clusters are created at once: the minutes for which each of them waits pass together. */
describe('a setup during which a node breaks', SUITE_LIMIT, () => {
  const world = new World();
  const errors = new Map<string, ClusterError>();
  /** Until all are broken, time runs slowly, so that a node breaks before its step is done. */
  const whole = new Set(['clock', ...Object.keys(BREAKAGES)]);
  let operator: Operator;
  // With discovery, etcd can't start again on a node that lost its power while it was joining.
  const spec = (prefix: string): ClusterSpec => ({
    ...SMALL,
    prefix,
    bootstrap: prefix === 'power' ? 'static' : SMALL.bootstrap,
  });

  async function create(prefix: string, { fault, at }: Breakage): Promise<unknown> {
    let broken: Promise<void> | undefined;
    const report = onMessage((message) => {
      if (!at.test(message)) return;
      broken ??= world
        .dropletId(`${prefix}-2`)
        .then((dropletId) => operator.faults.start('practice', { ...fault, dropletId }))
        .then(async () => {
          whole.delete(prefix);
          if (whole.size === 0) await operator.speeds.change('practice', 60);
        });
    });
    try {
      return await operator.clusters.create(spec(prefix), { ...context(), report });
    } finally {
      await broken;
    }
  }

  before(async () => {
    operator = await world.open({ practiceSpeed: 10 });
    await Promise.all([
      create('clock', CLOCK),
      ...Object.entries(BREAKAGES).map(async ([prefix, breakage]) => {
        errors.set(prefix, await failure(create(prefix, breakage)));
      }),
    ]);
  });
  after(() => world.dispose());

  function says(prefix: string, code: ErrorCode, words: RegExp): void {
    const { message, ...error } = errors.get(prefix) ?? assert.fail(`${prefix} did not fail`);
    assert.equal(error.code, code, message);
    assert.match(message, words);
  }

  it('the error of a setup names the node whose disk is full', () => {
    says('disk', 'timedOut', /disk-2[^]*(no space left on device|\d+ MB free)/i);
  });

  it('the error of a setup names the node that refuses SSH', () => {
    says('refuse', 'timedOut', /refuse-2.*(cannot be reached|refuses).*Resume/);
  });

  it('the error of a setup names the node that shows another host key, and says what to do', () => {
    says('key', 'hostKeyChanged', /^The host key of key-2 .*Nothing was sent.*restore the old one.*destroy/);
  });

  it('the error of a setup names the node that has lost its power', () => {
    says('power', 'timedOut', /power-2.*does not answer.*Resume/);
  });

  it('a setup finishes although a clock is wrong, and after a repair in all other cases', async () => {
    await operator.faults.end('practice');
    const resumed = await Promise.all(operator.snapshots().map(({ id }) => operator.clusters.resume(id, context())));

    assert.deepEqual(
      resumed.map(({ state }) => state),
      ['healthy', 'healthy', 'healthy', 'healthy', 'healthy'],
    );
  });

  it('interrupted creates make nothing twice, and Destroy Cluster leaves nothing', async () => {
    const prefixes = ['clock', ...Object.keys(BREAKAGES)];
    assert.deepEqual(await world.holdings(), {
      keys: 5,
      firewalls: 5,
      tags: 5,
      droplets: prefixes.flatMap((prefix) => one(spec(prefix)).droplets).sort(),
    });
    await Promise.all(operator.snapshots().map(({ id }) => operator.clusters.destroy(id, context())));

    assert.deepEqual(await world.holdings(), NOTHING);
  });
});
