import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { ClusterError } from '../../../src/core/model/errors';
import type { ClusterSpec } from '../../../src/core/model/cluster/cluster';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import { context } from '../core/window';
import type { Meddling } from './proxy';
import { changeUserData, failure, NOTHING, one, SMALL, World, type UserDataChange } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

/** What is changed in the user data of each cluster, by its prefix. */
const CHANGES = new Map<string, UserDataChange>([
  ['strange', (_config, request) => (request['ssh_keys'] = [])],
  ['foreign', ({ coreos }) => void coreos.units.splice(0, 1)],
]);
/** After how many bytes a node of the cluster hangs up, each time. */
const HANG_UPS: Readonly<Record<string, number>> = { mute: 0, cut: 6000 };

/** All clusters are created at once: the ten minutes for which each of them waits pass together. */
describe('nodes that refuse the SSH login', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  let isAwake = false;
  const errors = new Map<string, ClusterError>();
  let cut: ClusterSnapshot;
  const spec = (prefix: string): ClusterSpec => ({ ...SMALL, prefix });

  before(async () => {
    // At full speed so many polls in no time would be more than the API allows.
    const meddling: Meddling = {
      request: (method, where, body) => changeUserData(method, where, body, CHANGES),
      async reply(method, where, body): Promise<unknown> {
        if (method === 'POST' && where === '/v2/droplets') await breakLines(body);
        return method === 'GET' && where.startsWith('/v2/droplets') && !isAwake ? asNew(body, 'sleepy-2') : undefined;
      },
    };
    operator = await world.openMeddled(meddling, { practiceSpeed: 60 });
    const create = async (prefix: string): Promise<void> => {
      errors.set(prefix, await failure(operator.clusters.create(spec(prefix), context())));
    };
    [cut] = await Promise.all([
      operator.clusters.create(spec('cut'), context()),
      ...['sleepy', 'mute', 'strange', 'foreign'].map(create),
    ]);
  });
  after(() => world.dispose());

  async function breakLines(reply: unknown): Promise<void> {
    for (const [prefix, afterBytes] of Object.entries(HANG_UPS)) {
      if (JSON.stringify(reply).includes(`"${prefix}-1"`)) {
        await world.fault({ kind: 'ssh-breaks', dropletId: await world.dropletId(`${prefix}-1`), afterBytes });
      }
    }
  }

  function says(prefix: string, code: ClusterError['code'], remedy: ClusterError['remedy'], words: RegExp): void {
    const error = errors.get(prefix);
    assert.deepEqual({ code: error?.code, remedy: error?.remedy }, { code, remedy }, error?.message);
    assert.match(error?.message ?? '', words);
  }

  async function goesOn(prefix: string): Promise<void> {
    const id = operator.snapshots().find((cluster) => cluster.id.startsWith(`${prefix}-`))?.id ?? '';
    assert.equal((await operator.clusters.resume(id, context())).state, 'healthy');
  }

  it('a droplet that never becomes active is named, and the setup continues when it does', async () => {
    const words = /^sleepy-2 did not become active within 10 minutes\. Run Resume Setup.*or Destroy Cluster\.$/;
    says('sleepy', 'timedOut', 'resumeSetup', words);
    isAwake = true;
    await goesOn('sleepy');
  });

  it('a node that closes SSH connections is named, and the setup continues when it stops doing so', async () => {
    says('mute', 'timedOut', 'resumeSetup', /^SSH login to mute-1 failed for 10 minutes: .*Run Resume Setup/);
    await world.heal();
    await goesOn('mute');
  });

  it('a node that has another SSH key is named', () => {
    const words = /^SSH login to strange-\d failed for 10 minutes: .*key.*Run Resume Setup/;
    says('strange', 'timedOut', 'resumeSetup', words);
  });

  it('nothing is sent to a node that shows another host key than the one it was given', () => {
    const words = /^foreign-\d has an unexpected host key.*login was refused.*Destroy the cluster/;
    says('foreign', 'timedOut', 'destroyCluster', words);
  });

  it('a setup finishes although SSH connections are cut again and again', () => {
    assert.equal(cut.state, 'healthy');
  });

  it('creates that failed on SSH make nothing twice, and all can be destroyed', async () => {
    const all = ['cut', 'sleepy', 'mute', 'strange', 'foreign'];
    assert.deepEqual(await world.holdings(), {
      keys: 5,
      firewalls: 5,
      tags: 5,
      droplets: all.flatMap((prefix) => one(spec(prefix)).droplets).sort(),
    });

    await Promise.all(operator.snapshots().map(({ id }) => operator.clusters.destroy(id, context())));
    assert.deepEqual(await world.holdings(), NOTHING);
    assert.deepEqual(operator.snapshots(), []);
  });
});

/** A droplet of that name as it is before it has booted, wherever it is in a reply. */
function asNew(body: unknown, name: string): unknown {
  return JSON.parse(JSON.stringify(body), (_key, value: unknown) =>
    typeof value === 'object' && value !== null && 'name' in value && 'networks' in value && value.name === name
      ? { ...value, status: 'new', networks: { v4: [], v6: [] } }
      : value,
  );
}
