import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { describeDataAtRisk } from '../../src/core/model/data/database';
import { ClusterError } from '../../src/core/model/errors';
import type { RecoveryForecast } from '../../src/core/nodes/recoverQuorum';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { DataLoss } from '../../src/core/operations/appNotes';
import type { Operator } from '../../src/core/operator';
import type { Billed, PowerOffForecast, UnknownCluster } from '../../src/core/model/cluster/requests';
import type { Services } from '../../src/ui/calls/services';
import { readArguments } from '../../src/ui/arguments';
import { clearToken } from '../../src/ui/account/clearToken';
import { destroyCluster } from '../../src/ui/setup/destroyCluster';
import { recoverQuorum } from '../../src/ui/nodes/recoverQuorum';
import { repairCluster } from '../../src/ui/nodes/repairCluster';
import { powerCommand } from '../../src/ui/nodes/power';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { Target } from '../../src/ui/target';
import { answerBoxes } from './window';
import { partOf } from './partOf';
import { DEIS } from '../software';

const cluster: ClusterSnapshot = {
  id: 'deis-aaaaa',
  name: 'deis-aaaaa',
  provider: 'digitalocean',
  state: 'atRisk',
  summary: '3 of 5 etcd members are up; none may fail',
  nodes: [1, 2, 3].map((n) => ({ name: `deis-${n}`, instanceId: n, state: 'ready', vote: 'follower' })),
  units: [],
  missingUnits: [],
  software: DEIS,
  steps: [],
  cost: { hourly: 0.0372, monthly: 25, sinceCreation: 1 },
};

/** An operator that records the calls. */
class FakeCore {
  readonly done: string[] = [];
  losses: DataLoss[] = [];
  clusters: readonly ClusterSnapshot[] = [cluster];
  readonly secrets = new Map([['digitalocean/token', 'dop_v1_x']]);
  billed: Billed[] | Error = [];
  unknown: UnknownCluster[] = [];
  /** What a refresh finds in the account. */
  unknownNow: UnknownCluster[] | undefined;
  /** The error of a power-off that breaks quorum without permission. */
  refusal: Error | undefined;
  missing: readonly string[] = ['swap on deis-2'];
  recovery: RecoveryForecast = {
    hasQuorum: false,
    members: 5,
    empty: [],
    hasStore: true,
    now: 120_000,
    isUnderWay: false,
    survivors: [{ node: 'deis-2', raftIndex: 7, writtenAt: 0 }],
    gone: ['deis-1', 'deis-3', 'deis-4'],
    mayReturn: [],
    left: [],
    canReturn: false,
    wouldSaveData: false,
    lostData: 0.1,
  };
  forecast: PowerOffForecast = {
    membersUpAfter: 4,
    members: 5,
    remainingTolerance: 1,
    breaksQuorum: false,
    sentence: 'After this, 4 of 5 etcd members are up; 1 more may fail.',
  };

  get services(): Services {
    const operator: Partial<Operator> = {
      snapshots: () => this.clusters,
      refresh: () => {
        this.unknown = this.unknownNow ?? this.unknown;
        return Promise.resolve();
      },
      onDidChange: () => ({ dispose: () => undefined }),
      nodes: partOf<Operator['nodes']>({
        forecastPowerOff: () => Promise.resolve(this.forecast),
        power: (_id, node, verb, _context, decision) => {
          const mayBreak = decision?.breakQuorum === true;
          return this.refusal === undefined || mayBreak
            ? this.#note(`${verb} ${node}${mayBreak ? ' without quorum' : ''}`)
            : Promise.reject(this.refusal);
        },
      }),
      account: partOf<Operator['account']>({
        unknownClusters: () => this.unknown,
        listBilled: () => (this.billed instanceof Error ? Promise.reject(this.billed) : Promise.resolve(this.billed)),
      }),
      clusters: partOf<Operator['clusters']>({
        findLosses: async () => this.losses,
        destroy: (id, { deleteDatabases }) =>
          this.#note(`destroy ${id}${deleteDatabases === true ? ' with databases' : ''}`),
      }),
      backups: partOf<Operator['backups']>({ findPassphrase: async () => undefined }),
      dns: { changedRecords: () => [], danglingRecords: () => [] } as Partial<Operator['dns']> as Operator['dns'],
      recovery: {
        forecast: () => Promise.resolve(this.recovery),
        recover: async (id, _context, options) => {
          await this.#note(`recover ${id}${options?.force === true ? ' and give up silent nodes' : ''}`);
          return cluster;
        },
      },
      repairs: {
        find: () => Promise.resolve({ missing: this.missing, left: [] }),
        keepRouters: (id) => this.#note(`keep the routers of ${id}`),
        restore: async (id) => {
          await this.#note(`repair ${id}`);
          return { missing: this.missing, left: [] };
        },
      },
    };
    const services: Partial<Services> = {
      operator: new LazyOperator(
        () => Promise.resolve(operator as Operator), // Only the methods that these commands use.
        () => Promise.resolve(true),
      ),
      log: { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined },
      secrets: {
        get: (key) => Promise.resolve(this.secrets.get(key)),
        store: () => Promise.resolve(),
        delete: (key) => Promise.resolve(void this.secrets.delete(key)),
      },
    };
    return services as Services;
  }

