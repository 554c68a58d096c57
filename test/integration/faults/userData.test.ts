import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { ClusterError, ErrorCode } from '../../../src/core/model/errors';
import type { ClusterSpec } from '../../../src/core/model/cluster/cluster';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import { context } from '../core/window';
import type { Meddling } from './proxy';
import { changeUserData, failure, NOTHING, one, SMALL, World, type UserDataChange } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

const withoutFile =
  (path: string): UserDataChange =>
  ({ write_files: files }) =>
    void files.splice(
      files.findIndex((file) => file['path'] === path),
      1,
    );
const withoutUnit =
  (name: string): UserDataChange =>
  ({ coreos: { units } }) =>
    void units.splice(
      units.findIndex((unit) => unit['name'] === name),
      1,
    );

/** What is left out of the nodes' user data, and what the create says then. */
const CASES: readonly {
  what: string;
  prefix: string;
  change: UserDataChange;
  hasPlatform: boolean;
  code: ErrorCode;
  says: RegExp;
}[] = [
  {
    what: 'get_image',
    prefix: 'image',
    change: withoutFile('/run/deis/bin/get_image'),
    hasPlatform: true,
    code: 'unitFailed',
    says: /^deis-[\w@.-]+\.service .* on \w+-\d\. .*get_image.*Run Resume Setup/s,
  },
  {
    what: 'the discovery URL',
    prefix: 'lonely',
    change: ({ coreos: { etcd2 } }) => delete etcd2['discovery'],
    hasPlatform: false,
    code: 'quorumLost',
    says: /etcd on \w+-\d has 1 member instead of 3.*Destroy the cluster/,
  },
  {
    what: 'a valid swap file',
    prefix: 'swap',
    change: ({ write_files: files }) => void files.push({ path: '/var/vm/swap-4096mb', content: 'no swap' }),
    hasPlatform: false,
    code: 'timedOut',
    says: /swapon\.service did not activate swap on \w+-\d: .*Run Resume Setup/,
  },
];

/** A setup without it succeeds: the extension brings its own over SSH. */
const WITHOUT_DEISCTL = { prefix: 'ctl', change: withoutUnit('install-deisctl.service'), hasPlatform: true };
const ALL = [...CASES, WITHOUT_DEISCTL];

/** Clusters are created side by side: the minutes for which each of them waits pass together. */
describe('creates whose nodes lack a part of the user data', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  const errors = new Map<string, ClusterError>();
  let withoutDeisctl: ClusterSnapshot;
  const spec = ({ prefix, hasPlatform }: (typeof ALL)[number]): ClusterSpec => ({
    ...SMALL,
    prefix,
    installPlatform: hasPlatform,
  });

  before(async () => {
    const changes = new Map(ALL.map(({ prefix, change }) => [prefix, change]));
    // At full speed so many polls in no time would be more than the API allows.
    const meddling: Meddling = {
      request: (method, where, body) => changeUserData(method, where, body, changes),
    };
    operator = await world.openMeddled(meddling, { practiceSpeed: 120 });
    const create = async (found: (typeof CASES)[number]): Promise<void> => {
      errors.set(found.prefix, await failure(operator.clusters.create(spec(found), context())));
      // Units that go on crashing would take most of the practice cloud's time.
      for (const name of one(spec(found)).droplets) {
        await world.call('POST', `/v2/droplets/${await world.dropletId(name)}/actions`, { type: 'power_off' });
      }
    };
    [withoutDeisctl] = await Promise.all([
      operator.clusters.create(spec(WITHOUT_DEISCTL), context()),
      ...CASES.map(create),
    ]);
  });
  after(() => world.dispose());

  for (const { what, prefix, code, says } of CASES) {
    it(`a setup whose nodes lack ${what} fails with the cause and the next step`, () => {
      const error = errors.get(prefix);
      assert.equal(error?.code, code, error?.message);
      assert.match(error.message, says);
      assert.notEqual(error.remedy, 'showLog');
      const steps = operator.snapshots().find(({ id }) => id.startsWith(`${prefix}-`))?.steps;
      assert.equal(steps?.find(({ state }) => state === 'failed')?.detail, error.message);
    });
  }

  it('a setup whose nodes lack deisctl installs it over SSH and succeeds', () => {
    assert.equal(withoutDeisctl.state, 'healthy');
  });

  it('creates whose nodes lack parts of the user data make nothing twice, and can be destroyed', async () => {
    const { droplets, ...others } = await world.holdings();
    assert.deepEqual(droplets, ALL.flatMap((each) => one(spec(each)).droplets).sort());
    assert.deepEqual(others, { keys: ALL.length, firewalls: ALL.length, tags: ALL.length });

    await Promise.all(operator.snapshots().map(({ id }) => operator.clusters.destroy(id, context())));
    assert.deepEqual(await world.holdings(), NOTHING);
  });
});
