import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { cancelledByDestroy, ClusterError } from '../../src/core/model/errors';
import type { ClusterSnapshot, NodeState } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import type { OperationContext, StepProgress } from '../../src/core/model/cluster/requests';
import { describeSoftware } from '../../src/core/watch/describe';
import { swarmPlatform } from '../../src/platforms/swarm/platform';
import type { Services } from '../../src/ui/calls/services';
import { readArguments } from '../../src/ui/arguments';
import { copyInstanceId } from '../../src/ui/nodes/copy';
import { powerCommand } from '../../src/ui/nodes/power';
import { refresh } from '../../src/ui/tree/refresh';
import { resumeSetup } from '../../src/ui/setup/createCluster';
import { showJournal } from '../../src/ui/units/commands';
import { runSetup } from '../../src/ui/setup/runSetup';
import { createSplit } from '../../src/ui/practice/askForFault';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { nodeTarget, Target, type Call } from '../../src/ui/target';
import { answerBoxes } from './window';
import { partOf } from './partOf';
import { DEIS } from '../software';

const createCluster = (id: string, ...states: NodeState[]): ClusterSnapshot => ({
  id,
  name: id,
  provider: 'practice',
  state: 'creating',
  summary: 'Setup is running',
  nodes: states.map((state, i) => ({ name: `deis-${i + 1}`, instanceId: i + 1, state, vote: 'follower' })),
  units: [],
  missingUnits: [],
  software: DEIS,
  steps: [],
  cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
});

/** A window with these clusters, newest first as in the real one. `done` lists what happened. */
class FakeWindow {
  clusters: ClusterSnapshot[] = [];
  readonly done: string[] = [];
  readonly services: Services;
  /** What a refresh finds. */
  found: ClusterSnapshot[] | undefined;