  #note(what: string): Promise<void> {
    this.done.push(what);
    return Promise.resolve();
  }
}

describe('Confirmation dialogs', () => {
  let core: FakeCore;
  let boxes: ReturnType<typeof answerBoxes>;
  const answer = (...answers: (string | undefined)[]): void => {
    boxes = answerBoxes(...answers);
  };
  const onNode = { by: 'user', target: new Target('deis-aaaaa', 'deis-2') } as const;
  beforeEach(() => (core = new FakeCore()));
  afterEach(() => boxes.restore());

  it('Power off node shows the effect on quorum and that droplets are still billed', async () => {
    answer('Power Off');

    await powerCommand('power_off')(core.services, { ...onNode });

    assert.deepEqual(core.done, ['power_off deis-2']);
    assert.match(boxes.shown[0]?.text ?? '', /After this, 4 of 5 etcd members are up; 1 more may fail/);
    assert.match(boxes.shown[0]?.text ?? '', /still billed/);
  });

  it('Power off node does nothing when the dialog is cancelled', async () => {
    answer(undefined);

    await powerCommand('power_off')(core.services, { ...onNode });

    assert.deepEqual(core.done, []);
  });

  it('Power on node says how many more nodes etcd needs for its quorum', async () => {
    const quorum = { members: 5, up: 1, needed: 3, mayFail: 0, isHeld: false };
    core.clusters = [{ ...cluster, quorum }];
    answer();

    await powerCommand('power_on')(core.services, { ...onNode });

    assert.equal(boxes.shown[0]?.text, 'deis-2 is on. etcd needs 2 more nodes for its quorum.');
    assert.deepEqual(boxes.shown[0].buttons, ['Power on node']);
  });

  describe('Power off node when it breaks quorum', () => {
    beforeEach(() => {
      const sentence = 'After this, 2 of 5 etcd members are up; 3 are needed.';
      core.forecast = { ...core.forecast, membersUpAfter: 2, remainingTolerance: -1, breaksQuorum: true, sentence };
    });

    it('Power off node needs the name of the node when it breaks quorum', async () => {
      answer('Power Off Anyway…', 'deis-3');

      await powerCommand('power_off')(core.services, { ...onNode });

      assert.deepEqual(core.done, []);
      assert.match(boxes.shown[0]?.text ?? '', /Without quorum, nothing can be deployed/);
      assert.equal(boxes.shown[1]?.kind, 'createInputBox');
    });

    it('the box for the name stays open after a typo and accepts the correct name', async () => {
      answer('Power Off Anyway…', 'deis2', '', 'deis-2');

      await powerCommand('power_off')(core.services, { ...onNode });

      assert.deepEqual(core.done, ['power_off deis-2 without quorum']);
      const advice = 'Type deis-2 exactly, or press Escape to cancel.';
      assert.deepEqual(boxes.shown[1]?.complaints, [advice, advice]);
      assert.equal(boxes.shown.length, 2);
    });

    it('Power off node tells a program which argument allows breaking quorum', async () => {
      answer();
      const args = { cluster: 'deis-aaaaa', node: 'deis-2', confirmed: true };
      const run = (more: object): unknown =>
        powerCommand('power_off')(core.services, { by: 'apiCaller', args: readArguments({ ...args, ...more }) });
      core.refusal = new ClusterError('Quorum would break.', { code: 'breaksQuorum' });

      await assert.rejects(async () => await run({}), /Quorum would break\. .*pass "breakQuorum": true\./);
      await run({ breakQuorum: true });

      assert.deepEqual(core.done, ['power_off deis-2 without quorum']);
    });
  });

  it('Recover Quorum shows the data loss, and gives up unreachable nodes only after typing the name', async () => {
    const target = new Target('deis-aaaaa');
    answer('Recover Quorum');
    await recoverQuorum(core.services, { by: 'user', target });
    assert.deepEqual(core.done, ['recover deis-aaaaa']);
    assert.match(
      boxes.shown[0]?.text ?? '',
      /deis-2, last written 2 minutes ago[^]*About 10% of the platform's data is permanently lost/,
    );
    boxes.restore();

    core.recovery = { ...core.recovery, mayReturn: ['deis-5'], wouldSaveData: true, lostData: 0.4 };
    answer('Recover Quorum', 'deis-5', 'deis-aaaaa', 'Replace Node');
    const { executeCommand } = vscode.commands;
    const executed = new Promise((resolve) => {
      const fake = (...call: unknown[]): Promise<void> => {
        resolve(call);
        return Promise.resolve();
      };
      Object.assign(vscode.commands, { executeCommand: fake });
    });
    await recoverQuorum(core.services, { by: 'user', target });
    assert.deepEqual(await executed, ['deis.node.replace', target]);
    Object.assign(vscode.commands, { executeCommand });
    assert.deepEqual(core.done.slice(1), ['recover deis-aaaaa and give up silent nodes']);
    assert.match(boxes.shown[0]?.text ?? '', /Power these nodes on or reboot them first\. They may have the only copy/);
    assert.equal(boxes.shown[1]?.complaints?.length, 1);
  });

  it('Destroy Cluster shows the price and needs the name of the cluster', async () => {
    answer('deis-aaaa');
    await destroyCluster(core.services, { by: 'user', target: new Target('deis-aaaaa') });
    assert.deepEqual(core.done, []);
    assert.match(boxes.shown[0]?.text ?? '', /permanently deletes 3 droplets and all their data/);
    assert.match(boxes.shown[0]?.text ?? '', /ends the charges of \$0\.037 an hour \(\$25 a month\)/);
    boxes.restore();

    answer('deis-aaaa', ' deis-aaaaa ');
    await destroyCluster(core.services, { by: 'user', target: new Target('deis-aaaaa') });
    assert.deepEqual(core.done, ['destroy deis-aaaaa']);
    assert.match(boxes.shown[0]?.complaints?.[0] ?? '', /^Type deis-aaaaa exactly/);
  });

  it('Destroy Cluster names the databases and the last backup, also without a record of the cluster', async () => {
    const data = { databases: [{ app: 'shop' }], lastBackupAt: Date.now() - 3 * 3_600_000, isCurrent: true };
    core.losses = [{ sentence: describeDataAtRisk(data), hasBackups: true }];
    const ids = ['deis-aaaaa', 'deis-zzzzz'];
    for (const id of ids) {
      answer(id);
      await destroyCluster(core.services, { by: 'user', target: new Target(id) });
      assert.match(boxes.shown[0]?.text ?? '', /database of shop will be permanently deleted.*3 h ago.*passphrase/);
      boxes.restore();
    }
    assert.deepEqual(
      core.done,
      ids.map((id) => `destroy ${id} with databases`),
    );
  });

  it('Destroy Cluster says that a practice cluster is free', async () => {
    core.clusters = [{ ...cluster, provider: 'practice' }];
    answer();

    await destroyCluster(core.services, { by: 'user', target: new Target('deis-aaaaa') });

    assert.match(boxes.shown[0]?.text ?? '', /permanently deletes 3 simulated droplets .* The cluster is free\./);
    assert.doesNotMatch(boxes.shown[0]?.text ?? '', /\$/);
  });

  it('Destroy Cluster does not say that nothing is billed while the price is unknown', async () => {
    core.clusters = [{ ...cluster, cost: { hourly: 0, monthly: 0, sinceCreation: 0, isUnknown: true } }];
    answer();

    await destroyCluster(core.services, { by: 'user', target: new Target('deis-aaaaa') });

    assert.match(boxes.shown[0]?.text ?? '', /ends the charges for its droplets\. Their price is unknown\./);
  });

  it('Destroy Cluster needs the name of a cluster from another computer, too', async () => {
    answer('deis-zzzzz');

    await destroyCluster(core.services, { by: 'user', target: new Target('deis-zzzzz') });

    assert.deepEqual(core.done, ['destroy deis-zzzzz']);
    assert.match(boxes.shown[0]?.text ?? '', /no record of the cluster/);
  });

  it('Destroy Cluster lists the clusters that other computers have now, with their price', async () => {
    const found = {
      provider: 'digitalocean' as const,
      machines: 5,
      hourly: 0.0372,
      monthly: 25,
      foundIn: 'x',
      isWithinReach: true,
    };
    core.unknown = [{ clusterId: 'deis-yyyyy', ...found }];
    core.unknownNow = [{ clusterId: 'deis-zzzzz', ...found }];
    answer('deis-zzzzz');
    const { showQuickPick } = vscode.window;
    const offered: vscode.QuickPickItem[] = [];
    const pickLast = (items: readonly vscode.QuickPickItem[]): Promise<vscode.QuickPickItem | undefined> => {
      offered.push(...items);
      return Promise.resolve(items.at(-1));
    };
    Object.assign(vscode.window, { showQuickPick: pickLast });
    try {
      await destroyCluster(core.services, { by: 'user' });
    } finally {
      Object.assign(vscode.window, { showQuickPick });
    }

    assert.deepEqual(
      offered.map(({ label, detail }) => [label, detail]),
      [
        ['deis-aaaaa', cluster.summary],
        ['deis-zzzzz', '5 droplets · $0.037 an hour ($25 a month)'],
      ],
    );
    assert.deepEqual(core.done, ['destroy deis-zzzzz']);
  });

  describe('Remove DigitalOcean Token', () => {
    const billedCluster = { clusterId: 'deis-aaaaa', machines: 5, hourly: 0.0372, monthly: 25 };

    it('Remove DigitalOcean Token shows no dialog when nothing is billed', async () => {
      answer();

      await clearToken(core.services, { by: 'user' });

      assert.equal(core.secrets.size, 0);
      assert.deepEqual(
        boxes.shown.map(({ kind }) => kind),
        ['showInformationMessage'],
      );
    });

    it('Remove DigitalOcean Token lists billed droplets and keeps the token when cancelled', async () => {
      core.billed = [billedCluster];
      answer(undefined);

      await clearToken(core.services, { by: 'user' });

      assert.equal(core.secrets.size, 1);
      assert.match(boxes.shown[0]?.text ?? '', /5 droplets of deis-aaaaa cost \$0\.037 an hour \(\$25 a month\)/);
      assert.deepEqual(boxes.shown[0]?.buttons, ['Destroy First', 'Remove Token Anyway']);
    });

    it('Remove DigitalOcean Token removes the token after confirmation', async () => {
      core.billed = [billedCluster];
      answer('Remove Token Anyway');

      await clearToken(core.services, { by: 'user' });

      assert.equal(core.secrets.size, 0);
    });

    it('Remove DigitalOcean Token warns when billed droplets cannot be listed', async () => {
      core.billed = new Error('no network');
      answer(undefined);

      await clearToken(core.services, { by: 'user' });

      assert.equal(core.secrets.size, 1);
      assert.match(boxes.shown[0]?.text ?? '', /Can't check whether droplets are still billed/);
    });
  });

  it('Repair Cluster lists what is missing', async () => {
    answer(undefined);
    await repairCluster(core.services, { by: 'user', target: new Target('deis-aaaaa') });
    assert.match(boxes.shown[0]?.text ?? '', /Repair deis-aaaaa\?[^]*• swap on deis-2/);
    boxes.restore();
    assert.deepEqual(core.done, []);

    answer('Repair Cluster');
    await repairCluster(core.services, { by: 'user', target: new Target('deis-aaaaa') });
    assert.deepEqual(core.done, ['repair deis-aaaaa']);
  });

  it('Repair Cluster with keepRouters stores the number of routers before it restores anything', async () => {
    answer();
    const args = readArguments({ cluster: 'deis-aaaaa', confirmed: true, keepRouters: true });
    await repairCluster(core.services, { by: 'apiCaller', args });

    assert.deepEqual(core.done, ['keep the routers of deis-aaaaa', 'repair deis-aaaaa']);
  });

  it('Repair Cluster shows no dialog when nothing is missing', async () => {
    core.missing = [];
    answer();
    await repairCluster(core.services, { by: 'user', target: new Target('deis-aaaaa') });

    assert.deepEqual([boxes.shown[0]?.text, core.done], ['Nothing is missing on deis-aaaaa.', []]);
  });
});
