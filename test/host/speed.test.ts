import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import type { Speed } from '../../src/core/ports/provider';
import type { Services } from '../../src/ui/calls/services';
import { readArguments } from '../../src/ui/arguments';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { changeSpeed } from '../../src/ui/practice/changeSpeed';
import { followSpeedSetting } from '../../src/ui/practice/speedSetting';
import { Target } from '../../src/ui/target';
import { speedRow } from '../../src/ui/tree/clusterRow';
import { DEIS } from '../software';

const cluster = (provider: ClusterSnapshot['provider']): ClusterSnapshot => ({
  id: `${provider}-1`,
  name: provider,
  provider,
  state: 'healthy',
  summary: '',
  nodes: [],
  units: [],
  missingUnits: [],
  software: DEIS,
  steps: [],
  cost: { hourly: 0.0372, monthly: 25, sinceCreation: 1 },
});

describe('Change Speed', () => {
  const clusters = [cluster('practice'), cluster('practice-today'), cluster('digitalocean')];
  const { showQuickPick } = vscode.window;
  let known: Record<string, Speed | undefined>;
  let slowedTo: number | undefined;
  let changes: unknown[];
  let changed: vscode.EventEmitter<unknown>;

  function core(): Operator {
    const operator: Partial<Operator> = {
      speeds: {
        current: (provider) => known[provider],
        slowedTo: () => slowedTo,
        change: (provider, speed) => {
          changes.push([provider, speed]);
          changed.fire(speed);
          return Promise.resolve();
        },
      },
      snapshots: () => clusters,
      onDidChange: () => ({ dispose: () => undefined }),
    };
    return operator as Operator; // Only what this command uses.
  }
  const services = (): Services => {
    const load = (): Promise<Operator> => Promise.resolve(core());
    const parts: Partial<Services> = { operator: new LazyOperator(load, () => Promise.resolve(true)) };
    return parts as Services;
  };

  beforeEach(() => {
    known = { practice: 5, 'practice-today': 60 };
    changes = [];
    changed = new vscode.EventEmitter();
  });
  afterEach(() => void Object.assign(vscode.window, { showQuickPick }));

  it('the current speed is marked in the question, and the answer applies to the practice cloud of the clicked cluster', async () => {
    let shown: readonly vscode.QuickPickItem[] = [];
    Object.assign(vscode.window, {
      showQuickPick: (items: readonly vscode.QuickPickItem[]) => {
        shown = items;
        return Promise.resolve(items[0]);
      },
    });

    await changeSpeed(services(), { by: 'user', target: new Target('practice-today-1') });

    assert.deepEqual(
      shown.map(({ label, description }) => [label, description]),
      [
        ['Real time', ''],
        ['5 times faster', ''],
        ['60 times faster', '$(check) current'],
        ['As fast as possible', ''],
      ],
    );
    assert.deepEqual(changes, [['practice-today', 1]]);
  });

  it('a program chooses the practice cloud by a cluster or by its name', async () => {
    const call = (args: object) => changeSpeed(services(), { by: 'apiCaller', args: readArguments(args) });

    await call({ speed: 5 });
    await call({ speed: 'max', cluster: 'practice-today-1' });
    await call({ speed: 0.5, provider: 'practice-today' });

    assert.deepEqual(changes, [
      ['practice', 5],
      ['practice-today', 'max'],
      ['practice-today', 0.5],
    ]);
    await assert.rejects(call({ speed: 5, provider: 'moon' }), /"provider" must be one of/);
    await assert.rejects(call({ velocity: 5 }), /Unknown argument velocity/);
  });

  it('the row of a practice cluster shows the speed and changes it, and other clusters have none', () => {
    const rowOf = (each: ClusterSnapshot) => speedRow(each, core())?.facts;
    const [practice, today, real] = clusters.map(rowOf);

    assert.deepEqual([practice?.label, practice?.description], ['Time', '5 times real time']);
    assert.equal(practice?.command?.command, 'deis.practice.setSpeed');
    assert.equal(today?.description, '60 times real time');
    assert.equal(real, undefined);
    slowedTo = 10;
    assert.equal(clusters.map(rowOf)[1]?.description, 'slowed to 10× by a busy computer · set to 60 times real time');
    slowedTo = undefined;
    known = { practice: 'max' };
    assert.deepEqual(
      clusters.map((each) => rowOf(each)?.description),
      ['as fast as possible', undefined, undefined],
    );
  });

  it('a changed setting applies at once to the practice clouds that run', async () => {
    known = { 'practice-today': 60 };
    const window = services();
    await window.operator.get();
    const following = followSpeedSetting(window);
    const settings = vscode.workspace.getConfiguration('deis');
    const isApplied = new Promise((resolve) => changed.event(resolve));
    try {
      await settings.update('practice.speed', 7, vscode.ConfigurationTarget.Global);
      await isApplied;
      assert.deepEqual(changes, [['practice-today', 7]]);
    } finally {
      following.dispose();
      await settings.update('practice.speed', undefined, vscode.ConfigurationTarget.Global);
    }
  });
});