  constructor() {
    const operator: Partial<Operator> = {
      snapshots: () => this.clusters,
      onDidChange: () => ({ dispose: () => undefined }),
      refresh: (id) => {
        this.clusters = this.found ?? this.clusters;
        return this.#note(`refresh ${id ?? 'everything'}`);
      },
      clusters: partOf<Operator['clusters']>({
        resume: (id) =>
          this.#note(`resume ${id}`).then(() => Promise.reject(new DOMException('Cancelled.', 'AbortError'))),
      }),
      dns: partOf<Operator['dns']>({ choiceOf: () => ({ kind: 'own' }) }),
      nodes: partOf<Operator['nodes']>({ power: (id, node, verb) => this.#note(`${verb} ${node} of ${id}`) }),
    };
    const services = {
      operator: new LazyOperator(
        () => Promise.resolve(operator as Operator),
        () => Promise.resolve(true),
      ),
      log: { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined },
      tree: {
        note: (id: string, { stepId, detail }: StepProgress) => void this.done.push(`${id}: ${stepId} ${detail}`),
        reveal: () => Promise.resolve(),
        redrawAll: () => undefined,
      },
    };
    this.services = services as unknown as Services;
  }

  #note(what: string): Promise<void> {
    this.done.push(what);
    return Promise.resolve();
  }
}

/** Chooses the first item of each quick pick. Returns the labels of all items. */
async function pickFirst(run: () => Promise<unknown>): Promise<string[][]> {
  const asked: string[][] = [];
  const { showQuickPick } = vscode.window;
  const fake = (items: readonly vscode.QuickPickItem[]): Promise<vscode.QuickPickItem | undefined> => {
    asked.push(items.map(({ label }) => label));
    return Promise.resolve(items[0]);
  };
  Object.assign(vscode.window, { showQuickPick: fake });
  try {
    await run();
  } finally {
    Object.assign(vscode.window, { showQuickPick });
  }
  return asked;
}

describe('The cluster that a command acts on', () => {
  const { executeCommand } = vscode.commands;
  let window: FakeWindow;
  let boxes: ReturnType<typeof answerBoxes>;
  let executed: Promise<readonly unknown[]>;
  beforeEach(async () => {
    window = new FakeWindow();
    await window.services.operator.get();
    executed = new Promise((resolve) => {
      const fake = (...call: unknown[]): Promise<void> => {
        resolve(call);
        return Promise.resolve();
      };
      Object.assign(vscode.commands, { executeCommand: fake });
    });
  });
  afterEach(() => {
    Object.assign(vscode.commands, { executeCommand });
    boxes.restore();
  });

  const setUp = (run: (context: OperationContext) => Promise<ClusterSnapshot>): Promise<unknown> =>
    runSetup(window.services, { title: 'Creating deis', isInteractive: true, run });

  it('while two clusters are created, the messages and buttons of each setup belong to its own cluster', async () => {
    boxes = answerBoxes('Resume Setup');
    await setUp((context) => {
      window.clusters = [createCluster('deis-first')];
      context.onCreated?.('deis-first');
      window.clusters = [createCluster('deis-second'), ...window.clusters];
      context.report('Create the droplets', 0, { stepId: 'droplets', detail: '2 of 5' });
      return Promise.reject(new ClusterError('deis-1 did not answer.', { code: 'timedOut', remedy: 'resumeSetup' }));
    });

    assert.deepEqual(window.done, ['deis-first: droplets 2 of 5']);
    assert.deepEqual(await executed, ['deis.cluster.resume', new Target('deis-first')]);
  });

  it('the end of a setup points to the row for production in one notification, and shows none before a deploy', async () => {
    boxes = answerBoxes('Deploy App');
    const cluster = {
      ...createCluster('deis-first'),
      provider: 'digitalocean' as const,
      software: describeSoftware(swarmPlatform),
      reservedIp: { address: '192.0.2.1', state: 'assigned', movesByItself: false } as const,
    };
    const setup = { title: 'Creating', isInteractive: true, run: () => Promise.resolve(cluster) };
    await runSetup(window.services, { ...setup, goesOn: true });
    await runSetup(window.services, setup);

    assert.deepEqual(await executed, ['deis.app.deploy', new Target('deis-first')]);
    assert.equal(boxes.shown.length, 1);
    assert.match(boxes.shown[0]?.text ?? '', /^deis-first is up: [^.]+\. Next: .*"Ready for production"/);
  });

  it('a setup that is refused offers nothing for a cluster that another setup has created meanwhile', async () => {
    boxes = answerBoxes();
    await setUp(() => {
      window.clusters = [createCluster('deis-other')];
      return Promise.reject(new ClusterError('The region is not available.', { code: 'preflightFailed' }));
    });

    assert.deepEqual(boxes.shown[0]?.buttons, ['Show Extension Log']);
  });

  it('a cancelled setup offers to resume it, but not while its cluster is being destroyed', async () => {
    boxes = answerBoxes();
    const cancel = (reason: Error) => (context: OperationContext) => {
      window.clusters = [createCluster('deis-first')];
      context.onCreated?.('deis-first');
      return Promise.reject(reason);
    };

    await setUp(cancel(cancelledByDestroy()));
    assert.equal(boxes.shown.length, 0);
    await setUp(cancel(new DOMException('The user clicked Cancel.', 'AbortError')));
    assert.deepEqual(boxes.shown[0]?.buttons, ['Resume Setup', 'Destroy Cluster']);
  });

  it('Refresh refreshes everything for a user, whatever row is selected, and one cluster for a program', async () => {
    boxes = answerBoxes();
    await refresh(window.services, { by: 'user', target: new Target('deis-first') });
    await refresh(window.services, { by: 'apiCaller', args: readArguments({ cluster: 'deis-first' }) });

    assert.deepEqual(window.done, ['refresh everything', 'refresh deis-first']);
  });

  it('the Power on node button of an error does not apply to the node of the failed command if that is on', async () => {
    boxes = answerBoxes();
    window.clusters = [createCluster('deis-first', 'ready', 'ready', 'off')];
    const asked = await pickFirst(() =>
      powerCommand('power_on')(window.services, { by: 'user', target: new Target('deis-first', 'deis-1') }),
    );

    assert.deepEqual([asked, window.done], [[['deis-3']], ['power_on deis-3 of deis-first']]);
  });

  it('a node that was powered off while the view was hidden is found, also beside one that was off before', async () => {
    boxes = answerBoxes();
    const hidden = { seenAt: Date.now() - 10 * 60_000 };
    window.found = [createCluster('deis-first', 'off', 'off', 'ready')];
    window.clusters = [createCluster('deis-first', 'ready', 'ready', 'ready')];
    const first = await pickFirst(() => powerCommand('power_on')(window.services, { by: 'user' }));
    window.clusters = [{ ...createCluster('deis-first', 'off', 'ready', 'ready'), ...hidden }];
    const second = await pickFirst(() => powerCommand('power_on')(window.services, { by: 'user' }));

    assert.deepEqual([first, second], [[['deis-1', 'deis-2']], [['deis-1', 'deis-2']]]);
  });

  it('Show Journal opens the node on which the unit runs now, not when the view was hidden', async () => {
    boxes = answerBoxes();
    const runsOn = (node: string): ClusterSnapshot => {
      const unit = {
        name: 'a.service',
        machineId: node,
        node,
        load: 'loaded',
        active: 'active',
        sub: 'running',
        hash: '',
      };
      const cluster = createCluster('deis-first', 'ready', 'ready');
      return { ...cluster, units: [{ ...unit, isGlobal: false, isStale: false }], seenAt: Date.now() - 10 * 60_000 };
    };
    window.clusters = [runsOn('deis-1')];
    window.found = [runsOn('deis-2')];
    const opened: string[] = [];
    const { createTerminal } = vscode.window;
    const fake = ({ name }: vscode.ExtensionTerminalOptions): object => {
      opened.push(name);
      return { show: () => undefined };
    };
    Object.assign(vscode.window, { createTerminal: fake });
    try {
      await pickFirst(() => showJournal(window.services, { by: 'user' }));
    } finally {
      Object.assign(vscode.window, { createTerminal });
    }

    assert.deepEqual(opened, ['a on deis-2']);
  });

  it('Resume Setup finds a stopped setup whose cluster has lost its quorum', async () => {
    boxes = answerBoxes();
    const steps = [{ id: 'etcd', title: 'Wait for etcd', state: 'failed' }] as const;
    window.clusters = [{ ...createCluster('deis-first', 'ready'), state: 'noQuorum', steps }];
    await resumeSetup(window.services, { by: 'user' });

    assert.deepEqual(window.done, ['resume deis-first']);
  });

  it('of two droplets with one name, a command uses that of its row and changes only the recorded one', async () => {
    boxes = answerBoxes();
    const cluster = createCluster('deis-first', 'gone', 'ready');
    const stray = {
      name: 'deis-1',
      instanceId: 77,
      state: 'unreachable',
      vote: 'unknown',
      problem: 'Import Access.',
    } as const;
    window.clusters = [{ ...cluster, nodes: [...cluster.nodes, stray] }];
    const call = (): Call => ({ by: 'user', target: nodeTarget(cluster, stray) });
    await copyInstanceId(window.services, call());

    assert.equal(await vscode.env.clipboard.readText(), '77');
    await assert.rejects(
      async () => await powerCommand('reboot')(window.services, call()),
      /^ClusterError: Import Access\.$/,
    );
    assert.deepEqual(window.done, []);
  });

  it('a network split leaves out nodes whose droplets are deleted or not created yet', () => {
    boxes = answerBoxes();
    const cluster = createCluster('deis-first', 'ready', 'gone', 'ready', 'off', 'missing');

    assert.deepEqual(createSplit(cluster, [2, 3]), { kind: 'network-split', groups: [[1, 4], [3]] });
    assert.equal(createSplit(cluster, [2, 5]), undefined);
  });
});
